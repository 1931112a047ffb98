using Cluster.Model.Validation;

namespace Cluster.Backups.Volumes;

/// <summary>Makes one readable line of what restic prints when it fails.</summary>
internal static class ResticErrors
{
    private const int MaxLineLength = 300;
    private const string NoSpace = "no space left on device";

    /// <summary>SFTP has no code for a full disk, so servers send this one.</summary>
    private const string SftpFailure = "SSH_FX_FAILURE";

    /// <summary>Returns the last lines without those of retries, and a cause that only those may show.</summary>
    public static string Summarize(IReadOnlyList<string> lines, int maxLines)
    {
        string[] final = [.. lines.Where(static line => !line.Contains("retrying after", StringComparison.Ordinal))];
        IEnumerable<string> shown = final.Length > 0 ? final.TakeLast(maxLines) : lines.TakeLast(1);
        return WithCause(string.Join(' ', shown.Select(Shorten)), lines);
    }

    /// <summary>Adds to the words that the target is full, if any of the lines suggests that.</summary>
    public static string WithCause(string words, IReadOnlyList<string> lines)
    {
        if (words.Contains(NoSpace, StringComparison.Ordinal))
        {
            return words;
        }

        if (lines.Any(static line => line.Contains(NoSpace, StringComparison.Ordinal)))
        {
            return $"{words} ({NoSpace})";
        }

        return lines.Any(static line => line.Contains(SftpFailure, StringComparison.Ordinal))
            ? $"{words} (the SFTP server may have no space left)"
            : words;
    }

    public static string Shorten(string line) => TextRules.Truncate(line.Trim(), MaxLineLength);
}
