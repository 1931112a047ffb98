using Cluster.Control.Api;
using Cluster.Control.Git;
using Cluster.Control.StackOperations;
using Cluster.Control.Volumes;
using Cluster.Model.StackSnapshots;

namespace Cluster.Control.StackSnapshots;

/// <summary>
/// The stored steps of <c>stack rollback --with-data</c>. Between them the leader (<see cref="DataRollbackSteps"/>) or a
/// client of version 0.2.0 has the volumes replaced. The specs change in the transaction that ends the
/// <see cref="StackHold"/>. A step that fails writes nothing.
/// </summary>
/// <param name="transaction">Receives one step.</param>
/// <param name="stack">The stack before that step.</param>
/// <param name="owner">See <see cref="DataRollback.Owner"/>.</param>
/// <param name="ids">Supplies ids for recreated objects.</param>
public sealed class DataRollbackCommands(WorkingTransaction transaction, StackRecord stack, string owner, IIdSource ids)
{
    public static readonly RequestKind<StackDeployment> Request = StackCommands.DeployRequest with
    {
        Operation = "stack.rollback-data",
    };

    private const string PauseReason = "after a rollback";

    /// <summary>
    /// Writes nothing. Returns the stack with the rollback that has begun or would begin, and its changes. The notes name
    /// the secrets that may not fit the restored data.
    /// </summary>
    /// <param name="revision">See <see cref="SnapshotHistory.Find"/>.</param>
    public Result<StackDeployment> Plan(int revision)
    {
        Result<DataRollback> chosen = Choose(revision);
        if (!chosen.IsOk)
        {
            return chosen.Error!;
        }

        StackSnapshot target = chosen.Value.Target;
        ClusterError? error = SnapshotChecks.CheckRestorable(transaction, stack.Name, target)
            ?? StackHold.CheckStoppable(transaction, stack.Name);
        if (error is not null)
        {
            return error;
        }

        Revision? former = transaction.GetRevision(new(stack.Id.Value, target.Revision));
        Savepoint before = transaction.Mark();
        Result<StackDeployment> trial = RestoreSpecs(target);
        string[] notes = trial.IsOk ? [.. SnapshotSecrets.DescribeUnrestored(transaction, former!, target)] : [];
        transaction.RollbackTo(before);
        return trial.IsOk
            ? trial.Value with
            {
                Stack = stack with { DataRollback = chosen.Value },
                Notes = notes,
            }
            : trial;
    }

    /// <param name="revision">The revision to restore.</param>
    /// <param name="current">The stack's revision when the user saw the plan.</param>
    public Result<StackDeployment> Begin(int revision, int current)
    {
        if (stack.DataRollback is not null || stack.Revision.Number != current)
        {
            return ClusterError.FailedPrecondition($"stack {stack.Name} has changed meanwhile: run the command again");
        }

        Result<StackDeployment> plan = Plan(revision);
        if (!plan.IsOk)
        {
            return plan;
        }

        StackHold.Set(transaction, stack, plan.Value.Stack.DataRollback!);
        return GitSourceCommands.PauseAfter(transaction, Current(), PauseReason);
    }

    /// <summary>Lets a client take the next steps. The leader stops its own.</summary>
    public Result<StackDeployment> TakeOver()
    {
        if (stack.DataRollback is not { } rollback)
        {
            return NotBegun();
        }

        // The client may be undoing the rollback, so the leader must not finish it when that client is lost.
        bool isOpen = rollback.MayHaveReplaced && transaction.Cluster is { FeatureLevel: >= FeatureLevels.Fourth };
        string failure = isOpen ? "a client has taken over its rollback with data, and has not finished" : "";
        transaction.Put(
            stack with
            {
                DataRollback = rollback with { Owner = owner },
                Lock = null,
                OperationFailure = failure,
            }
        );
        return Current();
    }

    public Result<StackDeployment> Restore() =>
        AsOwner(rollback =>
            StackHold.FindStopping(transaction, stack.Name).FirstOrDefault() is { } service
                ? ClusterError.FailedPrecondition($"service {service} has not stopped yet")
                : Put(rollback with { IsRestoring = true })
        );

    public Result<StackDeployment> Finish() => AsOwner(Finish);

    public Result<StackDeployment> Abort() =>
        AsOwner(rollback =>
        {
            if (rollback.IsRestoring && SnapshotChecks.CheckInPlace(transaction, rollback.Target) is { } error)
            {
                return error;
            }

            return Cancel(rollback);
        });

