using System.Globalization;
using Cluster.Model.Parsing;

namespace Cluster.Model.Volumes;

/// <summary>How many nodes have a volume, and how often the others get its changes. Zero means "not set".</summary>
/// <param name="Copies">Counts the volume itself.</param>
public readonly record struct CopyPolicy(int Copies, TimeSpan Every)
{
    /// <summary>The volume labels with which a mount asks for copies.</summary>
    public const string CopiesLabel = "cluster.copies", EveryLabel = "cluster.copies.every";

    public const int MaxCopies = 5;

    public static readonly CopyPolicy Default = new(1, TimeSpan.FromMinutes(1));

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(2), Longest = TimeSpan.FromHours(24);

    /// <summary>Fills the settings that are not set.</summary>
    public CopyPolicy Or(CopyPolicy other) =>
        new(Copies > 0 ? Copies : other.Copies, Every > TimeSpan.Zero ? Every : other.Every);

    public ClusterError? Validate()
    {
        if (Copies is < 0 or > MaxCopies) return WrongCopies(Copies.ToString(CultureInfo.InvariantCulture));
        return Every == TimeSpan.Zero || (Every >= Shortest && Every <= Longest)
            ? null
            : WrongInterval(GoDuration.Format(Every));
    }

    /// <summary>Reads settings as users write them. Null means "not set".</summary>
    public static Result<CopyPolicy> Parse(string? copies, string? every)
    {
        int count = 0;
        if (copies is not null
            && (!int.TryParse(copies, NumberStyles.None, CultureInfo.InvariantCulture, out count) || count == 0))
            return WrongCopies(copies);
        Result<TimeSpan> interval = every is null ? TimeSpan.Zero : GoDuration.Parse(every);
        if (every is not null && (!interval.IsOk || interval.Value == TimeSpan.Zero)) return WrongInterval(every);
        CopyPolicy policy = new(count, interval.Value);
        return policy.Validate() is { } error ? error : policy;
    }

    public static Result<CopyPolicy> Of(Labels labels) => Parse(labels.Get(CopiesLabel), labels.Get(EveryLabel));

    private static ClusterError WrongCopies(string text) => ClusterError.Invalid(
        $"'{text}' is not allowed as the number of copies: use 1 to {MaxCopies}; the volume itself is the first");

    private static ClusterError WrongInterval(string text) =>
        ClusterError.Invalid($"'{text}' is not allowed as the interval of copies: use 2s to 24h");
}
