using Cluster.Compose.Build;
using Cluster.Compose.Sections;
using Cluster.Compose.Variables;
using Cluster.Compose.Yaml;

namespace Cluster.Compose.Documents;

/// <summary>
/// Keeps relative paths valid in a merged document. A relative path starts in the directory of its file, so paths from
/// files outside the document's directory are made absolute, with their variables substituted.
/// </summary>
internal sealed class WrittenPaths(string directory, SourceFiles files, Interpolation variables)
{
    private const string Volume = "services.*.volumes[]", VolumeSource = Volume + ".source", Security = "services.*.security_opt[]";

    private const string BuildContext = ValueForms.Build + ".context";

    private static readonly HashSet<string> Paths = new(StringComparer.Ordinal)
    {
        "configs.*.file", "secrets.*.file", "services.*.env_file", "services.*.env_file[]", "services.*.env_file[].path",
        "services.*.label_file", "services.*.label_file[]", VolumeSource, ValueForms.Build, BuildContext,
    };

    public YamlValue Write(YamlValue root) => Write(root, root.Position, "");

    /// <param name="value">Any value in the document.</param>
    /// <param name="place">The position of the value or its key.</param>
    /// <param name="path">The value's path, with a star for user-defined names.</param>
    private YamlValue Write(YamlValue value, Position place, string path) => value switch
    {
        YamlMap map when path == Volume && (map["type"]?.Value is not YamlText type || Plain(type) != "bind") => map,
        YamlMap map when path == ValueForms.Build && map["context"] is null && place.Source?.Directory != directory =>
            Write(map.With(new YamlEntry("context", place, YamlText.Of(".", place))), place, path),
        YamlMap map => new YamlMap(map.Position, [.. map.Entries.Select(
            entry => entry with { Value = Write(entry.Value, entry.Position, ValueForms.Below(path, entry.Key)) })]),
        YamlList list => new YamlList(list.Position, [.. list.Items.Select(item => Write(item, item.Position, path + "[]"))]),
        YamlText { IsNull: false } text when place.Source is { } source && source.Directory != directory => Write(text, source, path),
        _ => value,
    };

    private YamlText Write(YamlText text, SourceFile source, string path)
    {
        string plain = Plain(text);
        if (path is ValueForms.Build or BuildContext && BuildSection.IsRemote(plain)) return text;
        if (path == VolumeSource && OperatingSystem.IsWindows()) return text; // a path on the nodes must not get a drive
        int start = path == Security && SecurityOptionSyntax.FileOf(plain) is { } profile ? plain.Length - profile.Length : 0;
        bool isContext = path.StartsWith(ValueForms.BuildContexts + ".", StringComparison.Ordinal)
            && BuildSection.IsDirectory(plain);
        int end = Paths.Contains(path) || isContext || start > 0 ? plain.Length
            : path == Volume && plain is ['.' or '~', ..] ? plain.IndexOf(':', StringComparison.Ordinal) : -1;
        if (end < 0 || plain[start..end].Contains("{{", StringComparison.Ordinal)) return text;
        string full = plain[..start] + files.Resolve(source.Directory, plain[start..end]) + plain[end..];
        return new YamlText(text.Position, full.Replace("$", "$$", StringComparison.Ordinal), isQuoted: true);
    }

    private string Plain(YamlText text) => variables.Apply(text.Text, []) is { IsOk: true, Value: var value } ? value : text.Text;
}
