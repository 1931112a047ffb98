using Cluster.Model;
using Cluster.Model.Templates;

namespace Cluster.Cli.Output;

/// <summary>
/// A <c>--format</c> template: a Go template with Docker's <c>json</c> function. Anything that it does not understand
/// is rejected rather than printed.
/// </summary>
internal sealed class FormatTemplate
{
    private static readonly Dictionary<string, Func<JsonNode?[], JsonNode?>> Functions =
        new(StringComparer.Ordinal) { ["json"] = static values => values is [var value] ? JsonText.Compact(value) : null };

    private readonly GoTemplate _template;
    private readonly bool _keepsLines;
    private readonly IReadOnlyCollection<string>? _optional;

    private FormatTemplate(GoTemplate template, bool keepsLines, IReadOnlyCollection<string>? optional) =>
        (_template, _keepsLines, _optional) = (template, keepsLines, optional);

    /// <summary>The top-level fields that the template prints, in order.</summary>
    public IEnumerable<string> Fields => _template.Fields.Where(static path => path.Length > 0).Select(static path => path[0]);

    /// <param name="text">The template.</param>
    /// <param name="keepsLines">Whether a value may span several lines. Otherwise the output is one row of a list, and
    /// values are kept on that line.</param>
    /// <param name="optional">Top-level fields that an object may lack; any nested field may then be missing too. If
    /// null, a missing field is an error.</param>
    public static FormatTemplate Parse(string text, bool keepsLines = false, IReadOnlyCollection<string>? optional = null) =>
        new(GoTemplate.Parse(text, Functions.Keys).OrFail("--format"), keepsLines, optional);

    public string Render(JsonNode? data) => _template.Render(
        new TemplateData(data) { Functions = Functions, Optional = _optional, Show = _keepsLines ? static text => text : Visible.Value })
        .OrFail("--format");
}
