using Cluster.Compose.Documents;
using Cluster.Compose.Sections;
using Cluster.Compose.Variables;
using Cluster.Compose.Yaml;

namespace Cluster.Compose;

/// <summary>Produces the merged, normalized document of a stack's files, for inspection and comparison.</summary>
internal static class NormalForm
{
    /// <param name="root">The document with all files merged.</param>
    /// <param name="input">Says whether variables are substituted.</param>
    /// <param name="profiles">The active profiles. Services of other profiles are omitted.</param>
    /// <param name="variables">The variables' values.</param>
    public static string Of(Field root, ComposeInput input, ActiveProfiles profiles, Interpolation variables)
    {
        string directory = Path.GetFullPath(input.DocumentDirectory ?? input.Directory);
        YamlValue document = new WrittenPaths(directory, new SourceFiles(input), variables).Write(root.Value!);
        if (document is YamlMap map && map[DocumentLoader.ServicesKey] is { Value: YamlMap services } entry)
        {
            HashSet<string> wanted = [.. profiles.Of(root.Map()[DocumentLoader.ServicesKey]).Select(service => service.Name)];
            document = map.With(entry with { Value = new YamlMap(services.Position, [.. services.Entries.Where(e => wanted.Contains(e.Key))]) });
        }

        Func<YamlText, YamlText> replace = input.Document == DocumentForm.Replaced ? text => Replace(variables, text) : static text => text;
        return new YamlWriter(replace).Write(new LongForms(replace).Write(document));
    }

    /// <summary>
    /// A remaining dollar sign is literal, and is escaped so that it stays literal when the document is read again.
    /// </summary>
    private static YamlText Replace(Interpolation variables, YamlText text) =>
        text.Text.Contains('$', StringComparison.Ordinal)
            && (text.Position.Source?.Variables ?? variables).Apply(text.Text, []) is { IsOk: true, Value: var replaced }
            && replaced.Replace("$", "$$", StringComparison.Ordinal) is var written && written != text.Text
            ? new YamlText(text.Position, written, isQuoted: !PlainText.Is(written))
            : text;
}
