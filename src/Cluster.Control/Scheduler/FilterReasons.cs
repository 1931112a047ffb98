using System.Globalization;
using Cluster.Control.Allocation;
using Cluster.Model.Parsing;
using Cluster.Model.Placement;

namespace Cluster.Control.Scheduling;

/// <summary>Words for what the filters find.</summary>
internal static class Obstacles
{
    public static readonly Obstacle Encryption = new(
        "encrypted networks", "its kernel has no WireGuard", "load the kernel's module wireguard there, or use a network without encryption");

    public static Obstacle OfAvailability(NodeRecord node) => node switch
    {
        { Status.State: not NodeState.Ready } => new(
            "ready nodes", $"it is {node.Status.State.ToString().ToLowerInvariant()}",
            $"see that {node.Spec.Name} and its clusterd run and reach a manager"),
        _ => new(
            "active nodes", $"its availability is {node.Spec.Availability.ToString().ToLowerInvariant()}",
            $"cluster node update --availability active {node.Spec.Name}"),
    };

    public static IEnumerable<Obstacle> OfResources(NodeLoad load, Resources wanted)
    {
        Resources has = load.Node!.Description.Resources, free = has - load.Reserved;
        const string Remedy = "reserve less, here or for what runs there already";
        if (wanted.NanoCpus > 0 && free.NanoCpus < wanted.NanoCpus)
            yield return new("CPUs", Lack(wanted.NanoCpus, free.NanoCpus, has.NanoCpus, CpuCount.Format), $"{Remedy} (--reserve-cpu)");
        if (wanted.MemoryBytes > 0 && free.MemoryBytes < wanted.MemoryBytes)
            yield return new("memory", Lack(wanted.MemoryBytes, free.MemoryBytes, has.MemoryBytes, ByteSize.Format), $"{Remedy} (--reserve-memory)");
    }

    public static IEnumerable<Obstacle> OfGeneric(NodeLoad load, ValueList<GenericResource> wanted)
    {
        foreach (GenericResource one in wanted)
        {
            long free = load.FreeOf(one.Kind), has = load.Node!.Description.Generic.FirstOrDefault(own => own.Kind == one.Kind)?.Count ?? 0;
            if (free >= one.Amount) continue;
            yield return has == 0
                ? new(one.Kind, "its clusterd declares none", $"start clusterd there with --generic-resource {one.Kind}=NUMBER, if it has any")
                : new(
                    one.Kind, Lack(one.Amount, free, has, static count => count.ToString(CultureInfo.InvariantCulture)),
                    "reserve less, here or for what runs there already (--generic-resource)");
        }
    }

    public static Obstacle OfConstraint(ConstraintExpression expression, NodeRecord node, string service)
    {
        string? value = expression.ValueOn(node);
        string label = expression.Key.StartsWith(ConstraintExpression.NodeLabelPrefix, StringComparison.Ordinal)
            ? expression.Key[ConstraintExpression.NodeLabelPrefix.Length..]
            : "";
        return new(
            $"constraint {expression.Text}",
            value switch { null => "it does not hold", "" => "it has no such label", _ => $"there it is {value}" },
            label.Length > 0 && expression is { Operator: "==", Value: { } wanted }
                ? $"cluster node update --label-add {label}={wanted} {node.Spec.Name}"
                : $"cluster service update --constraint-rm '{expression.Text}' {service}");
    }

    public static Obstacle OfPlatform(ValueList<ImagePlatform> platforms, NodeRecord node, string service) => new(
        "the image's platform",
        $"the image is for {string.Join(", ", platforms)}, and the node is {new ImagePlatform(node.Description.Os, node.Description.Architecture)}",
        $"build the image for that too; if it runs there as it is, cluster service update --no-resolve-image --image IMAGE {service}");

    /// <param name="why">What else there is to say of the service; may be empty.</param>
    public static Obstacle OfGrant(string grant, string why) => new(
        $"leave for {grant}", $"its clusterd allows no container that{why}", $"start clusterd there with --allow {grant}");

    public static Obstacle OfVolume(string volume, NodeRecord node)
    {
        string like = NearestName.Of(volume, node.Description.Volumes) is { } nearest ? $", but {nearest}" : "";
        return new($"external volume {volume}", $"it has none of this name{like}", $"cluster volume create {volume}, on {node.Spec.Name}");
    }

    public static Obstacle OfNeighbour(ConstraintExpression expression, string service) => new(
        $"constraint {expression.Text}",
        expression.IsPositive ? $"no task of {expression.Value} runs there" : $"a task of {expression.Value} runs there",
        $"cluster service update --constraint-rm '{expression.Text}' {service}");

    public static Obstacle OfPort(StoreView view, NodeRecord node, PortSpec port)
    {
        string protocol = port.Protocol.ToString().ToLowerInvariant();
        if (port.PublishedPort == 0)
            return new(
                $"a free {protocol} port", $"{HostPortClaims.FirstDynamic} to {HostPortClaims.LastDynamic} are all in use",
                "publish a port of your choice");
        string name = string.Create(CultureInfo.InvariantCulture, $"{port.PublishedPort}/{protocol}");
        TaskRecord? holder = view.GetPortClaim(new(node.Id, port.Protocol, port.PublishedPort)) is { } claim ? view.GetTask(claim.TaskId) : null;
        string detail = holder is not null
            ? $"task {holder.Id} of {view.GetService(holder.ServiceId)?.Spec.Name} has it"
            : view.GetPublishedPort(new(port.Protocol, port.PublishedPort)) is { } published
                ? $"{view.GetService(published.ServiceId)?.Spec.Name} has it on every node"
                : "a program of the node has it";
        return new($"host port {name}", detail, "publish another one, or with mode=ingress");
    }

    public static readonly Obstacle OneForEach = new("one task for each node", "it has its task", "none is missing there");

    public static Obstacle OfReplicas(int most) => new(
        "tasks per node", string.Create(CultureInfo.InvariantCulture, $"it has {most}, which is the most"),
        "raise --replicas-max-per-node, or add nodes");

    private static string Lack(long wanted, long free, long has, Func<long, string> format) =>
        $"each task needs {format(wanted)}, free are {format(Math.Max(0, free))} of {format(has)}";
}
