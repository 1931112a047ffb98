using System.Globalization;
using System.Text.Json.Nodes;
using Cluster.Model.Templates;
using Cluster.Model.Validation;

namespace Cluster.Control.Scheduling;

/// <summary>
/// The volumes that a service's tasks find by name on their node, and not as well from any other. Where slots have their own
/// (<c>data-{{.Task.Slot}}</c>), these alone draw a task: what all share would draw all to one node.
/// </summary>
internal sealed class ServiceVolumes
{
    private readonly string[] _names;

    /// <summary>Those that no task makes.</summary>
    private readonly string[] _external;

    /// <param name="service">Fills in its name.</param>
    /// <param name="template">Mounts them.</param>
    /// <param name="slot">The only one that counts; 0: any.</param>
    public ServiceVolumes(ServiceRecord service, TaskTemplate template, int slot)
    {
        Slot = slot;
        Mount[] mounts =
            [.. template.Container.Mounts.Where(static mount => mount is { Type: MountType.Volume, Source.Length: > 0, Storage: null })];
        Mount[] own = [.. mounts.Where(mount => NameOf(mount, service, 0) is null && NameOf(mount, service, 1) is not null)];
        IsOfEachSlot = slot == 0 && own.Length > 0;
        _names = [.. (slot > 0 && own.Length > 0 ? own : mounts).Select(mount => NameOf(mount, service, slot)).OfType<string>()];
        _external = [.. mounts.Where(static mount => mount.IsExternal).Select(mount => NameOf(mount, service, slot)).OfType<string>()];
    }

    /// <summary>Other slots' tasks look for others.</summary>
    public bool IsOfEachSlot { get; }

    public int Slot { get; }

    public bool IsEmpty => _names.Length == 0;

    public bool AreOn(NodeRecord node) => FindOn(node).Length > 0;

    public int CountOn(NodeRecord node) => _names.Count(name => node.Description.Volumes.Contains(name));

    /// <summary>The first that must be there and is not; null: none. A node with more than it tells may have it.</summary>
    public string? FindMissing(NodeRecord node)
    {
        ValueList<string> told = node.Description.Volumes;
        return told.Count < NodeDescription.MaxVolumes ? Array.Find(_external, name => !told.Contains(name)) : null;
    }

    public string DescribeExternal() => string.Join(" and ", _external);

    /// <summary>The first that is there; empty: none.</summary>
    public string FindOn(NodeRecord node)
    {
        foreach (string name in _names)
            if (node.Description.Volumes.Contains(name)) return name;
        return "";
    }

    /// <summary>Null: it depends on more than service and slot, such as the node.</summary>
    private static string? NameOf(Mount mount, ServiceRecord service, int slot)
    {
        if (!mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal)) return mount.Source;
        if (GoTemplate.Parse(mount.Source) is not { IsOk: true, Value: var template }) return null;
        JsonObject data = new() { ["Service"] = new JsonObject { ["ID"] = service.Id.ToString(), ["Name"] = service.Spec.Name } };
        if (slot > 0) data["Task"] = new JsonObject { [nameof(Slot)] = slot.ToString(CultureInfo.InvariantCulture) };
        return template.Render(data) is { IsOk: true, Value: var name } ? name : null;
    }
}
