using System.Buffers;
using System.Globalization;
using System.Text;

namespace Cluster.Client.Output;

/// <summary>
/// Escapes terminal control characters and bidirectional overrides in the form <c>\u001b</c>, because names, labels and
/// errors come from machines and containers. The form is also valid in JSON.
/// </summary>
internal static class Visible
{
    private const string OfLayout = "\n\t";

    private static readonly char[] Obeyed =
    [
        .. Range('\0', '\u001f'), .. Range('\u007f', '\u009f'),
        '\u061c', '\u200e', '\u200f', .. Range('\u2028', '\u202e'), .. Range('\u2066', '\u2069'),
    ];

    private static readonly SearchValues<char> InValues = SearchValues.Create(Obeyed);
    private static readonly SearchValues<char> InText = SearchValues.Create([.. Obeyed.Except(OfLayout)]);

    /// <summary>Escapes any output, keeping line breaks and tabs.</summary>
    public static string Text(string text) => Show(text, InText);

    /// <summary>Escapes a value so that it stays in its place within a line.</summary>
    public static string Value(string text) => Show(text, InValues);

    private static string Show(string text, SearchValues<char> hidden)
    {
        if (!text.AsSpan().ContainsAny(hidden)) return text;
        StringBuilder shown = new();
        foreach (char c in text)
        {
            if (!hidden.Contains(c)) shown.Append(c);
            else if (c is '\n' or '\t') shown.Append(c == '\n' ? "\\n" : "\\t");
            else shown.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
        }

        return shown.ToString();
    }

    private static IEnumerable<char> Range(char first, char last) => Enumerable.Range(first, last - first + 1).Select(c => (char)c);
}

/// <summary>Writes text from any source with terminal control characters escaped (<see cref="Visible"/>).</summary>
/// <param name="raw">The underlying writer.</param>
internal sealed class VisibleWriter(TextWriter raw) : TextWriter
{
    public override Encoding Encoding => raw.Encoding;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => raw.Write(Visible.Text(value ?? ""));

    public override void WriteLine(string? value) => raw.WriteLine(Visible.Text(value ?? ""));

    public override Task WriteAsync(string? value) => raw.WriteAsync(Visible.Text(value ?? ""));

    public override Task WriteLineAsync(string? value) => raw.WriteLineAsync(Visible.Text(value ?? ""));

    public override void Flush() => raw.Flush();

    public override Task FlushAsync() => raw.FlushAsync();
}
