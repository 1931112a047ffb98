using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

/// <summary>Validates a log driver's name and options.</summary>
internal static class LogDriverValidator
{
    public static ClusterError? Validate(LogDriver? driver)
    {
        if (driver is null) return null;
        if (LogDriver.OptionsOf(driver.Name) is not { } known)
            return ClusterError.Unsupported(
                $"unknown log driver '{driver.Name}': you can use {string.Join(", ", LogDriver.Names)}");
        foreach ((string key, string value) in driver.Options.Items)
        {
            if (!known.Contains(key, StringComparer.Ordinal))
            {
                if (LogDriver.WhyNot(key) is { } reason) return ClusterError.Unsupported($"log option '{key}' is not supported: {reason}");
                string allowed = known.Count == 0 ? "it has none" : $"you can use {string.Join(", ", known)}";
                return ClusterError.Unsupported($"unknown log option '{key}' of driver {driver.Name}: {allowed}");
            }

            if (Value(key, value) is { } error) return error;
            if (key.StartsWith("syslog-tls-", StringComparison.Ordinal) && !driver.UsesTls())
                return ClusterError.Invalid($"log option {key} needs syslog-address=tcp+tls://HOST:PORT");
        }

        return (driver.Options.Get(LogDriver.TlsCertificate) is null) == (driver.Options.Get(LogDriver.TlsKey) is null)
            ? null
            : ClusterError.Invalid(
                $"log options {LogDriver.TlsCertificate} and {LogDriver.TlsKey} must be given together");
    }

    private static ClusterError? Value(string key, string value) => key switch
    {
        "max-size" when ByteSize.Parse(value) is not { IsOk: true, Value: > 0 } =>
            ClusterError.Invalid($"log option max-size={value} is not a size such as 10m"),
        "max-file" when !(int.TryParse(value, out int files) && files is >= 1 and <= 1000) =>
            ClusterError.Invalid($"log option max-file={value} is not a number from 1 to 1000"),
        "tag" => LogTag.Expand(value, static _ => "").Error,
        "syslog-address" => SyslogAddress.Parse(value).Error,
        LogDriver.TlsRoots or LogDriver.TlsCertificate or LogDriver.TlsKey when !TextRules.IsAbsolutePath(value) =>
            ClusterError.Invalid($"log option {key}={value} is not the absolute path of a file on the nodes"),
        LogDriver.TlsSkipVerify when !bool.TryParse(value, out _) =>
            ClusterError.Invalid($"log option {key}={value} is neither true nor false"),
        "syslog-facility" => SyslogFacility.Parse(value).Error,
        "syslog-format" when value is not ("rfc3164" or "rfc5424" or "rfc5424micro") =>
            ClusterError.Invalid($"unknown log option syslog-format={value}: you can use rfc3164, rfc5424 and rfc5424micro"),
        _ => null,
    };
}
