using System.Globalization;

namespace Cluster.Model.Parsing;

/// <summary>The usual names of the syslog facilities, indexed by number (RFC 5424).</summary>
public static class SyslogFacility
{
    public const int Daemon = 3;

    private static readonly string[] Names =
    [
        "kern", "user", "mail", "daemon", "auth", "syslog", "lpr", "news", "uucp", "cron", "authpriv", "ftp", "", "", "", "", "local0", "local1",
        "local2", "local3", "local4", "local5", "local6", "local7",
    ];

    public static Result<int> Parse(string text)
    {
        int number = text.Length == 0 ? -1 : Array.IndexOf(Names, text);
        if (number >= 0 || (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number < Names.Length)) return number;
        return ClusterError.Invalid(
            $"'{text}' is not a syslog facility: you can use {string.Join(", ", Names.Where(name => name.Length > 0))}, and their numbers");
    }
}
