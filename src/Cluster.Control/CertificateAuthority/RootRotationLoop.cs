using System.Collections.Immutable;

namespace Cluster.Control.CertificateAuthority;

/// <summary>
/// Finishes a root rotation once every awaited node has a certificate from the new root. It is level-triggered on the
/// records, so a new leader continues the rotation, and a node that dies meanwhile does not block it.
/// </summary>
internal sealed class RootRotationLoop : IControlLoop
{
    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.Table is Table.Nodes or Table.Cluster) queue.Other = true;
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (!queue.Other) return ReconcileResult.Done;
        if (transaction.Cluster is { Rotation: { } rotation } cluster && IsComplete(transaction, rotation))
        {
            if (!context.MayStart(1)) return new ReconcileResult(true, null, []);
            context.Put(cluster, RootRotationCommands.Finish(cluster));
        }

        queue.Other = false;
        return ReconcileResult.Done;
    }

    private static bool IsComplete(WorkingTransaction transaction, RootRotation rotation)
    {
        ImmutableArray<byte> target = RootAuthority.DigestOf(rotation.Target.CertificateDer);
        return transaction.Nodes.All(node => !RootRotationCommands.IsAwaited(node) || RootRotationCommands.HasCertificateOf(node, target));
    }
}
