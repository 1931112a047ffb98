namespace Cluster.Client.Ssh;

/// <summary>Writes and shortens the text that goes to and comes from a POSIX shell.</summary>
internal static class ShellText
{
    public static string Quote(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    public static string[] Lines(string text) =>
        text.Split(['\n', '\r'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>Programs say last why they have failed.</summary>
    public static string LastLines(string text, int count) => string.Join(" / ", Lines(text).TakeLast(count));
}
