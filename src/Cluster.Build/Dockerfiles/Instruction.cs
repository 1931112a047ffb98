using System.Text.Json;
using System.Text.RegularExpressions;

namespace Cluster.Build.Dockerfiles;

/// <summary>One Dockerfile instruction as written, with nothing expanded yet.</summary>
/// <param name="Line">The line on which it begins.</param>
/// <param name="Keyword">The keyword in upper case.</param>
/// <param name="Flags">The flags by name, without the dashes.</param>
/// <param name="Text">The text after the keyword and flags.</param>
internal sealed partial record Instruction(int Line, string Keyword, IReadOnlyDictionary<string, string> Flags, string Text)
{
    /// <summary>The known instructions, with the flags that each accepts.</summary>
    private static readonly Dictionary<string, string[]> Known = new(StringComparer.Ordinal)
    {
        ["ADD"] = ["chown", "chmod", "link", "exclude", "checksum", "unpack", "keep-git-dir"],
        ["COPY"] = ["from", "chown", "chmod", "link", "exclude", "parents"],
        ["RUN"] = ["mount", "network", "security"],
        ["FROM"] = ["platform"],
        ["HEALTHCHECK"] = ["interval", "timeout", "start-period", "start-interval", "retries"],
        ["ARG"] = [], ["CMD"] = [], ["ENTRYPOINT"] = [], ["ENV"] = [], ["EXPOSE"] = [], ["LABEL"] = [],
        ["MAINTAINER"] = [], ["ONBUILD"] = [], ["SHELL"] = [], ["STOPSIGNAL"] = [], ["USER"] = [], ["VOLUME"] = [],
        ["WORKDIR"] = [],
    };

    /// <summary>
    /// Flags that need no value. --link only tells BuildKit how to cache: the files are the same. --keep-git-dir is for
    /// Git addresses, which are refused when their step runs, so a stage that is skipped may have them.
    /// </summary>
    private static readonly string[] Switches = ["link", "parents", "unpack", "keep-git-dir"];

    public IReadOnlyList<HereDocument> Documents { get; private init; } = [];

    /// <summary>The arguments in JSON list form. Null if they are not written as a list.</summary>
    public IReadOnlyList<string>? List => Text.StartsWith('[') ? ListOf(Text) : null;

    /// <summary>The instruction on one line, without its here-documents.</summary>
    public string Headline => string.Join(' ', [Keyword, .. WrittenFlags.Select(static flag => "--" + flag), Text]);

    public string TextWithDocuments => Text + DocumentLines;

    /// <summary>The here-document of a RUN that has nothing else, if its first line names an interpreter.</summary>
    public HereDocument? Script =>
        OnlyDocument is { } only && only.Content.StartsWith("#!", StringComparison.Ordinal) ? only : null;

    /// <summary>The text for the shell of a RUN. The shell itself reads here-documents that follow a command.</summary>
    public string ShellText => OnlyDocument?.Content ?? TextWithDocuments;

    /// <summary>All flags in their order, repeated ones too.</summary>
    private List<string> WrittenFlags { get; init; } = [];

    private HereDocument? OnlyDocument => Documents is [var only] && only.Marker == Text ? only : null;

    private string DocumentLines =>
        string.Concat(Documents.Select(static document => $"\n{document.Body}{document.Name}"));

    /// <summary>Returns the instruction as written, without line breaks.</summary>
    public override string ToString() => Headline + DocumentLines;

    /// <summary>The values of a flag that may be repeated.</summary>
    public IEnumerable<string> All(string flag) => WrittenFlags
        .Where(written => written.StartsWith(flag + "=", StringComparison.Ordinal))
        .Select(written => written[(flag.Length + 1)..]);

    /// <summary>Returns null if the flag is not given.</summary>
    public bool? Switch(string flag) => Flags.TryGetValue(flag, out string? value) ? ParseSwitch(value) : null;

    public static bool? ParseSwitch(string value) =>
        value.ToLowerInvariant() switch { "true" or "1" => true, "false" or "0" => false, _ => null };

    public static Instruction Parse(LogicalLine line)
    {
        string[] parts = Blank().Split(line.Text, 2);
        string keyword = parts[0].ToUpperInvariant(), rest = parts.Length > 1 ? parts[1] : "";
        if (!Known.TryGetValue(keyword, out string[]? known)) throw Wrong(line.Number, $"unknown instruction: {keyword}");
        Dictionary<string, string> flags = new(StringComparer.Ordinal);
        List<string> written = [];
        while (rest.StartsWith("--", StringComparison.Ordinal))
        {
            if (written.Count == DockerfileLimits.MaxFlags)
                throw Wrong(line.Number, $"{keyword} has more than {DockerfileLimits.MaxFlags} flags");
            written.Add(Words.Split(rest, '\\').First()[2..]);
            string[] flag = written[^1].Split('=', 2);
            if (!known.Contains(flag[0], StringComparer.Ordinal))
                throw Wrong(line.Number, $"{keyword} does not support the flag --{flag[0]}");
            bool isSwitch = Switches.Contains(flag[0], StringComparer.Ordinal);
            flags[flag[0]] = flag.Length > 1 ? flag[1] : isSwitch ? "true"
                : throw Wrong(line.Number, $"--{flag[0]} needs a value: --{flag[0]}=…");
            if (isSwitch && ParseSwitch(flags[flag[0]]) is null)
                throw Wrong(line.Number, $"--{flag[0]} must be true or false");
            rest = rest[(written[^1].Length + 2)..].TrimStart();
        }

        if (rest.Length == 0) throw Wrong(line.Number, $"{keyword} requires at least one argument");
        return new Instruction(line.Number, keyword, flags, rest)
        {
            WrittenFlags = written, Documents = line.Documents ?? [],
        };
    }

    /// <summary>Creates an error for the Dockerfile's author.</summary>
    public static RuntimeException Wrong(int line, string reason) => new($"Dockerfile, line {line}: {reason}", IsTemporary: false);

    public RuntimeException Wrong(string reason) => Wrong(Line, reason);

    private static string[]? ListOf(string text)
    {
        try
        {
            using JsonDocument list = JsonDocument.Parse(text);
            return list.RootElement.EnumerateArray().All(static item => item.ValueKind == JsonValueKind.String)
                ? [.. list.RootElement.EnumerateArray().Select(static item => item.GetString()!)]
                : null;
        }
        catch (JsonException)
        {
            return null; // it is a line for the shell, such as [ -e file ]
        }
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blank();
}
