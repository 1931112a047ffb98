using System.Text.Json.Nodes;
using Cluster.Model.Templates;
using Cluster.Model.Validation;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Expands Go templates such as <c>{{.Task.Slot}}</c> in hostnames, environment values and mounts, with the same fields
/// as Swarm (swarmkit template/context.go). The output has the size limits of a spec, both per text and in total per
/// instance, because a short placeholder can expand to a long label.
/// </summary>
internal sealed class TaskTemplateExpander(AgentCoreOptions node, TaskAssignment task)
{
    private readonly PlaceholderValues _values = new(
        task.TaskId, task.Slot, task.ServiceId, task.ServiceName, task.ServiceLabels,
        node.NodeId, task.NodeName, node.Os, node.Architecture);

    private int _left = SpecLimits.MaxTotalText;
    private TemplateData? _data;

    public string TaskName => _values.TaskName;

    /// <param name="text">The text that contains the placeholders.</param>
    /// <param name="field">Names the text in an error.</param>
    public Result<string> Expand(string text, string field)
    {
        if (!text.Contains(TextRules.Placeholder, StringComparison.Ordinal)) return text;
        Result<GoTemplate> template = GoTemplate.Parse(text);
        Result<string> expanded = template.Error ?? template.Value.Render(Data() with { MaxLength = SpecLimits.MaxText });
        if (expanded.Error is { } error) return error with { Message = $"{field}: {error.Message}" };
        _left -= expanded.Value.Length;
        return _left >= 0 ? expanded : ClusterError.Invalid(
            $"{field} and the preceding fields: more than {SpecLimits.MaxTotalText} characters once the placeholders are filled in");
    }

    /// <summary>Expands a secret or config. Errors never show its content.</summary>
    /// <param name="text">The content.</param>
    /// <param name="file">Names the secret or config in an error.</param>
    /// <param name="limit">The maximum length of the output.</param>
    /// <param name="find">Resolves a function that only secrets and configs can use (one of
    /// <see cref="SecretSpec.TemplateFunctions"/>), given the function and the name.</param>
    public Result<string> ExpandSecret(string text, string file, int limit, Func<string, string, string?> find)
    {
        Result<GoTemplate> template = GoTemplate.Parse(text, SecretSpec.TemplateFunctions, isSecret: true);
        Result<string> expanded = template.Error ?? template.Value.Render(Data() with
        {
            MaxLength = limit,
            Functions = SecretSpec.TemplateFunctions.ToDictionary(
                static function => function,
                function => (Func<JsonNode?[], JsonNode?>)(names => names is [JsonValue name] ? find(function, name.ToString()) : null),
                StringComparer.Ordinal),
        });
        return expanded.Error is { } error ? error with { Message = $"{file}, {error.Message}" } : expanded;
    }

    private TemplateData Data() => _data ??= ValuesOf(task.Template.Container.OneOff).ToData();

    /// <summary>A one-off task sees the values of the service that it was derived from.</summary>
    private PlaceholderValues ValuesOf(OneOffOrigin? origin) => origin is null
        ? _values
        : _values with { ServiceId = origin.ServiceId, ServiceName = origin.Service, ServiceLabels = origin.Labels, Slot = origin.Slot };
}
