using Cluster.Model.Objects;
using Cluster.Model.States;
using ServiceCounts = Cluster.Api.V1.ServiceCounts;

namespace Cluster.Cli.Services;

/// <summary>The table of <c>service ls</c> and <c>stack services</c>.</summary>
internal static class ServiceTable
{
    private static readonly ListFormat Format = new(
        [
            new("ID", "ID"), new("Name", "NAME"), new("Mode", "MODE"), new("Replicas", "REPLICAS"), new("Image", "IMAGE"), new("Ports", "PORTS"),
            new("LastRun", "LAST RUN"),
        ],
        "{{.ID}}\t{{.Name}}\t{{.Mode}}\t{{.Replicas}}\t{{.Image}}\t{{.Ports}}");

    public static ListFilter Filter(IEnumerable<string> filters) =>
        ListFilter.Parse(filters, "id", "label", "mode", "name").Only("mode", "replicated", "global", "replicated-job", "global-job");

    /// <summary>Prints the services that match the filter, sorted by name.</summary>
    public static async Task WriteAsync(
        TextWriter output, IEnumerable<(ServiceSummary Service, ServiceCounts Counts)> services, ListFilter filter, string? format, bool isQuiet) =>
        await Format.WriteAsync(
            output,
            format,
            isQuiet,
            services.Where(row => IsWanted(row.Service, filter))
                .OrderBy(row => row.Service.Name, StringComparer.Ordinal)
                .Select(row => Row(row.Service, row.Counts, withNote: format is null or "" or "table")));

    private static bool IsWanted(ServiceSummary service, ListFilter filter) =>
        filter.Allows("id", prefix => service.Id.ToString().StartsWith(prefix, StringComparison.Ordinal))
        && filter.Allows("name", prefix => service.Name.StartsWith(prefix, StringComparison.Ordinal))
        && filter.Allows("mode", mode => string.Equals(PolicyNames.Of(service.Mode), mode, StringComparison.Ordinal))
        && filter.AllowsLabels("label", service.Labels);

    private static string Completed(ServiceSummary service, ServiceCounts counts) => service.Mode switch
    {
        ServiceMode.ReplicatedJob => $" ({counts.Completed}/{service.Replicas} completed)",
        // A node that has gone down since it completed its task is no longer desired.
        ServiceMode.GlobalJob => $" ({counts.Completed}/{Math.Max(counts.Completed, counts.Desired)} completed)",
        _ => service.Scaling is { } policy ? $" ({Model.Scaling.ScalingSyntax.FormatRange(policy)})" : "",
    };

    /// <summary>The counts are the same for a scheduled job that always fails and for one that has yet to run.</summary>
    private static string NoteOf(ServiceSummary service) => service.LastRun switch
    {
        JobOutcomes.NotDue or JobOutcomes.Blocking => $" ({service.LastRun})",
        JobOutcomes.Failed or JobOutcomes.Missed => $" (last run {service.LastRun})",
        _ => "",
    };

    /// <param name="withNote">Only for the default table, because scripts parse the field Replicas.</param>
    private static JsonObject Row(ServiceSummary service, ServiceCounts counts, bool withNote)
    {
        string perNode = service.MaxReplicasPerNode > 0 ? $" (max {service.MaxReplicasPerNode} per node)" : "";
        string note = withNote ? NoteOf(service) : "";
        if (withNote && service.UpdateNote.Length > 0) note += $" ({service.UpdateNote})";
        string image = withNote && service.RunningImage.Length > 0 ? service.RunningImage : service.Image;
        return new JsonObject
        {
            ["ID"] = HumanText.ShortId(service.Id.ToString()),
            ["Name"] = service.Name,
            ["Mode"] = PolicyNames.Of(service.Mode).Replace('-', ' '),
            ["Replicas"] = $"{counts.Running}/{counts.Desired}{Completed(service, counts)}{perNode}{note}",
            ["Image"] = HumanText.ImageName(image),
            ["Ports"] = string.Join(", ", service.Ports.Select(PortSyntax.Format)),
            ["LastRun"] = service.LastRun,
        };
    }
}
