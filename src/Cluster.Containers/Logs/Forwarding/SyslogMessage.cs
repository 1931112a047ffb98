using System.Globalization;
using System.Text;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Logs.Forwarding;

/// <summary>
/// Encodes a log line for syslog: in the old format (RFC 3164), with the host name for a remote server, or in the new
/// one (RFC 5424).
/// </summary>
internal static class SyslogMessage
{
    private const int Information = 6, Error = 3;

    /// <summary>The maximum tag length in the new format.</summary>
    private const int MaxNameLength = 48;

    /// <summary>The journal uses the same numbers.</summary>
    public static int SeverityOf(ContainerLogLine line) => line.Stream == ContainerStream.Stderr ? Error : Information;

    public static byte[] Encode(LogTarget target, ContainerLogLine line, string hostname, bool isLocal)
    {
        int facility = target.Options.TryGetValue("syslog-facility", out string? name) ? SyslogFacility.Parse(name).Value : SyslogFacility.Daemon;
        int priority = (facility * 8) + SeverityOf(line);
        string head = target.Options.GetValueOrDefault("syslog-format") switch
        {
            "rfc5424" => New("yyyy-MM-dd'T'HH:mm:ss'Z'"),
            "rfc5424micro" => New("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'"),
            _ => Old(),
        };
        return [.. Encoding.UTF8.GetBytes(head), .. line.Data.Span];

        string New(string time) => string.Create(
            CultureInfo.InvariantCulture, $"<{priority}>1 {line.At.UtcDateTime.ToString(time, CultureInfo.InvariantCulture)} {hostname} {Word()} "
                + $"{Environment.ProcessId} - - ");

        // The old format uses local time, and pads a one-digit day with a space.
        string Old()
        {
            DateTimeOffset at = line.At.ToLocalTime();
            string time = string.Create(CultureInfo.InvariantCulture, $"{at:MMM} {at.Day,2} {at:HH:mm:ss}");
            return string.Create(
                CultureInfo.InvariantCulture, $"<{priority}>{time} {(isLocal ? "" : hostname + " ")}{target.Tag}[{Environment.ProcessId}]: ");
        }

        string Word()
        {
            string word = string.Concat(target.Tag.Select(letter => letter is > ' ' and < '\u007f' ? letter : '_'));
            return word.Length == 0 ? "-" : word[..Math.Min(word.Length, MaxNameLength)];
        }
    }
}
