using System.Text.Json;
using Cluster.Containers.Spec;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Devices;

/// <summary>
/// Implements the Container Device Interface (CDI): files on the node describe what a container needs for a vendor's
/// device, such as <c>nvidia.com/gpu=0</c>. Only JSON files are read; vendors' tools can write JSON or YAML.
/// </summary>
internal static class DeviceInterface
{
    private const string AllAccess = "rwm";

    /// <summary>Later directories take precedence.</summary>
    private static readonly string[] Directories = ["/etc/cdi", "/var/run/cdi"];

    public static DeviceEdits Add(DeviceEdits edits, string name)
    {
        int equals = name.IndexOf('=', StringComparison.Ordinal);
        (string kind, string device) = (name[..equals], name[(equals + 1)..]);
        List<string> known = [];
        foreach (string file in Files("*.json"))
        {
            JsonDocument document = Read(file);
            using (document)
            {
                JsonElement root = document.RootElement;
                if (Text(root, "kind") != kind) continue;
                foreach (JsonElement item in Items(root, "devices"))
                {
                    if (Text(item, "name") != device)
                    {
                        known.Add($"{kind}={Text(item, "name")}");
                        continue;
                    }

                    return Apply(Apply(edits, root), item);
                }
            }
        }

        string others = known.Count > 0 ? $"; there are {string.Join(", ", known)}" : "";
        if (Files("*.yaml").FirstOrDefault() is { } unread)
            others += $"; {unread} is ignored: write it as JSON (nvidia-ctk cdi generate --format=json)";
        throw new RuntimeException(
            $"no file in {string.Join(" or ", Directories)} of this node describes the device {name}{others}", IsTemporary: false);
    }

    private static IEnumerable<string> Files(string pattern) => Directories.Reverse().Where(Directory.Exists)
        .SelectMany(directory => Directory.EnumerateFiles(directory, pattern).Order(StringComparer.Ordinal));

    private static JsonDocument Read(string file)
    {
        try
        {
            return JsonDocument.Parse(File.ReadAllBytes(file));
        }
        catch (JsonException e)
        {
            throw new RuntimeException($"{file} is not valid JSON: {e.Message}", IsTemporary: false, e);
        }
    }

    private static DeviceEdits Apply(DeviceEdits edits, JsonElement owner)
    {
        if (!owner.TryGetProperty("containerEdits", out JsonElement changes)) return edits;
        foreach (JsonElement node in Items(changes, "deviceNodes"))
        {
            string path = Text(node, "path"), host = Text(node, "hostPath");
            edits = DeviceFinder.Add(
                edits,
                new DeviceMapping(host.Length > 0 ? host : path, path, Text(node, "permissions") is { Length: > 0 } access ? access : AllAccess));
        }

        return edits with
        {
            Env = [.. edits.Env, .. Texts(changes, "env")],
            Mounts =
            [
                .. edits.Mounts,
                .. Items(changes, "mounts").Select(static mount => new OciMount(
                    Text(mount, "containerPath"), Text(mount, "type") is { Length: > 0 } type ? type : "bind", Text(mount, "hostPath"),
                    Texts(mount, "options"))),
            ],
            Hooks = Items(changes, "hooks").Aggregate(edits.Hooks, static (hooks, hook) => (hooks ?? new OciHooks()).With(
                Text(hook, "hookName"), new OciHook(Text(hook, "path"), Texts(hook, "args"), Texts(hook, "env")))),
        };
    }

    private static IEnumerable<JsonElement> Items(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out JsonElement list) && list.ValueKind == JsonValueKind.Array
            ? list.EnumerateArray()
            : Enumerable.Empty<JsonElement>();

    private static string[] Texts(JsonElement owner, string name) => [.. Items(owner, name).Select(static item => item.GetString() ?? "")];

    private static string Text(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString() ?? "" : "";
}
