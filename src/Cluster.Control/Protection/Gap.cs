using Cluster.Control.Teams;
using Cluster.Model.Audit;

namespace Cluster.Control.Protection;

/// <summary>Something that is unprotected. Unlike a problem it has done no harm yet, so it is neither stored nor sent as an alert.</summary>
/// <param name="Subject">Such as <c>cluster</c> or <c>service shop_web</c>.</param>
/// <param name="Fix">A command line for a shell. Words in capitals are placeholders.</param>
public sealed record Gap(GapKind Kind, string Subject, string Fix)
{
    /// <summary>The stack whose teams see it. Empty if it concerns the whole cluster, or a service outside stacks.</summary>
    public string Stack { get; init; } = "";

    internal static Gap OfCluster(GapKind kind, string fix) => new(kind, "cluster", fix);

    internal static Gap OfService(GapKind kind, StoreView view, ServiceRecord service, string fix) =>
        new(kind, $"service {service.Spec.Name}", fix) { Stack = TeamRights.StackOf(view, service.Spec) ?? "" };

    internal static string UpdateCommand(ServiceRecord service, string flag, string value) =>
        AuditText.OfCommand(["cluster", "service", "update", flag, value, service.Spec.Name]);
}
