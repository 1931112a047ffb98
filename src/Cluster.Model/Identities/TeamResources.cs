using System.Globalization;
using Cluster.Model.Parsing;

namespace Cluster.Model.Identities;

/// <summary>A team's quota, in which 0 means no limit, or its use of that quota.</summary>
public readonly record struct TeamResources(long NanoCpus, long MemoryBytes, long Tasks, long VolumeBytes)
{
    public long this[QuotaKind kind] =>
        kind switch
        {
            QuotaKind.Cpus => NanoCpus,
            QuotaKind.Memory => MemoryBytes,
            QuotaKind.Tasks => Tasks,
            _ => VolumeBytes,
        };

    public static string NameOf(QuotaKind kind) => kind.ToString().ToLowerInvariant();

    public static string Format(QuotaKind kind, long amount) =>
        kind switch
        {
            QuotaKind.Cpus => CpuCount.Format(amount),
            QuotaKind.Tasks => amount.ToString(CultureInfo.InvariantCulture),
            _ => ByteSize.Format(amount),
        };

    /// <summary>Returns the quota with one limit changed.</summary>
    /// <param name="text">Such as <c>memory=8G</c>. The amount <c>none</c> removes the limit.</param>
    public Result<TeamResources> With(string text)
    {
        string[] parts = text.Split('=', 2);
        QuotaKind[] named = [.. Enum.GetValues<QuotaKind>().Where(one => NameOf(one) == parts[0])];
        if (parts.Length != 2 || named is not [var kind])
        {
            return ClusterError.Invalid(
                $"quota: '{text}' is not a quota; you can use cpus=NUMBER, memory=SIZE, tasks=NUMBER and volumes=SIZE"
            );
        }

        Result<long> amount = ParseAmount(kind, parts[1]);
        if (amount.Error is { } error)
        {
            return error with { Message = $"quota: {parts[0]}: {error.Message}" };
        }

        return kind switch
        {
            QuotaKind.Cpus => this with { NanoCpus = amount.Value },
            QuotaKind.Memory => this with { MemoryBytes = amount.Value },
            QuotaKind.Tasks => this with { Tasks = amount.Value },
            _ => this with { VolumeBytes = amount.Value },
        };
    }

    /// <summary>Describes the limits of this quota, such as <c>tasks=10</c>, or <c>tasks=3/10</c> with a use.</summary>
    public string Describe(TeamResources? use = null)
    {
        TeamResources quota = this;
        IEnumerable<string> parts =
            from kind in Enum.GetValues<QuotaKind>()
            where quota[kind] > 0
            let used = use is { } known ? $"{Format(kind, known[kind])}/" : ""
            select $"{NameOf(kind)}={used}{Format(kind, quota[kind])}";
        return string.Join(", ", parts);
    }

    private static Result<long> ParseAmount(QuotaKind kind, string text)
    {
        if (text == "none")
        {
            return 0L;
        }

        Result<long> amount = kind switch
        {
            QuotaKind.Cpus => CpuCount.Parse(text),
            QuotaKind.Tasks => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long count)
                ? count
                : ClusterError.Invalid($"'{text}' is not a whole number"),
            _ => ByteSize.Parse(text),
        };

        // Readers take 0 both for "nothing" and for "no limit".
        return amount is { IsOk: true, Value: <= 0 }
            ? ClusterError.Invalid("the amount must be above 0; 'none' removes the limit")
            : amount;
    }
}

public enum QuotaKind
{
    Cpus,
    Memory,
    Tasks,
    Volumes,
}
