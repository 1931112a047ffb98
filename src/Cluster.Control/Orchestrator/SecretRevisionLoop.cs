namespace Cluster.Control.Orchestrator;

/// <summary>
/// Removes older revisions of secrets and configs once nothing uses them and no service could roll back to them.
/// </summary>
internal sealed class SecretRevisionLoop : IControlLoop
{
    /// <summary>
    /// Replaced revisions are few and exist only while needed, so the loop scans the records for them instead of
    /// queueing keys.
    /// </summary>
    public void OnEvent(Change change, WorkQueue queue) => queue.Other |= change switch
    {
        { After: SecretRecord file } => file.IsReplaced,
        { Before: TaskRecord before } => !before.IsOver && (change.After as TaskRecord)?.IsOver != false,
        { Before: ServiceRecord or TaskTemplate or Revision } => true,
        _ => false,
    };

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (!queue.Other) return ReconcileResult.Done;
        foreach (SecretRecord file in transaction.ReplacedSecrets)
        {
            if (!context.MayStart(1)) return ReconcileResult.Done with { MoreWork = true };
            context.Examined(1);
            if (!transaction.IsSecretUsed(file.Id) && !transaction.IsSecretOfBefore(file.Id)) context.Delete(file);
        }

        queue.Other = false;
        return ReconcileResult.Done;
    }
}
