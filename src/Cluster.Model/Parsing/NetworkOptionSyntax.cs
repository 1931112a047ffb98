using System.Globalization;

namespace Cluster.Model.Parsing;

/// <summary>
/// Parses network driver options: <c>--opt name=value</c>, and <c>driver_opts</c> in Compose files. To add an option,
/// add a table entry that applies it to the spec. The validator checks its value.
/// </summary>
public static class NetworkOptionSyntax
{
    private static readonly SortedDictionary<string, Func<NetworkSpec, string, Result<NetworkSpec>>> Known = new(StringComparer.Ordinal)
    {
        ["com.docker.network.driver.mtu"] = WithMtu,
        ["encrypted"] = WithEncryption,
        ["mtu"] = WithMtu,
    };

    /// <param name="spec">The spec to apply the options to.</param>
    /// <param name="options">Each is <c>name=value</c>, or <c>name</c> for an empty value.</param>
    public static Result<NetworkSpec> Apply(NetworkSpec spec, IEnumerable<string> options)
    {
        foreach (string option in options)
        {
            int equals = option.IndexOf('=', StringComparison.Ordinal);
            Result<NetworkSpec> result = Apply(spec, equals < 0 ? option : option[..equals], equals < 0 ? "" : option[(equals + 1)..]);
            if (!result.IsOk) return result;
            spec = result.Value;
        }

        return spec;
    }

    public static Result<NetworkSpec> Apply(NetworkSpec spec, string name, string value) =>
        Known.TryGetValue(name.Trim(), out Func<NetworkSpec, string, Result<NetworkSpec>>? apply)
            ? apply(spec, value.Trim())
            : ClusterError.Invalid($"unknown option '{name}'; you can use {string.Join(", ", Known.Keys)}");

    /// <summary>Docker's option has no value, except in Compose files, where every key has one.</summary>
    private static Result<NetworkSpec> WithEncryption(NetworkSpec spec, string value) => value.ToLowerInvariant() switch
    {
        "" or "true" or "1" => spec with { IsEncrypted = true },
        "false" or "0" => spec with { IsEncrypted = false },
        _ => ClusterError.Invalid($"encrypted '{value}' is not allowed: true or false"),
    };

    private static Result<NetworkSpec> WithMtu(NetworkSpec spec, string value) =>
        int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int mtu) && mtu > 0
            ? spec with { Mtu = mtu }
            : ClusterError.Invalid($"mtu '{value}' is not a number of bytes, such as 1400");
}
