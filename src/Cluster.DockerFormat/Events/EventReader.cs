using System.Globalization;
using Cluster.Api.Calls;
using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Model.Naming;
using Cluster.Model.Time;

namespace Cluster.DockerFormat.Events;

/// <summary>
/// Turns changes into events, with the object's name and the old and new values that users look for. It remembers the
/// names of the nodes and services that it has seen.
/// </summary>
public sealed class EventReader
{
    private readonly Dictionary<string, string> _hosts = [];
    private readonly Dictionary<string, string> _services = [];

    /// <param name="nodes">The nodes before the first event, which supply the names.</param>
    /// <param name="services">The services before the first event.</param>
    public EventReader(IEnumerable<Node> nodes, IEnumerable<Service> services)
    {
        foreach (Node node in nodes) _hosts[node.Id] = node.Spec.Name;
        foreach (Service service in services) _services[service.Id] = service.Spec.Name;
    }

    /// <summary>Creates a reader that knows the current names of nodes and services.</summary>
    public static async Task<EventReader> OfAsync(ClusterConnection daemon, CancellationToken ct) =>
        new(await daemon.ListNodesAsync(ct), (await daemon.ListServicesAsync(ct)).Select(static row => row.Service));

    public IEnumerable<ClusterEvent> Read(WatchBatch batch)
    {
        foreach ((string node, string name) in batch.FormerNodes) _hosts.TryAdd(node, name);
        foreach (WatchEvent change in batch.Events)
        {
            EventAttributes attributes = new();
            (string type, string id) = Describe(change, attributes);
            bool isNew = change is { PreviousCase: WatchEvent.PreviousOneofCase.None, Volume: null };
            string action = change.Deleted ? "remove" : isNew ? "create" : "update";
            string actor = NewStepOf(change.Service, change.PreviousService) is null
                ? batch.Actor : Model.Scaling.ScalingStep.Actor;
            yield return new ClusterEvent(new ClusterTime(batch.ClusterTimeTicks), batch.Version, type, action, id, attributes.Items)
            {
                By = actor,
                ByName = ActorText.Of(actor, Host),
                NamedBy = ActorText.WithName(actor, Host),
            };
        }
    }

    private (string Type, string Id) Describe(WatchEvent change, EventAttributes attributes)
    {
        switch (change.ObjectCase)
        {
            case WatchEvent.ObjectOneofCase.Node:
                Describe(change.Node, change.PreviousNode, attributes);
                return ("node", change.Node.Id);
            case WatchEvent.ObjectOneofCase.Service:
                Describe(change.Service, change.PreviousService, attributes);
                return ("service", change.Service.Id);
            case WatchEvent.ObjectOneofCase.Task:
                Describe(change.Task, change.PreviousTask, attributes);
                return ("task", change.Task.Id);
            case WatchEvent.ObjectOneofCase.Network:
                attributes.Add("name", change.Network.Spec.Name);
                attributes.Add("subnet", change.Network.Subnet);
                if (change.Network.Ipv6Subnet.Length > 0) attributes.Add("ipv6Subnet", change.Network.Ipv6Subnet);
                attributes.ChangedMap("label", change.PreviousNetwork?.Spec.Labels, change.Network.Spec.Labels);
                return ("network", change.Network.Id);
            case WatchEvent.ObjectOneofCase.File:
                attributes.Add("name", change.File.Name);
                if (change.PreviousFile is { } older) attributes.Changed("revision", Number(older.Earlier + 1), Number(change.File.Earlier + 1));
                attributes.ChangedMap("label", change.PreviousFile?.Labels, change.File.Labels);
                return (SecretReferenceSyntax.Name(change.File.Kind.ToModel("kind")), change.File.Id);
            case WatchEvent.ObjectOneofCase.Volume:
                attributes.Add("name", change.Volume.Name);
                attributes.Add("node", change.Volume.NodeName);
                attributes.Add("state", change.Volume.Event.Action);
                attributes.Add("message", change.Volume.Event.Message);
                return ("volume", change.Volume.Id);
            case WatchEvent.ObjectOneofCase.Stack:
                attributes.Add("name", change.Stack.Name);
                if (change.PreviousStack is { } former)
                    attributes.Changed("revision", Number(former.Revision?.Number), Number(change.Stack.Revision?.Number));
                if (change.Stack.Removing && change.PreviousStack is { Removing: false }) attributes.Add("removing", "true");
                GitAttributes.Add(attributes, change.Stack.Git?.ToModel(), change.PreviousStack?.Git?.ToModel());
                return ("stack", change.Stack.Id);
            default:
                Describe(change.Cluster, change.PreviousCluster, attributes);
                return ("cluster", change.Cluster?.Id ?? "");
        }
    }

