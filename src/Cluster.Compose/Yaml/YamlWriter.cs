using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Cluster.Compose.Yaml;

/// <summary>
/// Writes a document in canonical form: keys in alphabetical order, one value per line, and aliases expanded.
/// </summary>
/// <param name="replace">Maps each text to the one that is written.</param>
internal sealed class YamlWriter(Func<YamlText, YamlText> replace)
{
    public string Write(YamlValue document)
    {
        StringWriter text = new() { NewLine = "\n" };
        Emitter emitter = new(text, new EmitterSettings().WithNewLine("\n").WithBestWidth(int.MaxValue).WithIndentedSequences());
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart(null, [], isImplicit: true));
        Emit(emitter, document);
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        return text.ToString();
    }

    private void Emit(Emitter emitter, YamlValue value)
    {
        switch (value)
        {
            case YamlMap map:
                emitter.Emit(new MappingStart());
                foreach (YamlEntry entry in map.Entries.OrderBy(entry => entry.Key, StringComparer.Ordinal))
                {
                    emitter.Emit(new Scalar(entry.Key));
                    Emit(emitter, entry.Value);
                }

                emitter.Emit(new MappingEnd());
                break;
            case YamlList list:
                emitter.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, isImplicit: true, SequenceStyle.Block));
                foreach (YamlValue item in list.Items) Emit(emitter, item);
                emitter.Emit(new SequenceEnd());
                break;
            case YamlText text:
                YamlText written = text.IsNull ? new YamlText(text.Position, "null", isQuoted: false) : replace(text);
                emitter.Emit(new Scalar(
                    AnchorName.Empty, TagName.Empty, written.Text, StyleOf(written), isPlainImplicit: true, isQuotedImplicit: true));
                break;
        }
    }

    private static ScalarStyle StyleOf(YamlText text) =>
        !text.IsQuoted ? ScalarStyle.Plain : IsBlock(text.Text) ? ScalarStyle.Literal : ScalarStyle.DoubleQuoted;

    /// <summary>
    /// Whether the text can be a block scalar. Trailing spaces, carriage returns and the like need quotes to be visible
    /// or preserved.
    /// </summary>
    private static bool IsBlock(string text) =>
        text.Contains('\n', StringComparison.Ordinal) && !text.TrimStart('\n').StartsWith('\t')
            && text.Split('\n').All(static line => line is not [.., ' ' or '\t'] && line.All(IsVisible));

    private static bool IsVisible(char character) =>
        character == '\t' || !(char.IsControl(character) || character is '\u2028' or '\u2029' or '\uFEFF');
}
