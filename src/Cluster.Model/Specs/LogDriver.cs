namespace Cluster.Model.Specs;

/// <summary>
/// A container's log driver and its options, as in Docker. All drivers except <see cref="None"/> keep a copy on the
/// node, which <c>service logs</c> reads.
/// </summary>
public sealed record LogDriver(string Name, Labels Options)
{
    public const string JsonFile = "json-file", Local = "local", Journald = "journald", Syslog = "syslog", None = "none";

    /// <summary>Options of <see cref="Syslog"/>; the first three are paths on the node.</summary>
    public const string TlsRoots = "syslog-tls-ca-cert", TlsCertificate = "syslog-tls-cert", TlsKey = "syslog-tls-key",
        TlsSkipVerify = "syslog-tls-skip-verify";

    private static readonly string[] Limits = ["max-size", "max-file"], Details = ["labels", "env"];

    private static readonly Dictionary<string, string> Refused = new(StringComparer.Ordinal)
    {
        ["compress"] = "logs are never compressed; max-size limits their size",
        ["mode"] = "a container never waits for its log, so it is always non-blocking",
        ["max-buffer-size"] = "a container never waits for its log, and nothing is buffered in memory",
        ["env-regex"] = "name the variables with env=NAME,NAME",
        ["labels-regex"] = "name the labels with labels=NAME,NAME",
    };

    private static readonly SortedDictionary<string, string[]> Known = new(StringComparer.Ordinal)
    {
        [JsonFile] = [.. Limits, .. Details],
        [Local] = [.. Limits, .. Details],
        [Journald] = [.. Limits, .. Details, "tag"],
        [Syslog] =
        [
            .. Limits, .. Details, "tag", "syslog-address", "syslog-facility", "syslog-format",
            TlsRoots, TlsCertificate, TlsKey, TlsSkipVerify,
        ],
        [None] = [],
    };

    public static IEnumerable<string> Names => Known.Keys;

    /// <summary>Whether the driver sends to a syslog server over TLS.</summary>
    public bool UsesTls() => Options.Get("syslog-address")?.StartsWith("tcp+tls://", StringComparison.Ordinal) == true;

    /// <summary>
    /// Returns the reason why an option of Docker's drivers is unsupported, or null if it is not such an option.
    /// </summary>
    public static string? WhyNot(string option) => Refused.GetValueOrDefault(option);

    /// <summary>Returns null if the driver is unknown.</summary>
    public static IReadOnlyList<string>? OptionsOf(string name) => Known.GetValueOrDefault(name);
}
