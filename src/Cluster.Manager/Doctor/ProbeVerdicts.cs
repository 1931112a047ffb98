using Cluster.Model.Doctor;
using Cluster.Model.Objects;

namespace Cluster.Manager.Doctor;

/// <summary>
/// Turns probed paths into findings. A failed path has two ends, and is reported only at the one that is more likely
/// at fault, so that one broken host does not make all others look broken. Pure.
/// </summary>
/// <param name="paths">All paths, after the probes.</param>
/// <param name="subjects">The nodes that get a report.</param>
internal sealed class ProbeVerdicts(IReadOnlyList<ProbePath> paths, IReadOnlySet<NodeId> subjects)
{
    private const int MaxNames = 6;

    public ILookup<NodeId, Finding> Judge()
    {
        IEnumerable<(NodeId Node, Finding Finding)> all = [.. JudgePorts(), .. JudgeMtu(), .. ListUnjudged()];
        return all.ToLookup(static one => one.Node, static one => one.Finding);
    }

    private IEnumerable<(NodeId, Finding)> JudgePorts()
    {
        IEnumerable<Fault> faults = paths
            .GroupBy(static path => (path.IsTcp, path.Port))
            .SelectMany(ofPort => Blame([.. ofPort.Where(static path => path.IsJudged)], static path => !path.IsOpen));
        foreach (
            IGrouping<(NodeId Node, bool IsOutgoing), Fault> group in faults.GroupBy(static one =>
                (one.Node.Id, one.IsOutgoing)
            )
        )
        {
            string ports = string.Join(
                ", ",
                group.Select(static one => PortOf(one.Path)).Distinct().Order(StringComparer.Ordinal)
            );
            string others = Names(group.Select(static one => one.Other));
            Finding finding = group.Key.IsOutgoing
                ? Finding.Failure(
                    Checks.Port,
                    $"this node cannot reach {others} on {ports}",
                    $"allow {ports} out of this node and into those nodes, also in firewalls on the path, such as a security group"
                )
                : Finding.Failure(
                    Checks.Port,
                    $"{others} cannot reach this node on {ports}",
                    $"run 'sudo cluster firewall allow' on this node, and allow {ports} in firewalls on the path, such as a security group"
                );
            if (group.Any(static one => one.Path.IsTcp))
            {
                const string moved = "; if a manager's address has changed, restart its clusterd with --advertise-addr";
                finding = finding with { Fix = finding.Fix + moved };
            }

            yield return (group.Key.Node, finding);
        }
    }

    private IEnumerable<(NodeId, Finding)> JudgeMtu()
    {
        ProbePath[] measured =
        [
            .. paths.Where(static path => path is { MeasuresMtu: true, IsJudged: true, IsOpen: true }),
        ];
        foreach (
            IGrouping<NodeId, Fault> faults in Blame(measured, static path => path.IsNarrow)
                .GroupBy(static one => one.Node.Id)
        )
        {
            int pathMtu = faults.Min(static one => one.Path.PathMtu);
            int senderMtu = faults.Max(static one => one.Path.SenderMtu);
            bool isLost = faults.Any(static one => !one.Path.PassesFragments);
            string others = Names(faults.Select(static one => one.Other));
            string effect = isLost ? "are lost" : "are fragmented, which is slow";
            yield return (
                faults.Key,
                new Finding(
                    Checks.Mtu,
                    IsFailure: isLost,
                    $"the path between this node and {others} has an MTU of {pathMtu}, so overlay packets of {senderMtu} bytes {effect}",
                    $"raise the MTU of the path, or set the MTU of the nodes' network devices to {pathMtu} and restart clusterd"
                )
            );
        }
    }

    private IEnumerable<(NodeId, Finding)> ListUnjudged()
    {
        IEnumerable<Fault> ends = paths
            .Where(static path => !path.IsJudged)
            .SelectMany(static path => (Fault[])[new(path, IsOutgoing: true), new(path, IsOutgoing: false)]);
        foreach (IGrouping<NodeId, Fault> group in ends.GroupBy(static one => one.Node.Id))
        {
            yield return (
                group.Key,
                Finding.Warning(
                    Checks.Port,
                    $"ports and MTU were not probed between this node and {Names(group.Select(static one => one.Other))}",
                    "one of them did not respond, or runs an older version: 'cluster doctor --all' says which"
                )
            );
        }
    }

    /// <summary>
    /// The receiver is at fault, as firewalls mostly filter what comes in, unless it hears other nodes and the sender
    /// reaches nobody.
    /// </summary>
    private IEnumerable<Fault> Blame(ProbePath[] comparable, Func<ProbePath, bool> hasFailed)
    {
        HashSet<NodeId> reaching = [.. comparable.Where(path => !hasFailed(path)).Select(static path => path.From.Id)];
        HashSet<NodeId> reached = [.. comparable.Where(path => !hasFailed(path)).Select(static path => path.To.Id)];
        foreach (ProbePath path in comparable.Where(hasFailed))
        {
            Fault fault = new(path, IsOutgoing: !reaching.Contains(path.From.Id) && reached.Contains(path.To.Id));

            // A node that gets no report leaves the finding to the other end.
            yield return subjects.Contains(fault.Node.Id) ? fault : fault with { IsOutgoing = !fault.IsOutgoing };
        }
    }

    private static string PortOf(ProbePath path) => $"{path.Port}/{(path.IsTcp ? "tcp" : "udp")}";

    private static string Names(IEnumerable<NodeRecord> nodes)
    {
        string[] names = [.. nodes.Select(static node => node.Name).Distinct().Order(StringComparer.Ordinal)];
        string more = names.Length > MaxNames ? $" and {names.Length - MaxNames} more" : "";
        return string.Join(", ", names.Take(MaxNames)) + more;
    }

    /// <summary>A path, seen from one of its ends.</summary>
    private sealed record Fault(ProbePath Path, bool IsOutgoing)
    {
        public NodeRecord Node => IsOutgoing ? Path.From : Path.To;

        public NodeRecord Other => IsOutgoing ? Path.To : Path.From;
    }
}
