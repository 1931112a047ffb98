namespace Cluster.Control.Scheduler;

/// <summary>The part of a node's free room that one task cannot have, because other slots claim it.</summary>
internal sealed record ClaimedRoom
{
    public static readonly ClaimedRoom None = new();

    public Resources Resources { get; private init; }

    public ValueList<GenericResource> Generic { get; private init; } = [];

    public ValueList<HostPort> HostPorts { get; private init; } = [];

    /// <summary>The task's own claim on the node, or null.</summary>
    public SlotClaim? Own { get; private init; }

    /// <summary>A claim counts only if it fits beside the later ones: its place may have gone to others before a leader saw it.</summary>
    /// <param name="isOwn">Whether the task is a claim's heir.</param>
    public static ClaimedRoom Of(NodeInfo node, IEnumerable<SlotClaim> claims, Func<SlotClaim, bool> isOwn)
    {
        ClaimedRoom all = None;
        ClaimedRoom others = None;
        foreach (SlotClaim claim in claims.Where(claim => all.Admits(node, claim)))
        {
            all = all.With(claim);
            others = others.Own is null && isOwn(claim) ? others with { Own = claim } : others.With(claim);
        }

        return others;
    }

    public long CountOf(string kind) => Generic.Where(one => one.Kind == kind).Sum(static one => one.Count);

    public bool Has(PortProtocol protocol, int port) =>
        HostPorts.Any(one => one.Protocol == protocol && one.PublishedPort == port);

    private bool Admits(NodeInfo node, SlotClaim claim) =>
        node.Has(Resources + claim.Reservation)
        && claim.Previous.Generic.All(one => node.FreeOf(one.Kind) - CountOf(one.Kind) >= one.Count)
        && !claim.HostPorts.Any(port => Has(port.Protocol, port.PublishedPort));

    private ClaimedRoom With(SlotClaim claim) =>
        this with
        {
            Resources = Resources + claim.Reservation,
            Generic = [.. Generic, .. claim.Previous.Generic],
            HostPorts = [.. HostPorts, .. claim.HostPorts],
        };
}