    public Result<StackDeployment> Abandon() => AsOwner(Cancel);

    private Result<DataRollback> Choose(int revision)
    {
        if (stack.DataRollback is { } begun)
        {
            return revision == 0 || revision == begun.Target.Revision
                ? begun
                : ClusterError.FailedPrecondition(
                    $"a rollback of stack {stack.Name} to revision {begun.Target.Revision} has begun: "
                        + "resume it without --to, or undo it with --abort"
                );
        }

        Result<StackSnapshot> found = StackLocks.Refuse(stack) ?? SnapshotHistory.Find(transaction, stack, revision);
        if (!found.IsOk)
        {
            return found.Error!;
        }

        StackSnapshot target = found.Value with
        {
            Volumes =
            [
                .. found
                    .Value.Volumes.Where(volume => !SnapshotChecks.IsRetired(transaction, volume))
                    .Select(volume => SnapshotChecks.Follow(transaction, volume)),
            ],
        };
        if (target.Volumes.IsEmpty)
        {
            return ClusterError.FailedPrecondition(
                $"the nodes with the data of revision {target.Revision} are not in the cluster"
            );
        }

        // The version tells apart two rollbacks in one second.
        string dated = VolumeSnapshotNames.Dated("before-rollback", transaction.Now.ToUtc());
        return new DataRollback(target, $"{dated}-{transaction.NextVersion}", owner);
    }

    private Result<StackDeployment> Finish(DataRollback rollback)
    {
        if (!rollback.IsRestoring)
        {
            return ClusterError.FailedPrecondition($"the volumes of stack {stack.Name} have not been restored");
        }

        // A failover since the restore may have brought the replaced data back.
        if (SnapshotChecks.CheckInPlace(transaction, rollback.Target) is { } error)
        {
            return error;
        }

        StackSnapshot replaced = new(rollback.KeepAs, stack.Revision.Number, rollback.Target.Volumes)
        {
            Secrets = SnapshotSecrets.InUse(transaction, stack.Name),
        };
        Savepoint before = transaction.Mark();
        Result<StackDeployment> restored = RestoreSpecs(rollback.Target);
        if (!restored.IsOk)
        {
            transaction.RollbackTo(before);
            return restored;
        }

        StackHold.ForgetReplacedVersion(transaction, stack.Name);
        OutdateReplicas(rollback.Target);
        StackRecord next = SnapshotHistory.Add(transaction, restored.Value.Stack, replaced);
        return GitSourceCommands.PauseAfter(transaction, restored.Value with { Stack = next }, PauseReason);
    }

    private Result<StackDeployment> Cancel(DataRollback rollback)
    {
        if (rollback.IsRestoring)
        {
            OutdateReplicas(rollback.Target);
        }

        StackHold.Release(transaction, stack with { OperationFailure = "" });
        return Current();
    }

    /// <summary>Writes the specs of the last step.</summary>
    public Result<StackDeployment> RestoreSpecs(StackSnapshot target)
    {
        StackHold.Release(transaction, stack);
        return StackCommands.Rollback(transaction, stack.Id, target.Revision, ids, withData: true);
    }

    /// <summary>The replicas of a primary that is down stay valid, because they may be all that is left.</summary>
    private void OutdateReplicas(StackSnapshot snapshot)
    {
        foreach (SnapshotVolume volume in snapshot.Volumes)
        {
            if (transaction.FindNodeByName(volume.Node) is { Status.State: not NodeState.Down } node)
            {
                // This fails for a volume without replicas, which needs nothing.
                _ = VolumeRestoreCommands.NoteRestore(transaction, volume.Name, node.Id);
            }
        }
    }

    private Result<StackDeployment> AsOwner(Func<DataRollback, Result<StackDeployment>> step)
    {
        if (stack.DataRollback is not { } rollback)
        {
            return NotBegun();
        }

        return rollback.Owner == owner
            ? step(rollback)
            : ClusterError.FailedPrecondition($"another command has taken over the rollback of stack {stack.Name}");
    }

    private Result<StackDeployment> Put(DataRollback rollback)
    {
        transaction.Put(stack with { DataRollback = rollback });
        return Current();
    }

    private StackDeployment Current() => new(transaction.GetStack(stack.Id)!, []);

    private ClusterError NotBegun() =>
        ClusterError.FailedPrecondition($"stack {stack.Name} has no unfinished rollback with data");
}
