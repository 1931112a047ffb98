using System.Text;
using System.Text.Json.Nodes;

namespace Cluster.Model.Templates;

/// <summary>
/// The state of one template execution: its variables, its output and its remaining work budget, which keeps any
/// template from running for long.
/// </summary>
internal sealed class TemplateScope(TemplateData data)
{
    /// <summary>A step counts as so many characters of <see cref="TemplateData.MaxWork"/>.</summary>
    private const int Step = 16;

    /// <summary>The text that Go prints for nil.</summary>
    private const string Nothing = "<no value>";

    private readonly StringBuilder _output = new();
    private readonly List<(string Name, JsonNode? Value)> _variables = [];
    private int _work;

    public JsonNode? Dot { get; private set; } = data.Value;

    public string Output => _output.ToString();

    public void Write(string text)
    {
        Work(text.Length);
        if (_output.Length + (long)text.Length > data.MaxLength)
            throw new TemplateException($"more than {data.MaxLength} characters after rendering");
        _output.Append(text);
    }

    public void Print(JsonNode? value) => Write(value is null && data.Optional is not null ? Nothing : data.Show(TemplateText.Of(value)));

    /// <summary>
    /// Runs a part of the template with another <c>.</c>. Variables declared in the part go out of scope afterwards.
    /// </summary>
    public void Within(JsonNode? dot, TemplatePart part)
    {
        Work(0);
        (JsonNode? before, int variables) = (Dot, _variables.Count);
        Dot = dot;
        part(this);
        Dot = before;
        _variables.RemoveRange(variables, _variables.Count - variables);
    }

    public void Declare(string name, JsonNode? value) => _variables.Add((name, value));

    public void Assign(string name, JsonNode? value) => _variables[IndexOf(name)] = (name, value);

    /// <summary>The unnamed variable is the template's root value.</summary>
    public JsonNode? Variable(string name) => name.Length == 0 ? data.Value : _variables[IndexOf(name)].Value;

    public JsonNode? Field(JsonNode? holder, string[] path)
    {
        Work(0);
        for (int i = 0; i < path.Length; i++)
        {
            if (holder is null && data.Optional is null) return null;
            if (holder is not null && holder == data.Map) return data.Map[string.Join('.', path[i..])] ?? "";
            if (holder is not JsonObject fields || !fields.TryGetPropertyValue(path[i], out JsonNode? value))
            {
                if (holder is JsonObject && i == path.Length - 1 && MayLack(holder, path[i])) return null;
                string known = holder is JsonObject { Count: > 0 } others
                    ? $"fields are {string.Join(", ", others.Select(static field => field.Key))}"
                    : "this value has none";
                throw new TemplateException($"there is no such field; {known}", "." + string.Join('.', path));
            }

            holder = value;
        }

        return holder;
    }

    public JsonNode? Call(string function, JsonNode?[] arguments)
    {
        foreach (JsonNode? argument in arguments) Work(TemplateText.LengthOf(argument));
        JsonNode? result = data.Functions.TryGetValue(function, out var own)
            ? own(arguments) ?? throw new TemplateException(
                "not found", $"{function} {string.Join(' ', arguments.Select(TemplateText.Of))}")
            : TemplateFunctions.Call(function, arguments);
        Work(TemplateText.LengthOf(result));

        // A missing map key yields an empty string, however it is accessed.
        return result is null && function == "index" && IsOfTexts(arguments[0]) ? "" : result;
    }

    private bool MayLack(JsonNode holder, string field) =>
        data.Optional is { } optional && (holder != data.Value || optional.Contains(field));

    /// <summary>Whether this is a map of strings. Go knows a map's element type even when the map is empty.</summary>
    private bool IsOfTexts(JsonNode? holder) => data.Optional is null
        ? holder is not null && holder == data.Map
        : holder is null || (holder is JsonObject map && map.All(static field => field.Value is JsonValue));

    private void Work(int characters)
    {
        _work += Math.Min(characters, data.MaxWork) + Step;
        if (_work > data.MaxWork) throw new TemplateException("it takes too long to render");
    }

    private int IndexOf(string name) => _variables.FindLastIndex(variable => variable.Name == name) is >= 0 and var at
        ? at
        : throw new TemplateException("there is no such variable here; declare it with :=", "$" + name);
}
