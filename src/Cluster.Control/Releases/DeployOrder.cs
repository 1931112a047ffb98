using Cluster.Control.Api;
using Cluster.Control.Git;
using Cluster.Control.Production;
using Cluster.Control.Routes;
using Cluster.Control.StackOperations;
using Cluster.Control.StackSnapshots;
using Cluster.Model.StackSnapshots;
using Cluster.Traefik;

namespace Cluster.Control.Releases;

/// <summary>A client's request to deploy a stack. The command line, the dashboard, Git and dry runs all take this path.</summary>
public sealed record DeployOrder(StackSpec Spec, RequestId Request)
{
    public bool Prunes { get; init; }

    /// <summary>Whether the services have run elsewhere as they are. See <see cref="DataDeclarations"/>.</summary>
    public bool IsImport { get; init; }

    public string Commit { get; init; } = "";

    /// <summary>The attempt of the leader's own sync. Any other deployment has 0, and pauses syncing.</summary>
    public ulong GitAttempt { get; init; }

    /// <summary>The snapshot that was taken for the deployment, or null.</summary>
    public StackSnapshot? Snapshot { get; init; }

    /// <summary>Writes nothing if it fails.</summary>
    public Result<StackDeployment> Apply(WorkingTransaction transaction, IIdSource ids)
    {
        Savepoint before = transaction.Mark();
        StackLocks.FreeForDeployment(transaction, Spec.Name, Request);
        Result<StackDeployment> deployed = OpenRoutes.Keep(transaction, () =>
            Snapshot is null
                ? Deploy(transaction, ids)
                : SnapshotHistory.Record(transaction, Spec.Name, Snapshot, () => Deploy(transaction, ids))
        );
        if (!deployed.IsOk)
        {
            transaction.RollbackTo(before);
        }

        return ReleaseRequests.Remember(transaction, Request, deployed);
    }

    private Result<StackDeployment> Deploy(WorkingTransaction transaction, IIdSource ids)
    {
        if (Spec.Services.FirstOrDefault(TraefikService.WasPrivate) is { } inner)
        {
            return ClusterError.FailedPrecondition(
                $"service {inner.Name} was not stopped, because its ports are private and routes from labels are public: "
                    + "keep Traefik, or give its sites x-cluster-routes with address= and remove it"
            );
        }

        if (!IsImport && DataDeclarations.Check(transaction, Spec) is { } undeclared)
        {
            return undeclared;
        }

        // The nodes need Traefik's ports once they read its labels.
        bool readsLabels = RouteCommands.SettingsOf(transaction).ReadsTraefikLabels;
        string[] replaced =
        [
            .. Spec
                .Services.Where(service => readsLabels && TraefikService.IsReplaceable(service))
                .Select(static service => service.Name),
        ];
        StackSpec spec = replaced.Length == 0 ? Spec : TraefikService.WithStopped(Spec, [.. replaced]);
        Result<StackDeployment> deployed =
            GitAttempt != 0
                ? GitSyncCommands.Deploy(transaction, spec, GitAttempt, ids)
                : GitSourceCommands.PauseAfter(
                    transaction,
                    StackCommands.Deploy(transaction, spec, Prunes, ids, Commit),
                    "after a manual deployment"
                );
        IEnumerable<string> notes = replaced.Select(static name =>
            $"service {name} gets no tasks, because the cluster reads Traefik's labels itself"
        );
        return deployed.IsOk ? deployed.Value with { Notes = [.. deployed.Value.Notes, .. notes] } : deployed;
    }
}
