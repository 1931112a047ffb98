using Cluster.Api.V1;
using Cluster.Model.Objects;
using Cluster.Model.States;
using ServiceMode = Cluster.Model.States.ServiceMode;

namespace Cluster.Cli.Services;

/// <summary>The table of <c>service ls</c> and <c>stack services</c>.</summary>
internal static class ServiceTable
{
    private static readonly ListFormat Format = new(
        [new("ID", "ID"), new("Name", "NAME"), new("Mode", "MODE"), new("Replicas", "REPLICAS"), new("Image", "IMAGE"), new("Ports", "PORTS")],
        "{{.ID}}\t{{.Name}}\t{{.Mode}}\t{{.Replicas}}\t{{.Image}}\t{{.Ports}}");

    public static ListFilter Filter(IEnumerable<string> filters) =>
        ListFilter.Parse(filters, "id", "label", "mode", "name").Only("mode", "replicated", "global", "replicated-job", "global-job");

    /// <summary>Prints the services that match the filter, sorted by name.</summary>
    public static async Task WriteAsync(
        TextWriter output, IEnumerable<(Service Service, ServiceCounts Counts)> services, ListFilter filter, string? format, bool isQuiet) =>
        await Format.WriteAsync(
            output,
            format,
            isQuiet,
            services.Select(row => (Service: row.Service.ToModel(), row.Counts))
                .Where(row => IsWanted(row.Service, filter))
                .OrderBy(row => row.Service.Spec.Name, StringComparer.Ordinal)
                .Select(row => Row(row.Service, row.Counts)));

    private static bool IsWanted(ServiceRecord service, ListFilter filter) =>
        filter.Allows("id", prefix => service.Id.ToString().StartsWith(prefix, StringComparison.Ordinal))
        && filter.Allows("name", prefix => service.Spec.Name.StartsWith(prefix, StringComparison.Ordinal))
        && filter.Allows("mode", mode => string.Equals(PolicyNames.Of(service.Spec.Mode), mode, StringComparison.Ordinal))
        && filter.AllowsLabels("label", service.Spec.Labels);

    private static string Completed(ServiceRecord service, ServiceCounts counts) => service.Spec.Mode switch
    {
        ServiceMode.ReplicatedJob => $" ({counts.Completed}/{service.Spec.Replicas} completed)",
        ServiceMode.GlobalJob => $" ({counts.Completed}/{counts.Desired} completed)",
        _ => service.Spec.Scaling is { } policy ? $" ({Model.Scaling.ScalingSyntax.FormatRange(policy)})" : "",
    };

    private static JsonObject Row(ServiceRecord service, ServiceCounts counts)
    {
        int perNode = service.Spec.Placement.MaxReplicasPerNode;
        return new JsonObject
        {
            ["ID"] = HumanText.ShortId(service.Id.ToString()),
            ["Name"] = service.Spec.Name,
            ["Mode"] = PolicyNames.Of(service.Spec.Mode).Replace('-', ' '),
            ["Replicas"] = $"{counts.Running}/{counts.Desired}{Completed(service, counts)}{(perNode > 0 ? $" (max {perNode} per node)" : "")}",
            ["Image"] = HumanText.ImageName(service.Spec.Container.Image),
            ["Ports"] = string.Join(", ", ServiceJson.PortsOf(service).Select(PortSyntax.Format)),
        };
    }
}
