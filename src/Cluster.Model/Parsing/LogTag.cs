using System.Text;

namespace Cluster.Model.Parsing;

/// <summary>
/// The tag that identifies a container's lines in journald or syslog. It supports some of Docker's placeholders.
/// </summary>
public static class LogTag
{
    /// <summary>The default tag, as in Docker.</summary>
    public const string Usual = "{{.ID}}";

    public static readonly IReadOnlyList<string> Names = [".ID", ".FullID", ".Name", ".ImageName", ".DaemonName"];

    /// <param name="text">The tag.</param>
    /// <param name="valueOf">Called for each of <see cref="Names"/> that occurs in the tag.</param>
    public static Result<string> Expand(string text, Func<string, string> valueOf)
    {
        StringBuilder expanded = new();
        int from = 0;
        for (int open; (open = text.IndexOf("{{", from, StringComparison.Ordinal)) >= 0;)
        {
            int close = text.IndexOf("}}", open, StringComparison.Ordinal);
            string name = close < 0 ? "" : text[(open + 2)..close].Trim();
            if (!Names.Contains(name, StringComparer.Ordinal))
                return ClusterError.Invalid(
                    $"log option tag='{text}': unknown placeholder: you can use {string.Join(", ", Names)}, in {{{{ }}}}");
            expanded.Append(text, from, open - from).Append(valueOf(name));
            from = close + 2;
        }

        return expanded.Append(text, from, text.Length - from).ToString();
    }
}
