using System.Text;
using Cluster.Compose;
using Cluster.Model.Specs;

namespace Cluster.UnitTests.Compose;

/// <summary>A Compose file in a directory that is not there: its neighbours and the shell's variables are given.</summary>
internal sealed class ComposeDirectory
{
    public const string Path = "/srv/app";

    public Dictionary<string, string> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>Files that are no text in UTF-8.</summary>
    public Dictionary<string, byte[]> Bytes { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, string> Environment { get; } = new(StringComparer.Ordinal) { ["HOME"] = "/home/me" };

    public string? StackName { get; init; } = "app";

    public DocumentForm Document { get; init; }

    public ComposeResult Read(string text, params string[] further) => ComposeReader.Read(new ComposeInput
    {
        FileName = "stack.yml",
        Text = text,
        Further = [.. further.Select(other => ("over.yml", other))],
        Directory = Path,
        StackName = StackName,
        Document = Document,
        Environment = Environment.GetValueOrDefault,
        HasFile = Files.ContainsKey,
        ReadFile = path => Files.TryGetValue(path, out string? content) ? Encoding.UTF8.GetBytes(content) : Bytes.GetValueOrDefault(path),
    });

    public StackSpec Stack(string text, params string[] further)
    {
        ComposeResult result = Read(text, further);
        return result.Stack ?? throw new InvalidOperationException(string.Join('\n', result.Errors));
    }

    /// <summary>The only service of a file.</summary>
    public ServiceSpec Service(string keys) => Stack(Around(keys)).Services[0];

    /// <summary>A file with one service, which has an image and these keys, each line of them at the left edge.</summary>
    public static string Around(string keys) => $"""
        services:
          web:
            image: lab/web:1
        {string.Join('\n', keys.Split('\n').Select(line => "    " + line))}
        """;
}
