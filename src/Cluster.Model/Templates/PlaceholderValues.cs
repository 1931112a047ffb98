using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Nodes;
using Cluster.Model.Validation;

namespace Cluster.Model.Templates;

/// <summary>
/// The values of placeholders such as <c>{{.Task.Slot}}</c> for one task. Its agent fills them into the container's
/// settings, and managers fill them into the host name that other nodes resolve.
/// </summary>
/// <param name="Slot">0 for a task of a global service: the id of its node stands for the slot.</param>
public sealed record PlaceholderValues(
    TaskId TaskId, int Slot, ServiceId ServiceId, string ServiceName, Labels ServiceLabels,
    NodeId NodeId, string NodeName, string Os, string Architecture)
{
    /// <summary>Managers fill in host names on their event loop, which no template may keep busy.</summary>
    private const int MaxHostnameWork = 16 * 1024;

    public string TaskName => $"{ServiceName}.{SlotName}.{TaskId}";

    private string SlotName => Slot > 0 ? Slot.ToString(CultureInfo.InvariantCulture) : NodeId.ToString();

    [SuppressMessage("Maintainability", "CA1507", Justification = "Templates use these names: they must survive a rename.")]
    public TemplateData ToData()
    {
        JsonObject labels = [];
        foreach ((string key, string value) in ServiceLabels.Items) labels[key] = value;
        return new TemplateData(new JsonObject
        {
            ["Service"] = new JsonObject { ["ID"] = ServiceId.ToString(), ["Name"] = ServiceName, ["Labels"] = labels },
            ["Node"] = new JsonObject
            {
                ["ID"] = NodeId.ToString(),
                ["Hostname"] = NodeName,
                ["Platform"] = new JsonObject { ["OS"] = Os, ["Architecture"] = Architecture },
            },
            ["Task"] = new JsonObject { ["ID"] = TaskId.ToString(), ["Name"] = TaskName, ["Slot"] = SlotName },
        }) { Map = labels };
    }

    /// <summary>Fills in a host name. The result is empty when the template fails or gives no host name.</summary>
    public string ExpandHostname(string template) => Expand(template) is { } name && TextRules.IsHostname(name) ? name : "";

    /// <summary>Returns null when the template fails.</summary>
    public string? Expand(string template)
    {
        if (!template.Contains(TextRules.Placeholder, StringComparison.Ordinal)) return template;
        Result<GoTemplate> parsed = GoTemplate.Parse(template);
        Result<string> text = parsed.Error ?? parsed.Value.Render(ToData() with { MaxWork = MaxHostnameWork });
        return text.IsOk ? text.Value : null;
    }
}
