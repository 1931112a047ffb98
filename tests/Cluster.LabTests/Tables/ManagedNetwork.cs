using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Tables;

/// <summary>A node as the managers know it.</summary>
/// <param name="Keys">For encrypted networks, the newest last.</param>
/// <param name="IsBeforeLevelFour">Whether it runs 0.1 or 0.2.</param>
internal sealed record ManagedNode(string Host, string Id, string Address, IReadOnlyList<string> Keys, bool IsBeforeLevelFour);

/// <summary>Who is on a network, with the address there; a service may have none.</summary>
internal sealed record ManagedEndpoint(string Id, string NodeId, string Address, string Ipv6Address);

/// <param name="Ports">That every node answers on, such as tcp_8080.</param>
internal sealed record ManagedService(string Name, ManagedEndpoint Own, IReadOnlyList<string> Ports, IReadOnlyList<ManagedEndpoint> Tasks);

/// <summary>A network as the managers know it, by what the command line says.</summary>
internal sealed partial record ManagedNetwork(
    string Name, string Id, string Vni, bool IsIngress, bool IsEncrypted, IReadOnlyList<ManagedService> Services)
{
    private const string VniOption = "com.docker.network.driver.overlay.vxlanid_list";

    public IEnumerable<ManagedEndpoint> Tasks => Services.SelectMany(service => service.Tasks);

    public static async Task<IReadOnlyList<ManagedNetwork>> ListAsync(Lab lab, CancellationToken ct)
    {
        IReadOnlyList<string> names = (await lab.ClusterAsync(["network", "ls", "--format", "{{.Name}}"], ct)).OrThrow().Lines;
        return names.Count == 0 ? [] : [.. (await InspectAsync(lab, ["network", "inspect", "--verbose", .. names], ct)).Select(network =>
            new ManagedNetwork(
                Text(network["Name"]), Text(network["Id"]), Text(network["Options"]![VniOption]), (bool)network["Ingress"]!,
                network["Options"]!["encrypted"] is not null,
                [.. network["Services"]!.AsObject().Select(service => Read(service.Key, service.Value!))]))];
    }

    public static async Task<IReadOnlyList<ManagedNode>> ListNodesAsync(Lab lab, CancellationToken ct) =>
        [.. (await InspectAsync(lab, ["node", "inspect", .. lab.Hosts], ct)).Select(node => new ManagedNode(
            Text(node["Spec"]!["Name"]), Text(node["ID"]),
            Text(node["Status"]!["DataPathAddr"]).Replace("fd00:99::", "10.99.0.", StringComparison.Ordinal),
            [.. (node["Description"]!["EncryptionKeys"]?.AsArray() ?? []).Select(Text)],
            Text(node["Description"]!["Engine"]!["EngineVersion"]) is ['0', '.', '1' or '2', '.', ..]))];

    private static async Task<IEnumerable<JsonNode>> InspectAsync(Lab lab, IEnumerable<string> command, CancellationToken ct) =>
        JsonNode.Parse((await lab.ClusterAsync(command, ct)).OrThrow().Output)!.AsArray()!;

    private static ManagedService Read(string name, JsonNode service) => new(
        name,
        new ManagedEndpoint("", "", Text(service["VIP"]), Text(service["VIPv6"])),
        [.. service["Ports"]!.AsArray().Select(port => Port().Replace(Text(port), "$2_$1"))],
        [.. service["Tasks"]!.AsArray().Select(task => new ManagedEndpoint(
            Text(task!["Name"]).Split('.')[^1], Text(task["NodeID"]), Text(task["EndpointIP"]), Text(task["EndpointIPv6"])))]);

    private static string Text(JsonNode? node) => (string?)node ?? "";

    [GeneratedRegex(@"^\*:(\d+)->\d+/(\w+).*")]
    private static partial Regex Port();
}
