using System.Globalization;
using Cluster.Model.Validation;

namespace Cluster.Model.Parsing;

/// <summary>Translates Docker's <c>--gpus</c> into Container Device Interface names.</summary>
public static class GpuSyntax
{
    /// <summary>The CDI kind of the GPUs that Docker's options mean.</summary>
    public const string Kind = "nvidia.com/gpu";

    private const string All = "all", Device = "device=";

    /// <param name="text"><c>all</c>, a count, or <c>device=0,2</c>. Quotes are accepted, because the Docker CLI
    /// requires them around a comma.</param>
    public static Result<ValueList<string>> Parse(string text)
    {
        string wanted = text.Trim('"');
        if (wanted == All) return First(-1);
        if (int.TryParse(wanted, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count is > 0 and <= SpecLimits.MaxItems)
            return First(count);
        return wanted.StartsWith(Device, StringComparison.Ordinal) && wanted.Length > Device.Length
            ? wanted[Device.Length..].Split(',').Select(NameOf).ToValueList()
            : ClusterError.Invalid($"gpus '{text}' is not valid: you can use all, a number, or device=0,2; --device names others");
    }

    /// <summary>Returns a name such as <c>nvidia.com/gpu=0</c>.</summary>
    public static string NameOf(string id) => $"{Kind}={id}";

    /// <param name="count">A negative count means all.</param>
    public static ValueList<string> First(int count) =>
        count < 0 ? [NameOf(All)] : [.. Enumerable.Range(0, count).Select(static i => NameOf(i.ToString(CultureInfo.InvariantCulture)))];
}
