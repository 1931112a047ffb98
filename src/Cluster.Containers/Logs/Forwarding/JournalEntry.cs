using System.Text;

namespace Cluster.Containers.Logs.Forwarding;

/// <summary>
/// Encodes a log line in the journal's native protocol: newline-terminated fields (systemd.io/JOURNAL_NATIVE_PROTOCOL).
/// </summary>
internal static class JournalEntry
{
    public static byte[] Encode(LogTarget target, ContainerLogLine line)
    {
        using MemoryStream entry = new();
        Add("PRIORITY", SyslogMessage.SeverityOf(line).ToString("d", null));
        Add("SYSLOG_IDENTIFIER", target.Tag);
        Add("SYSLOG_TIMESTAMP", line.At.ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'Z'", null));
        foreach ((string name, string value) in target.Fields) Add(name, value);
        entry.Write("MESSAGE="u8);
        entry.Write(line.Data.Span);
        entry.WriteByte((byte)'\n');
        return entry.ToArray();

        // A newline would start another field.
        void Add(string name, string value) => entry.Write(Encoding.UTF8.GetBytes($"{name}={value.ReplaceLineEndings(" ")}\n"));
    }

    /// <summary>
    /// Field names have only capitals, digits and underscores, and no leading underscore; the journal drops other
    /// fields.
    /// </summary>
    public static string FieldName(string text) =>
        string.Concat(text.ToUpperInvariant().Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_')).TrimStart('_');
}
