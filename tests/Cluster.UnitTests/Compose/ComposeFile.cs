using System.Text.RegularExpressions;
using Cluster.Compose;
using Cluster.Compose.Yaml;
using Cluster.UnitTests.Architecture;
using Cluster.UnitTests.Compose.Keys;

namespace Cluster.UnitTests.Compose;

/// <summary>
/// A file as people have it, below <c>Files</c>. Comments in it say how it is deployed, and at its end what that gives:
/// <code>
/// # shell TAG=2 LEVEL=high      variables of the caller
/// # profiles debug              the ones that are asked for
/// # over staging.yml            files that are put over it
/// # gives app_web: ...          all in which the stack differs from one whose services have an image only: see StackText
/// # warns 7: ...                line and message
/// # refuses 4: ...
/// </code>
/// Its neighbours are there for it. To it, <c>Files</c> is the directory <c>/srv</c>, and the caller's home is <c>/home/me</c>.
/// </summary>
internal sealed partial class ComposeFile
{
    private const string Root = "tests/Cluster.UnitTests/Compose/Files", Place = "/srv";

    private const int MaxColumns = 150;

    private readonly HashSet<string> _read = new(StringComparer.Ordinal);
    private readonly Lazy<ComposeResult> _result;

    /// <param name="name">Its path below <c>Files</c>.</param>
    private ComposeFile(string name)
    {
        _result = new Lazy<ComposeResult>(Read);
        (Name, Text) = (name, Sources.Read($"{Root}/{name}"));
        Expected = Outcomes().Match(Text) is { Success: true } first ? Text[first.Index..].TrimEnd() : "";
    }

    public string Name { get; }

    public string Text { get; }

    /// <summary>What its comments say that it gives.</summary>
    public string Expected { get; }

    public ComposeResult Result => _result.Value;

    /// <summary>It and the files that reading it needed, by their paths below <c>Files</c>.</summary>
    public IEnumerable<string> Used
    {
        get
        {
            _ = Result;
            return _read.Append(Name);
        }
    }

    /// <summary>Every file there, also those that others need.</summary>
    public static IEnumerable<string> AllNames() => Sources.Files(Root, "*").Select(file => Path.GetRelativePath(Root, file));

    /// <summary>Those that say what they give, by name. Each is read once, whatever tests look at it.</summary>
    public static IReadOnlyDictionary<string, ComposeFile> All { get; } = AllNames()
        .Where(name => Path.GetExtension(name) is ".yml" or ".yaml").Select(name => new ComposeFile(name)).Where(file => file.Expected.Length > 0)
        .ToDictionary(file => file.Name, StringComparer.Ordinal);

    private ComposeResult Read()
    {
        string directory = Path.GetFullPath(Path.Combine(Place, Path.GetDirectoryName(Name)!));
        Dictionary<string, string> shell = Words("shell").Select(word => word.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        shell["HOME"] = "/home/me";
        return ComposeReader.Read(new ComposeInput
        {
            FileName = Path.GetFileName(Name),
            Text = Text,
            Further = [.. Words("over").Select(name => (name, System.Text.Encoding.UTF8.GetString(ReadFile(Path.Combine(directory, name))!)))],
            Directory = directory,
            StackName = "app",
            Profiles = Words("profiles"),
            Environment = shell.GetValueOrDefault,
            HasFile = path => ReadFile(path) is not null,
            ReadFile = ReadFile,
        });
    }

    /// <summary>Its keys with their forms, as the table of keys has them; none where it is no YAML.</summary>
    public HashSet<string> ReadKeys()
    {
        try
        {
            return KeyWalk.Of(Text);
        }
        catch (YamlFormatException)
        {
            return [];
        }
    }

    /// <summary>What it gives, as its comments should say it.</summary>
    public string Outcome()
    {
        ComposeResult result = Result;
        IEnumerable<string> lines = [
            .. result.Stack is { } stack ? StackText.Of(stack).Select(line => $"# gives {line}") : [],
            .. result.Warnings.Select(warning => $"# warns {Of(warning)}"),
            .. result.Errors.Select(error => $"# refuses {Of(error)}"),
        ];
        return string.Join('\n', lines.SelectMany(Wrap));
    }

    /// <summary>What is too long goes on in the next line, further to the right.</summary>
    private static IEnumerable<string> Wrap(string line)
    {
        const string Indent = "#    ";
        while (line.Length > MaxColumns)
        {
            int space = line.LastIndexOf(' ', MaxColumns);
            if (space < Indent.Length) space = line.IndexOf(' ', MaxColumns);
            if (space < 0) break;
            yield return line[..space];
            line = Indent + line[(space + 1)..];
        }

        yield return line;
    }

    [GeneratedRegex(@"^# (gives|warns|refuses) ", RegexOptions.Multiline)]
    private static partial Regex Outcomes();

    [GeneratedRegex("(you can use ([a-z_]+, ){3}).+")]
    private static partial Regex ManyAllowed();

    private string Of(ComposeProblem problem) =>
        $"{(problem.File == Path.GetFileName(Name) ? "" : problem.File + ":")}{problem.Line}: {(problem.Key.Length == 0 ? "" : problem.Key + ": ")}"
        + ManyAllowed().Replace(problem.Message.ReplaceLineEndings(" "), "$1...");

    private string[] Words(string kind) => [.. Text.Split('\n').Where(line => line.StartsWith($"# {kind} ", StringComparison.Ordinal))
        .SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(2))];

    private byte[]? ReadFile(string path)
    {
        string name = Path.GetRelativePath(Place, path), real = Path.Combine(Sources.Root, Root, name);
        if (!File.Exists(real)) return null;
        _read.Add(name);
        return File.ReadAllBytes(real);
    }
}
