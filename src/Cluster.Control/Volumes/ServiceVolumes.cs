using System.Globalization;
using System.Text.Json.Nodes;
using Cluster.Model.Templates;
using Cluster.Model.Validation;

namespace Cluster.Control.Volumes;

/// <summary>
/// The named volumes of a service that are local to a node. If slots have their own volumes
/// (<c>data-{{.Task.Slot}}</c>), only those attract a task, because a volume common to all slots would attract all
/// tasks to one node.
/// </summary>
internal sealed class ServiceVolumes
{
    private readonly string[] _names;

    /// <summary>The external volumes, which no task creates.</summary>
    private readonly string[] _external;

    /// <param name="service">Supplies the service name for volume name templates.</param>
    /// <param name="template">The template with the mounts.</param>
    /// <param name="slot">The slot being placed, or 0 for any.</param>
    public ServiceVolumes(ServiceRecord service, TaskTemplate template, int slot)
    {
        Mounts = template.Container.Mounts;
        Mount[] mounts = [.. Mounts.Where(MountData.IsNamedVolume)];
        Shared =
            [.. mounts.Where(static mount => mount.Data == DataUse.Shared).Select(mount => NameOf(mount, service, slot)).OfType<string>()];
        Mount[] own = [.. mounts.Where(mount => NameOf(mount, service, 0) is null && NameOf(mount, service, 1) is not null)];
        IsOfEachSlot = slot == 0 && own.Length > 0;
        Slot = own.Length > 0 ? slot : 0;
        _names = [.. (slot > 0 && own.Length > 0 ? own : mounts).Select(mount => NameOf(mount, service, slot)).OfType<string>()];
        All = [.. mounts.Select(mount => NameOf(mount, service, slot)).OfType<string>().Distinct(StringComparer.Ordinal)];
        _external = [.. Mounts.Where(static mount => mount.IsExternal).Select(mount => NameOf(mount, service, slot)).OfType<string>()];
    }

    /// <summary>Whether each slot has different volumes.</summary>
    public bool IsOfEachSlot { get; }

    /// <summary>The slot whose volumes these are, or 0 if all slots have the same volumes.</summary>
    public int Slot { get; }

    /// <summary>All volumes of one slot, both its own and the common ones.</summary>
    public IReadOnlyList<string> All { get; }

    /// <summary>The volumes among <see cref="All"/> on whose node all replicas run.</summary>
    public IReadOnlyList<string> Shared { get; }

    /// <summary>The template's mounts of all kinds.</summary>
    public ValueList<Mount> Mounts { get; }

    public bool IsEmpty => _names.Length == 0;

    public bool AreOn(NodeRecord node) => FindOn(node).Length > 0;

    public int CountOn(NodeRecord node) => _names.Count(name => node.Description.Inventory.Has(name));

    /// <summary>
    /// Returns the first external volume that the node lacks, or null if there is none. A node whose volume list is
    /// truncated is assumed to have it.
    /// </summary>
    public string? FindMissing(NodeRecord node)
    {
        foreach (string name in _external)
            if (node.Description.Lacks(name)) return name;
        return null;
    }

    public string DescribeExternal() => string.Join(" and ", _external);

    /// <summary>Returns the first volume that the node has, or an empty string if there is none.</summary>
    public string FindOn(NodeRecord node)
    {
        foreach (string name in _names)
            if (node.Description.Inventory.Has(name)) return name;
        return "";
    }

    /// <summary>Returns null if the name depends on more than service and slot, such as the node.</summary>
    public static string? NameOf(Mount mount, ServiceRecord service, int slot)
    {
        if (!mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal)) return mount.Source;
        if (GoTemplate.Parse(mount.Source) is not { IsOk: true, Value: var template }) return null;
        JsonObject data = new() { ["Service"] = new JsonObject { ["ID"] = service.Id.ToString(), ["Name"] = service.Spec.Name } };
        if (slot > 0) data["Task"] = new JsonObject { [nameof(Slot)] = slot.ToString(CultureInfo.InvariantCulture) };
        return template.Render(data) is { IsOk: true, Value: var name } ? name : null;
    }
}
