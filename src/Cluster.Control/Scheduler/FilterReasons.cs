using System.Globalization;
using Cluster.Control.Allocator;
using Cluster.Model.Parsing;
using Cluster.Model.Placement;

namespace Cluster.Control.Scheduler;

/// <summary>Builds the messages that explain filter results.</summary>
internal static class FilterReasons
{
    public static readonly FilterReason Encryption = new(
        "encrypted networks", "its kernel has no WireGuard", "load the kernel's module wireguard there, or use a network without encryption");

    public static FilterReason OfTrafficEncryption(string obstacle) => new(
        "encrypted traffic", obstacle, "repair that on the node, or run 'cluster node update --encrypt-traffic=false'");

    public static FilterReason OfAvailability(NodeRecord node) => node switch
    {
        { Status.State: not NodeState.Ready } => new(
            "ready nodes", $"it is {node.Status.State.ToString().ToLowerInvariant()}",
            $"make sure that {node.Spec.Name} and its clusterd are running and can reach a manager"),
        { IsObstructed: true, Spec.Availability: NodeAvailability.Active } => new(
            "nodes that can start tasks", node.Description.TaskObstacle, $"cluster doctor {node.Spec.Name}"),
        _ => new(
            "active nodes", $"its availability is {node.Spec.Availability.ToString().ToLowerInvariant()}",
            $"cluster node update --availability active {node.Spec.Name}"),
    };

    public static IEnumerable<FilterReason> OfResources(NodeInfo load, Resources wanted, ClaimedRoom claimed)
    {
        Resources has = load.Node!.Description.Resources, free = has - load.Reserved - claimed.Resources;
        if (wanted.NanoCpus > 0 && free.NanoCpus < wanted.NanoCpus)
            yield return Lacking("CPUs", wanted.NanoCpus, free.NanoCpus, has.NanoCpus, CpuCount.Format, "--reserve-cpu");
        if (wanted.MemoryBytes > 0 && free.MemoryBytes < wanted.MemoryBytes)
            yield return Lacking("memory", wanted.MemoryBytes, free.MemoryBytes, has.MemoryBytes, ByteSize.Format, "--reserve-memory");
    }

    public static IEnumerable<FilterReason> OfGeneric(NodeInfo load, ValueList<GenericResource> wanted, ClaimedRoom claimed)
    {
        foreach (GenericResource one in wanted)
        {
            long free = load.FreeOf(one.Kind) - claimed.CountOf(one.Kind), has = load.Node!.Description.FindGeneric(one.Kind)?.Count ?? 0;
            if (free >= one.Amount) continue;
            string remedy = one.IsDevice
                ? "describe its devices in /etc/cdi, and start clusterd there with --allow devices"
                : $"start clusterd there with --generic-resource {one.Kind}=NUMBER, if it has any";
            yield return has == 0
                ? new(one.Kind, "its clusterd declares none", remedy)
                : Lacking(one.Kind, one.Amount, free, has, static count => count.ToString(CultureInfo.InvariantCulture), "--generic-resource");
        }
    }

    public static FilterReason OfConstraint(
        ConstraintExpression expression, NodeRecord node, string service, bool isDataElsewhere)
    {
        string? value = expression.ValueOn(node);
        string? useless = isDataElsewhere ? "a label does not help there: the data is on another node"
            : node.Status.State != NodeState.Ready ? "a label does not help while the node is down" : null;
        return new(
            $"constraint {expression.Text}",
            value switch { null => "the node does not match", "" => "it has no such label", _ => $"its {expression.Key} is {value}" },
            ConstraintAdvice.FindLabelCommand(expression, node) is { } addLabel
                ? useless ?? addLabel
                : $"cluster service update --constraint-rm '{expression.Text}' {service}");
    }

    public static FilterReason OfPlatform(ValueList<ImagePlatform> platforms, NodeRecord node, string service) => new(
        "the image's platform",
        $"the image is for {string.Join(", ", platforms)}, and the node is {new ImagePlatform(node.Description.Os, node.Description.Architecture)}",
        $"build the image for that platform too; if it runs there as it is, cluster service update --no-resolve-image --image IMAGE {service}");

    /// <param name="why">Additional detail about the service; may be empty.</param>
    public static FilterReason OfPrivilege(string grant, string why) => new(
        $"permission for {grant}", $"its clusterd does not allow that for containers{why}", $"start clusterd there with --allow {grant}");

    public static FilterReason OfController(string controller) => new(
        $"{controller} cgroup controller", $"its kernel cannot enforce the {controller} limit",
        $"{Model.Doctor.CgroupControllers.FixFor(controller)}; or remove the limit");

    public static FilterReason OfVolume(string volume, NodeRecord node)
    {
        string like = NearestName.Of(volume, node.Description.Inventory.Names) is { } nearest ? $", but {nearest}" : "";
        return new(
            $"external volume {volume}", $"it has no volume of this name{like}",
            $"cluster volume move {volume} {node.Spec.Name}; or create it there, with separate data");
    }

