using Cluster.Manager.Audit;
using Cluster.Manager.Authorization;
using Cluster.Rpc.Server;

namespace Cluster.Manager.Identities;

/// <summary>Runs a manager's background work for identities and the audit trail.</summary>
internal sealed class IdentityLoops(
    Authorizer authorizer,
    IdentityWatcher watcher,
    RevocationLease lease,
    UnrecordedIdentities unrecorded,
    IdentityWriter identityWriter,
    AuditTrail audit,
    AuditWriter auditWriter
)
{
    /// <summary>Ends as soon as one loop does: a manager that no longer enforces revocations must not go on.</summary>
    public async Task RunAsync(RpcServer server, CancellationToken ct)
    {
        using CancellationTokenSource together = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task[] loops =
        [
            watcher.RunAsync(server, authorizer, together.Token),
            lease.RunAsync(server.Reauthorize, together.Token),
            unrecorded.RunAsync(identityWriter, together.Token),
            audit.RunAsync(auditWriter.StoreAsync, together.Token),
        ];
        Task first = await Task.WhenAny(loops);
        await together.CancelAsync();
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }
}
