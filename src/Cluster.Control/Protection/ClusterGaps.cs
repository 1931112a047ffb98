using Cluster.Control.Scheduler;
using Cluster.Model.Alerts;
using Cluster.Model.Audit;
using Cluster.Model.Encryption;
using Cluster.Model.Git;

namespace Cluster.Control.Protection;

/// <summary>Finds the gaps in the cluster's settings, its managers and its alerts, and what a restore has left paused.</summary>
internal static class ClusterGaps
{
    public const string ProductionCommand = "cluster node update --production";

    private const int MinManagers = 3;

    public static IEnumerable<Gap> Find(StoreView view, ClusterRecord cluster)
    {
        if (!cluster.Spec.Production)
        {
            yield return Gap.OfCluster(GapKind.ProductionOff, ProductionCommand);
        }

        int missing = MinManagers - view.Managers.Count();
        if (missing > 0)
        {
            yield return Gap.OfCluster(GapKind.FewManagers, AddManagersCommand(view, missing));
        }

        // The command also waits for a change that is under way, and names the nodes that hold it up.
        if (!cluster.Spec.EncryptsTraffic || cluster.Encryption < EncryptionStage.Sending)
        {
            yield return Gap.OfCluster(GapKind.ClearTraffic, "cluster node update --encrypt-traffic");
        }

        if (!view.Receivers.Any(HearsOfCluster))
        {
            yield return Gap.OfCluster(GapKind.NoReceiver, "cluster alert add --webhook URL NAME");
        }

        foreach (Gap gap in FindPausedReceivers(view).Concat(FindPausedStacks(view)))
        {
            yield return gap;
        }
    }

    private static string AddManagersCommand(StoreView view, int missing)
    {
        string[] workers =
        [
            .. view
                .Nodes.Where(static node => node is { Manager: null, Status.State: NodeState.Ready })
                .OrderBy(static node => node.Name, StringComparer.Ordinal)
                .Take(missing)
                .Where(node => !IsNeededAsWorker(view, node))
                .Select(static node => node.Name),
        ];
        if (workers.Length == missing)
        {
            return AuditText.OfCommand(["cluster", "node", "promote", .. workers]);
        }

        IEnumerable<string> hosts = Enumerable.Range(1, missing).Select(static number => $"ssh://HOST{number}");
        return $"cluster node add --role manager {string.Join(' ', hosts)}";
    }

    /// <summary>A service with the constraint <c>node.role==worker</c> could no longer run on the node.</summary>
    private static bool IsNeededAsWorker(StoreView view, NodeRecord node)
    {
        NodeRecord promoted = node with { Certificate = node.Certificate with { Role = NodeRole.Manager } };
        return view
            .Services.Select(static service => PlacementConstraints.Of(service.Spec.Placement))
            .Any(constraints => constraints.Matches(node) && !constraints.Matches(promoted));
    }

    /// <summary>A receiver for some stacks hears nothing of nodes, managers and backups.</summary>
    private static bool HearsOfCluster(ReceiverRecord receiver) =>
        receiver is { Teams.IsEmpty: true, Spec: { Type: not ReceiverType.Heartbeat, Stacks.IsEmpty: true } };

    private static IEnumerable<Gap> FindPausedReceivers(StoreView view) =>
        view
            .Receivers.Where(static receiver => receiver.IsPaused)
            .Select(static receiver => receiver.Name)
            .Order(StringComparer.Ordinal)
            .Select(static name => new Gap(GapKind.ReceiverPaused, $"receiver {name}", $"cluster alert resume {name}"));

    private static IEnumerable<Gap> FindPausedStacks(StoreView view) =>
        view
            .Stacks.Where(static stack => stack is { Removing: false, Git.PausedBecause: GitSync.AfterRestore })
            .Select(static stack => stack.Name)
            .Order(StringComparer.Ordinal)
            .Select(static name => new Gap(GapKind.GitPaused, $"stack {name}", $"cluster stack git resume {name}")
            {
                Stack = name,
            });
}
