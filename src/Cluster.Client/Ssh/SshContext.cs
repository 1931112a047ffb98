using System.Text;
using System.Text.Json;
using Cluster.Api.V1;

namespace Cluster.Client.Ssh;

/// <summary>A node of an SSH context. Its id and role are hints: every use asks the daemon again.</summary>
internal sealed record SshNode(SshAddress Address, string NodeId, bool IsManager)
{
    public static SshNode Of(SshAddress address, GetNodeStatusResponse status) =>
        new(address, status.NodeId, status.Role == NodeRole.Manager);
}

/// <summary>A context that reaches its cluster through SSH. Its file holds no secret.</summary>
/// <param name="ClusterId">Empty if any cluster will do.</param>
/// <param name="Nodes">The nodes, in the order in which they are tried.</param>
internal sealed record SshContext(string ClusterId, IReadOnlyList<SshNode> Nodes)
{
    private const int FormatVersion = 1;

    public IEnumerable<SshAddress> Managers =>
        Nodes.Where(static node => node.IsManager).Select(static node => node.Address);

    /// <summary>Returns a context for addresses that are given instead of a stored one.</summary>
    public static SshContext Of(string clusterId, IEnumerable<SshAddress> managers) =>
        new(clusterId, [.. managers.Select(static address => new SshNode(address, "", IsManager: true))]);

    public static SshContext Read(string path)
    {
        try
        {
            JsonNode file = JsonNode.Parse(InputFile.ReadText(path)) ?? throw new JsonException("it is empty");
            if (Field<int>(file, "Version") != FormatVersion)
            {
                throw new CliException($"{path} was written by a newer version of 'cluster'");
            }

            JsonArray nodes = file["Hosts"]?.AsArray() ?? [];
            return new SshContext(Field<string>(file, "Cluster"), [.. nodes.Select(ReadNode)]);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw new CliException($"{path} is damaged ({e.Message}): remove the context, and create it again");
        }
    }

    /// <summary>Adds a node, or replaces the entries with its address or id.</summary>
    public SshContext With(SshNode added)
    {
        IEnumerable<SshNode> others = Nodes.Where(node => node.Address != added.Address && node.NodeId != added.NodeId);
        return this with { Nodes = [.. others.Append(added).OrderBy(static node => !node.IsManager)] };
    }

    /// <summary>Moves the node that has last served as a manager to the front.</summary>
    public SshContext StartingWith(string? manager)
    {
        IEnumerable<SshNode> first = Nodes
            .Where(node => node.Address.ToString() == manager)
            .Select(static node => node with { IsManager = true });
        return this with { Nodes = [.. first, .. Nodes.Where(node => node.Address.ToString() != manager)] };
    }

    public Task WriteAsync(string path)
    {
        JsonObject file = new()
        {
            ["Version"] = FormatVersion,
            ["Cluster"] = ClusterId,
            ["Hosts"] = new JsonArray([.. Nodes.Select(ToJson)]),
        };
        byte[] bytes = Encoding.UTF8.GetBytes($"{file}\n");
        return WholeFile.WriteAsync(path, replaces: true, mode: null, stream => stream.WriteAsync(bytes).AsTask());
    }

    private static JsonObject ToJson(SshNode node) =>
        new()
        {
            ["Address"] = node.Address.ToString(),
            ["ID"] = node.NodeId,
            ["Manager"] = node.IsManager,
        };

    private static SshNode ReadNode(JsonNode? node) =>
        new(SshAddress.Parse(Field<string>(node, "Address")), Field<string>(node, "ID"), Field<bool>(node, "Manager"));

    private static T Field<T>(JsonNode? parent, string name) =>
        (parent?[name] ?? throw new JsonException($"{name} is missing")).GetValue<T>();
}
