using System.Text.Json.Nodes;

namespace Cluster.Model.Templates;

internal delegate void TemplatePart(TemplateScope scope);

/// <summary>
/// Go templates as used with Docker and Swarm: <c>{{.Node.Hostname}}</c>, <c>{{index .Service.Labels "tier" |
/// upper}}</c>, conditions, <c>with</c>, <c>range</c>, variables, comments, and <c>{{-</c>, which trims the preceding
/// white space. Nested templates are rejected.
/// </summary>
public sealed class GoTemplate
{
    private readonly TemplatePart _all;
    private readonly bool _isSecret;

    private GoTemplate(TemplatePart all, IReadOnlyList<string[]> fields, bool isSecret) => (_all, Fields, _isSecret) = (all, fields, isSecret);

    /// <summary>
    /// The fields that the template references, as paths from the root. A path that ends early covers everything below
    /// it, as in <c>{{range .Service.Labels}}</c>.
    /// </summary>
    public IReadOnlyList<string[]> Fields { get; }

    /// <param name="text">The template.</param>
    /// <param name="functions">The names of functions in addition to Go's built-in ones.</param>
    /// <param name="isSecret">Whether errors show only the line number and none of the content.</param>
    public static Result<GoTemplate> Parse(string text, IEnumerable<string>? functions = null, bool isSecret = false)
    {
        List<string[]> fields = [];
        try
        {
            SortedSet<string> known = new([.. TemplateFunctions.Names, .. functions ?? []], StringComparer.Ordinal);
            return new GoTemplate(new TemplateReader(text, known, fields).Read(), fields, isSecret);
        }
        catch (TemplateException e)
        {
            return e.Refuse(isSecret);
        }
    }

    public Result<string> Render(JsonNode? data) => Render(new TemplateData(data));

    public Result<string> Render(TemplateData data)
    {
        TemplateScope scope = new(data);
        try
        {
            _all(scope);
            return scope.Output;
        }
        catch (TemplateException e)
        {
            return e.Refuse(_isSecret);
        }
    }
}

/// <summary>The data that a template is executed with.</summary>
/// <param name="Value">The value of <c>.</c>.</param>
public sealed record TemplateData(JsonNode? Value)
{
    /// <summary>
    /// Functions in addition to Go's built-in ones, under the names that the template was parsed with. A null result is
    /// an error: the requested item does not exist.
    /// </summary>
    public IReadOnlyDictionary<string, Func<JsonNode?[], JsonNode?>> Functions { get; init; } =
        new Dictionary<string, Func<JsonNode?[], JsonNode?>>(StringComparer.Ordinal);

    /// <summary>
    /// An object with user-defined keys. A missing key yields an empty string, whereas in any other object it is an
    /// unknown field.
    /// </summary>
    public JsonObject? Map { get; init; }

    /// <summary>
    /// Fields that the root object may lack. If set, a missing field, here or at any depth below, is nil and prints as
    /// in Go; other unknown root fields and fields of nil are errors. If null, every missing field is an error.
    /// </summary>
    public IReadOnlyCollection<string>? Optional { get; init; }

    /// <summary>Transforms a value before it is written to the output.</summary>
    public Func<string, string> Show { get; init; } = static text => text;

    /// <summary>Measured in characters.</summary>
    public int MaxLength { get; init; } = int.MaxValue;

    /// <summary>The most characters that the template may read or make; a step counts as several.</summary>
    public int MaxWork { get; init; } = 16 << 20;
}

/// <summary>A template parse or execution error. It never escapes this folder.</summary>
/// <param name="problem">The message, without any text from the template, which may be a secret.</param>
/// <param name="part">The offending text of the template.</param>
internal sealed class TemplateException(string problem, string part = "") : Exception(problem)
{
    /// <summary>The line on which the action begins. 0 if not known yet.</summary>
    public int Line { get; set; }

    public ClusterError Refuse(bool isSecret) =>
        ClusterError.Invalid(isSecret ? $"line {Line}: {Message}" : part.Length == 0 ? Message : $"'{part}': {Message}");
}
