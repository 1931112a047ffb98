using System.Text.RegularExpressions;

namespace Cluster.Model.Parsing;

/// <summary>The rules of a <c>.dockerignore</c> file, which exclude files from the build context.</summary>
public sealed class IgnoreRules
{
    public const string FileName = ".dockerignore";

    private readonly (Regex Path, bool IsIgnored)[] _rules;

    private IgnoreRules((Regex, bool)[] rules, string[] patterns) => (_rules, Patterns) = (rules, patterns);

    /// <summary>The rules as clean paths, in their order; an exception begins with "!".</summary>
    public IReadOnlyList<string> Patterns { get; }

    /// <summary>
    /// Returns the candidate ignore files, relative to the build context. Only the first that exists is used.
    /// </summary>
    /// <param name="dockerfile">A Dockerfile may have its own ignore file, named after it.</param>
    public static string[] FilesFor(string dockerfile) => [dockerfile + FileName, FileName];

    public static Result<IgnoreRules> Parse(string text)
    {
        List<(Regex, bool)> rules = [];
        List<string> patterns = [];
        foreach (string line in TextFileDecoder.Lines(text).Select(static line => line.Trim()).Where(static line => line is not ['#', ..]))
        {
            string path = SlashPath.Clean(line.TrimStart('!').Trim());
            if (path.Length == 0) continue;
            Result<Regex> pattern = PathPattern.Parse(path, withContent: true);
            if (pattern.Error is { } wrong) return wrong;
            rules.Add((pattern.Value, !line.StartsWith('!')));
            patterns.Add(line.StartsWith('!') ? "!" + path : path);
        }

        return new IgnoreRules([.. rules], [.. patterns]);
    }

    /// <summary>Whether the file is ignored. The last matching line wins.</summary>
    /// <param name="path">A path relative to the build context, such as <c>app/main.c</c>.</param>
    public bool Ignores(string path) => _rules.LastOrDefault(rule => rule.Path.IsMatch(path)).IsIgnored;
}