    private void Describe(Node node, Node? before, EventAttributes attributes)
    {
        _hosts[node.Id] = node.Spec.Name;
        attributes.Add("name", Host(node.Id));
        if (before is not null && before.Spec.Name != node.Spec.Name) attributes.Add("name.old", before.Spec.Name);
        attributes.Changed("state", before?.Status?.State.ToString(), node.Status?.State.ToString());
        attributes.Changed("availability", before?.Spec.Availability.ToString(), node.Spec.Availability.ToString());
        attributes.Changed("role", before?.Spec.Role.ToString(), node.Spec.Role.ToString());
        attributes.Changed("address", before?.Status?.Address, node.Status?.Address);
        attributes.ChangedMap("label", before?.Spec.Labels, node.Spec.Labels);
        attributes.Changed("clockSkew", Period(before?.Status?.ClockSkewTicks), Period(node.Status?.ClockSkewTicks));
        if (before is not null) attributes.Changed("volumePool", PoolOf(before), PoolOf(node));
        if (before is not null) attributes.Changed("tasks", TasksOf(before), TasksOf(node));
        if (before is not null && !before.Certificate.CertificateDer.Equals(node.Certificate.CertificateDer))
            attributes.Add("certificate", "renewed");
    }

    private void Describe(Service service, Service? before, EventAttributes attributes)
    {
        _services[service.Id] = service.Spec.Name;
        attributes.Add("name", service.Spec.Name);
        attributes.Changed("replicas", Replicas(before), Replicas(service));
        if (NewStepOf(service, before) is { } step) attributes.Add("reason", step.Reason);
        attributes.Changed("image", before?.Spec.Container.Image, service.Spec.Container.Image);
        attributes.Changed("updatestate", StateOf(before?.Update), StateOf(service.Update));
        attributes.Changed("updateshare", Number(before?.Update?.Trial?.Share), Number(service.Update?.Trial?.Share));
        if (service.Update is { } update && update.State != before?.Update?.State
            && ((update.Trial ?? before?.Update?.Trial) is not null || service.Spec.Routes.Count > 0))
            attributes.Add("message", update.Message);
        JobRunAttributes.Add(attributes, service, before);
        attributes.ChangedMap("label", before?.Spec.Labels, service.Spec.Labels);
        if (service.Removing && before is { Removing: false }) attributes.Add("removing", "true");
    }

    private void Describe(Api.V1.Task task, Api.V1.Task? before, EventAttributes attributes)
    {
        if (TaskId.TryParse(task.Id, out TaskId id))
        {
            NodeId slotNode = NodeId.TryParse(task.SlotNodeId, out NodeId known) ? known : default;
            attributes.Add("name", TaskName.Of(_services.GetValueOrDefault(task.ServiceId, task.ServiceId), task.Slot, slotNode, id));
        }

        if (task.NodeId.Length > 0) attributes.Add("node", Host(task.NodeId));
        attributes.Changed("state", before?.Status?.State.ToString(), task.Status?.State.ToString());
        attributes.Changed("desired", before?.DesiredState.ToString(), task.DesiredState.ToString());
        if (task.Status is not { } status || status.State == before?.Status?.State) return;
        if (status.Error.Length > 0) attributes.Add("error", status.Error);
        if (status.HasExitCode) attributes.Add("exitCode", status.ExitCode.ToString(CultureInfo.InvariantCulture));
    }

    private static void Describe(ClusterInfo? cluster, ClusterInfo? before, EventAttributes attributes)
    {
        if (cluster is null) return;
        attributes.Changed("featureLevel", Number(before?.FeatureLevel), Number(cluster.FeatureLevel));
        attributes.Changed("taskHistoryLimit", Number(before?.Spec.TaskHistoryLimit), Number(cluster.Spec.TaskHistoryLimit));
        attributes.Changed("heartbeat", Period(before?.Spec.HeartbeatPeriodTicks), Period(cluster.Spec.HeartbeatPeriodTicks));
        attributes.Changed("certExpiry", Period(before?.Spec.CertificateExpiryTicks), Period(cluster.Spec.CertificateExpiryTicks));
        if (before is not null && !before.RootCertificateDer.Equals(cluster.RootCertificateDer)) attributes.Add("root", "replaced");
    }

    /// <summary>Returns the scaler's step if it has made this change.</summary>
    private static AutoscalingStep? NewStepOf(Service? service, Service? before) =>
        before is not null && service?.Scaling?.Steps.LastOrDefault() is { } step
            && !step.Equals(before.Scaling?.Steps.LastOrDefault())
            ? step
            : null;

    private static string? StateOf(UpdateStatus? update) => update is null ? null : PolicyNames.Of(update.State.ToModel("state"));

    private static string TasksOf(Node node) => node.Description is { TaskObstacle.Length: > 0 } ? "cannot start" : "ok";

    private static string PoolOf(Node node) => node.Description is { PoolNearlyFull: true } ? "nearly full" : "ok";

    private string Host(string node) => _hosts.GetValueOrDefault(node, "") is { Length: > 0 } host ? host : node;

    private static string? Replicas(Service? service) =>
        service?.Spec is { HasReplicas: true, Mode: not (Api.V1.ServiceMode.Global or Api.V1.ServiceMode.GlobalJob) } spec
            ? Number(spec.Replicas)
            : null;

    private static string? Number(int? number) => number?.ToString(CultureInfo.InvariantCulture);

    private static string? Period(long? ticks) => ticks is { } known ? GoDuration.Format(new TimeSpan(known)) : null;
}
