using Cluster.Model.Addresses;

namespace Cluster.Network.Netlink;

/// <summary>Accesses the nftables rules and conntrack flows of one network namespace.</summary>
internal sealed class NetfilterSocket() : NetlinkSocket(NetlinkProtocol.Netfilter)
{
    /// <summary>Each request scans the kernel's whole flow table, so flows to more tasks than this are listed together.</summary>
    private const int MaxFilteredLists = 8;

    /// <summary>The ruleset's version, which changes whenever any program changes the rules.</summary>
    public uint Version => List("read the ruleset generation", RulesMessages.AskVersion(NextSequence()), RulesMessages.Version,
        RulesMessages.ParseVersion).Single();

    /// <summary>The table's name for each set and map of all families, including the anonymous ones in rules.</summary>
    public IReadOnlyList<string> TablesOfSets =>
        List("list the sets of rules", RulesMessages.ListSets(NextSequence()), RulesMessages.Set, RulesMessages.ParseTableOfSet);

    private bool HasFlows =>
        List("count flows", FlowMessages.Count(NextSequence()), FlowMessages.Counted, FlowMessages.ParseCount).Any(static count => count > 0);

    /// <summary>Changes a table's maps in one transaction.</summary>
    /// <param name="table">The table's name. One such table exists for each IP version of the elements.</param>
    /// <param name="version">The expected ruleset version. The call fails if the rules have changed since.</param>
    /// <param name="removed">The elements to remove, which must exist.</param>
    /// <param name="added">The elements to add, whose keys must be free after the removals.</param>
    public void ChangeMaps(string table, uint version, IEnumerable<MapElement> removed, IEnumerable<MapElement> added) =>
        Change("change maps of rules", MapMessages.Change(NextSequence(), table, version, removed, added));

    /// <summary>
    /// Deletes stuck flows after a rule change, including flows that began while the rules led nowhere.
    /// </summary>
    /// <param name="ports">The ports that the rules cover.</param>
    /// <param name="servers">All current destinations of the rules.</param>
    /// <param name="own">The node's addresses. Flows to these ports on other hosts are left alone.</param>
    public void ForgetStuck(IReadOnlySet<(PortProtocol? Protocol, int Port)> ports, IReadOnlySet<IPAddress> servers, IReadOnlySet<IPAddress> own) =>
        ForgetStuck(ports.Any(static port => port.Protocol == PortProtocol.Udp), flow => ports.Contains((flow.Protocol, flow.Port))
            && (flow.IsTranslated ? !servers.Contains(flow.AnswersFrom) : !flow.IsAnswered && own.Contains(flow.Destination)));

    /// <summary>Deletes stuck flows, so that their next packets start new ones.</summary>
    /// <param name="hasDatagrams">If false, only unanswered flows are listed. They are few, whereas open and recently
    /// closed ones may be many.</param>
    /// <param name="isGone">Whether a flow's destination no longer accepts traffic.</param>
    public void ForgetStuck(bool hasDatagrams, Predicate<Flow> isGone)
    {
        // The kernel has one flow table for all namespaces, and scans all of it for each request.
        if (!HasFlows) return;
        byte[] request = hasDatagrams ? FlowMessages.List(NextSequence()) : FlowMessages.ListUnanswered(NextSequence());
        foreach (Flow flow in ListFlows(request).Where(flow => flow.IsStuck && isGone(flow)))
        {
            if (flow.Protocol == PortProtocol.Udp || TryCancelHandshake(flow))
                Change("delete a flow", FlowMessages.Delete(NextSequence(), flow.Key), NetlinkException.NoSuchFile);
        }
    }

    /// <summary>
    /// Deletes the translated flows to tasks that no longer exist. If the node has not seen such a connection end, the
    /// kernel would send the client's next connection from the same port to the same address, for up to two hours.
    /// </summary>
    /// <param name="tasks">The IPv4 addresses of the tasks.</param>
    /// <param name="ipv6">The subnet of their IPv6 addresses.</param>
    public void ForgetRemovedTasks(IReadOnlyCollection<IPAddress> tasks, Subnet ipv6)
    {
        foreach (Flow flow in ListAnsweredBy(tasks, ipv6).Where(static flow => flow is { IsTranslated: true, HasEnded: false }))
            DeleteUnlessReplaced(flow);
    }

    public IReadOnlyList<Flow> ListFlows() => HasFlows ? ListFlows(FlowMessages.List(NextSequence())) : [];

    /// <param name="tasks">The IPv4 addresses of the tasks.</param>
    /// <param name="ipv6">The subnet of their IPv6 addresses.</param>
    public List<Flow> ListAnsweredBy(IReadOnlyCollection<IPAddress> tasks, Subnet ipv6)
    {
        if (tasks.Count == 0 || !HasFlows) return [];
        HashSet<IPAddress> servers = [.. tasks, .. tasks.Select(task => ipv6.AddressOf(task))];

        // Some kernels invert the filter for IPv6 addresses.
        IReadOnlyList<Flow> listed = tasks.Count > MaxFilteredLists ? ListFlows() : [
            .. tasks.SelectMany(task => ListFlows(FlowMessages.ListAnsweredBy(NextSequence(), task))),
            .. ListFlows(FlowMessages.ListIpv6(NextSequence()))];
        return [.. listed.Where(flow => servers.Contains(flow.AnswersFrom))];
    }

    /// <summary>Deletes a listed flow. A busy client may have reused its port since, for a connection to another task.</summary>
    public void DeleteUnlessReplaced(Flow flow) =>
        Change("delete a flow", FlowMessages.DeleteByReply(NextSequence(), flow.Key), NetlinkException.NoSuchFile);

    /// <summary>
    /// Keeps a late answer from making a TCP connection of a flow that is about to be deleted, until the client repeats
    /// its SYN. Returns false if the flow has been answered, or is gone.
    /// </summary>
    public bool TryCancelHandshake(Flow flow)
    {
        try
        {
            Change("cancel a handshake", FlowMessages.CancelHandshake(NextSequence(), flow.Key));
            return true;
        }
        catch (NetlinkException e) when (e.Error is NetlinkException.Busy or NetlinkException.NoSuchFile)
        {
            return false;
        }
    }

    private IReadOnlyList<Flow> ListFlows(byte[] request) => List("list flows", request, FlowMessages.Listed, FlowMessages.Parse);
}
