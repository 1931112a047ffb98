using System.Text.Json.Nodes;
using Cluster.Containers.Spec;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;
using static Cluster.Containers.Devices.DeviceFile;

namespace Cluster.Containers.Devices;

/// <summary>
/// Implements the Container Device Interface (CDI): files on the node describe what a container needs for a vendor's
/// device, such as <c>nvidia.com/gpu=0</c>.
/// </summary>
/// <param name="directories">Later directories take precedence.</param>
internal sealed class DeviceInterface(string[] directories)
{
    private const string AllAccess = "rwm", Edits = "containerEdits";

    public static DeviceInterface OfNode { get; } = new(["/etc/cdi", "/var/run/cdi"]);

    /// <summary>Returns the devices that can be counted, by kind. It leaves out kinds that the managers would refuse.</summary>
    public ValueList<GenericResource> List() =>
    [
        .. Files().GroupBy(static file => file.Kind).OrderBy(static kind => kind.Key, StringComparer.Ordinal)
            .Select(static kind => new GenericResource(kind.Key, 0, SingleDevicesOf(kind.SelectMany(static file => file.Devices))))
            .Where(static kind => !kind.Names.IsEmpty && GenericResourceValidator.ValidateDevices([kind]) is null)
            .DistinctBy(static kind => kind.Kind, StringComparer.OrdinalIgnoreCase).Take(GenericResourceValidator.MaxKinds),
    ];

    public DeviceEdits Add(DeviceEdits edits, IEnumerable<string> names)
    {
        DeviceFile[]? files = null;
        HashSet<string> applied = [];
        foreach (string name in names.Distinct())
        {
            (DeviceFile file, JsonNode device) = Find(files ??= [.. Files()], name);
            if (applied.Add(file.Path)) edits = Apply(edits, file.Root);
            edits = Apply(edits, device);
        }

        return edits;
    }

    /// <summary>Vendors name each device by its index and by its id, and all of them as "all". The shortest name counts.</summary>
    private static ValueList<string> SingleDevicesOf(IEnumerable<JsonNode> devices) =>
    [
        .. devices.Select(static device => (Name: TextOf(device, "name"), Identity: IdentityOf(device)))
            .Where(static device => device.Name != "all").DistinctBy(static device => device.Name)
            .OrderBy(static device => device.Name.Length).ThenBy(static device => device.Name, StringComparer.Ordinal)
            .DistinctBy(static device => device.Identity).Select(static device => device.Name),
    ];

    /// <summary>Two names are the same device if they give the same device nodes.</summary>
    private static string IdentityOf(JsonNode device)
    {
        string[] paths = [.. ItemsOf(FieldOf(device, Edits), "deviceNodes").Select(HostPathOf).Order(StringComparer.Ordinal)];
        return paths.Length > 0 ? string.Join(' ', paths) : TextOf(device, "name");
    }

    private static string HostPathOf(JsonNode node) => TextOf(node, "hostPath") is { Length: > 0 } host ? host : TextOf(node, "path");

    private (DeviceFile File, JsonNode Device) Find(DeviceFile[] files, string name)
    {
        string kind = name[..name.IndexOf('=', StringComparison.Ordinal)];
        List<string> known = [];
        foreach (DeviceFile file in files.Where(file => file.Kind == kind))
        {
            foreach (JsonNode device in file.Devices)
            {
                known.Add($"{kind}={TextOf(device, "name")}");
                if (known[^1] == name) return (file, device);
            }
        }

        string others = known.Count > 0 ? $"; there are {string.Join(", ", known)}" : "";
        if (Array.Find(files, static file => file.Error is not null) is { } unread) others += $"; {unread.Path} cannot be read: {unread.Error}";
        throw new RuntimeException(
            $"no file in {string.Join(" or ", directories)} of this node describes the device {name}{others}", IsTemporary: false);
    }

    private IEnumerable<DeviceFile> Files() => Enumerable.Reverse(directories).Where(Directory.Exists)
        .SelectMany(static directory => Directory.EnumerateFiles(directory).Order(StringComparer.Ordinal))
        .Where(static path => Path.GetExtension(path) is ".json" or ".yaml" or ".yml").Select(Read);

    private static DeviceEdits Apply(DeviceEdits edits, JsonNode? owner)
    {
        JsonNode? changes = FieldOf(owner, Edits);
        foreach (JsonNode node in ItemsOf(changes, "deviceNodes"))
        {
            string access = TextOf(node, "permissions") is { Length: > 0 } given ? given : AllAccess;
            edits = DeviceFinder.Add(edits, new DeviceMapping(HostPathOf(node), TextOf(node, "path"), access));
        }

        return edits with
        {
            Env = [.. edits.Env, .. TextsOf(changes, "env")],
            Mounts =
            [
                .. edits.Mounts,
                .. ItemsOf(changes, "mounts").Select(static mount => new OciMount(
                    TextOf(mount, "containerPath"), TextOf(mount, "type") is { Length: > 0 } type ? type : "bind", TextOf(mount, "hostPath"),
                    TextsOf(mount, "options"))),
            ],
            Hooks = ItemsOf(changes, "hooks").Aggregate(edits.Hooks, static (hooks, hook) => (hooks ?? new OciHooks()).With(
                TextOf(hook, "hookName"), new OciHook(TextOf(hook, "path"), TextsOf(hook, "args"), TextsOf(hook, "env")))),
        };
    }
}
