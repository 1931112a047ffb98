using Cluster.Api.V1;
using Cluster.Client.Ssh;
using Cluster.Setup.Maintenance;

namespace Cluster.Cli.Maintenance;

/// <summary>The output of <c>upgrade --format</c> and <c>node reboot --format</c>. The nodes are in the order of the plan.</summary>
internal static class MaintenanceJson
{
    public static JsonObject OfReboot(IEnumerable<RebootStep> steps) =>
        new() { ["Nodes"] = new JsonArray([.. steps.Select(static step => Of(step.Node, step.Host))]) };

    /// <param name="backup">The path of the backup, or empty if none was taken.</param>
    public static JsonObject OfUpgrade(string version, IEnumerable<UpgradeStep> steps, string backup) =>
        new()
        {
            ["Version"] = version,
            ["Nodes"] = new JsonArray([.. steps.Select(Of)]),
            ["Backup"] = backup,
        };

    private static JsonObject Of(UpgradeStep step)
    {
        JsonObject json = Of(step.Node, step.Host);
        json["FromVersion"] = step.Node.Description.EngineVersion;
        json["Package"] = step.Package.Location;
        return json;
    }

    private static JsonObject Of(Node node, SshHost host) =>
        new()
        {
            ["ID"] = node.Id,
            ["Name"] = node.Spec.Name,
            ["Address"] = host.Address?.ToString() ?? "",
        };
}