    public static FilterReason OfUnusableData(string volume) => new(
        $"current data in volume {volume}", "its volume is missing, stale or not yet confirmed",
        "restore or adopt the data, or release it: the service that had it there names the commands");

    /// <param name="node">The name of the node that has the data.</param>
    /// <param name="hasReplica">Whether it can fail over. Releasing the volume would then discard the replica's data.</param>
    public static FilterReason OfData(string volume, string node, string service, bool isMissing, bool hasReplica) => new(
        $"data of {MountData.Describe(volume)}", isMissing ? $"the data is expected on {node}" : $"the data is on {node}",
        $"let the service run on {node}, which must be up, active and suitable; "
            + (hasReplica
                ? $"or let the volume fail over to its replica, which cluster volume inspect {volume} shows"
                : $"or cluster service update --release-volumes {service}, to start with "
                    + $"the {(HostPaths.IsPath(volume) ? "directory" : "volume")} of that name that another node has, or an empty one"));

    /// <summary>For a node that the constraints exclude too, so that giving up the data would not bring a task there.</summary>
    public static FilterReason OfDataWithUnmetConstraints(string volume, string node, string service, bool isMissing) =>
        OfData(volume, node, service, isMissing, hasReplica: false) with { Remedy = $"let the service run on {node}, or correct its constraints" };

    public static FilterReason OfNeighbour(ConstraintExpression expression, string service) => new(
        $"constraint {expression.Text}",
        expression.IsPositive ? $"no task of {expression.Value} runs there" : $"a task of {expression.Value} runs there",
        $"cluster service update --constraint-rm '{expression.Text}' {service}");

    public static FilterReason OfPort(StoreView view, NodeRecord node, PortSpec port)
    {
        string protocol = port.Protocol.ToString().ToLowerInvariant();
        if (port.PublishedPort == 0)
            return new(
                $"a free {protocol} port", $"{HostPortClaims.FirstDynamic} to {HostPortClaims.LastDynamic} are all in use",
                "publish a port of your choice");
        string name = string.Create(CultureInfo.InvariantCulture, $"{port.PublishedPort}/{protocol}");
        TaskRecord? holder = view.GetPortClaim(new(node.Id, port.Protocol, port.PublishedPort)) is { } claim ? view.GetTask(claim.TaskId) : null;
        string detail = holder is not null
            ? $"a task of {view.GetService(holder.ServiceId)?.Spec.Name} uses it"
            : view.GetPublishedPort(new(port.Protocol, port.PublishedPort)) is { } published
                ? $"{view.GetService(published.ServiceId)?.Spec.Name} publishes it on every node"
                : "a program on the node uses it";
        return new($"host port {name}", detail, "publish another one, or with mode=ingress");
    }

    public static FilterReason OfAddress(NodeRecord node, PortSpec port) => new(
        $"address {port.AddressText}", $"it has {Model.Addresses.NodeInterface.Describe(node.Description.Interfaces)}",
        "give the node that address, publish the port on another one, or exclude the node with a constraint");

    public static FilterReason OfClaimedPort(PortSpec port) => new(
        string.Create(CultureInfo.InvariantCulture, $"host port {port.PublishedPort}/{port.Protocol.ToString().ToLowerInvariant()}"),
        "it is kept for the replacement of a task that had it", "publish another one, or with mode=ingress");

    public static readonly FilterReason Version = new(
        "version of clusterd", "it is too old for a setting of the service, or for its kind of task", "upgrade clusterd there");

    public static readonly FilterReason OneForEach = new("one task for each node", "it already has its task", "no action needed");

    public static FilterReason OfReplicas(int most) => new(
        "tasks per node", string.Create(CultureInfo.InvariantCulture, $"it has {most}, which is the maximum"),
        "raise --replicas-max-per-node, or add nodes");

    private static FilterReason Lacking(string what, long wanted, long free, long has, Func<long, string> format, string flag) => new(
        what, $"each task needs {format(wanted)}, but only {format(Math.Max(0, free))} of {format(has)} are free",
        wanted > has
            ? $"reserve at most {format(has)} for this service ({flag}), or add a larger node"
            : $"reserve less for this service or for others on that node ({flag})");
}

/// <summary>Explains to the user why a node can take no more tasks of a service.</summary>
/// <param name="Filter">The filter's name, which is the same for all nodes that it rejects.</param>
/// <param name="Detail">The situation on this node.</param>
/// <param name="Remedy">A way to fix it.</param>
public sealed record FilterReason(string Filter, string Detail, string Remedy);

/// <summary>Describes how well a node fits a service.</summary>
/// <param name="Active">The number of the service's tasks on the node that should run.</param>
/// <param name="Reasons">Empty if the node can take one more task.</param>
public sealed record NodeFit(NodeRecord Node, int Active, IReadOnlyList<FilterReason> Reasons, string Volume);
