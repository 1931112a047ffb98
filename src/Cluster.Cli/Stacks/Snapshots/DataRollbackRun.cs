using Cluster.Api.V1;
using Cluster.Cli.Volumes;
using Cluster.Client.Stacks;
using Cluster.Client.Volumes;
using Grpc.Core;

namespace Cluster.Cli.Stacks.Snapshots;

/// <summary>
/// One run of <c>stack rollback --with-data</c>. The managers keep the stack stopped from the first change to the last,
/// so this process may end at any point. The next run replaces all volumes again, since it cannot know which are done.
/// </summary>
internal sealed class DataRollbackRun(CliContext context, DaemonConnection daemon, Stack stack)
{
    private readonly string _owner = new Model.Ids.RequestId(context.Ids.Next()).ToString();

    /// <summary>The revision to restore, or 0 for the default.</summary>
    private int _revision;
    private IReadOnlyList<StackVolume> _replaced = [];

    public bool IsForced { get; init; }

    public bool IsQuiet { get; init; }

    /// <summary>Limits each wait: for the tasks to stop, and for the replicas.</summary>
    public TimeSpan? Timeout { get; init; }

    public async Task ShowPlanAsync(int revision, CancellationToken ct) =>
        await CheckAsync(revision, context.Output, ct);

    public async Task RollBackAsync(int revision, CancellationToken ct)
    {
        bool resumes = stack.DataRollback is not null;
        bool asks = !IsForced && !resumes;
        await CheckAsync(revision, asks || !IsQuiet ? context.Error : TextWriter.Null, ct);
        if (asks)
        {
            await Confirmation.AskAsync(context, $"Roll back stack {stack.Name} with its data?", "rolled back", ct);
        }

        Stack held = (await StepAsync(resumes ? DataRollbackStep.TakeOver : DataRollbackStep.Begin, ct)).Stack;
        RollbackStackDataResponse finished;
        try
        {
            finished = await CompleteAsync(held, ct);
        }
        catch
        {
            // The last step may have been committed all the same, and then repeating the command would undo it.
            await context.Error.WriteLineAsync(
                $"stack {stack.Name} may still be stopped: 'cluster explain {stack.Name}' says how to continue"
            );
            throw;
        }

        foreach (StackChange change in finished.Changes)
        {
            await context.Output.WriteLineAsync(StackDeployCommand.Describe(change));
        }

        await context.Output.FlushAsync(ct);
        await Git.GitText.NotePauseAsync(context, finished.Stack);
        await context.Error.WriteLineAsync(
            $"the replaced data is in snapshot {held.DataRollback.KeepAs}; 'cluster stack rollback --with-data {stack.Name}' returns to it"
        );
    }

    /// <summary>Gives the volumes their data from before the unfinished rollback, and starts the current revision again.</summary>
    public async Task AbortAsync(CancellationToken ct)
    {
        Stack held = (await StepAsync(DataRollbackStep.TakeOver, ct)).Stack;
        if (held.DataRollback.Restoring)
        {
            try
            {
                await RestoreAsync(await RollbackVolumes.FindAsync(daemon, held, ct), held.DataRollback.KeepAs, ct);
            }
            catch (CliException e)
            {
                throw new CliException($"{e.Message}; --abandon starts the stack with its volumes as they are");
            }
        }

        await StepAsync(DataRollbackStep.Abort, ct);
        await context.Output.WriteLineAsync(
            $"stack {stack.Name} stays at revision {held.Revision.Number}, with its data"
        );
    }

    /// <summary>The way out when a node or a snapshot is lost for good.</summary>
    public async Task AbandonAsync(CancellationToken ct)
    {
        if (!IsForced && stack.DataRollback is not null)
        {
            string question =
                $"Some volumes may have the data of revision {stack.DataRollback.Target.Revision}. "
                + $"Start revision {stack.Revision.Number} on them anyway?";
            await Confirmation.AskAsync(context, question, "started", ct);
        }

        Stack held = (await StepAsync(DataRollbackStep.TakeOver, ct)).Stack;
        await StepAsync(DataRollbackStep.Abandon, ct);
        await context.Output.WriteLineAsync($"stack {stack.Name} stays at revision {held.Revision.Number}");
        if (held.DataRollback.Restoring)
        {
            await daemon.WarnAsync(
                $"its volumes may be rolled back in part; its own data is in snapshot {held.DataRollback.KeepAs}"
            );
        }
    }

    public async Task WaitForReplicasAsync(CancellationToken ct)
    {
        foreach (StackVolume volume in _replaced)
        {
            await new VolumeReplacement(context, volume.Node, volume.Name).WaitForReplicasAsync(Timeout, ct);
        }
    }

    /// <summary>Makes all checks that need no change, and writes the plan.</summary>
    private async Task CheckAsync(int revision, TextWriter writer, CancellationToken ct)
    {
        _revision = revision;
        RollbackStackDataResponse plan = await StepAsync(DataRollbackStep.Plan, ct);
        StackSnapshot target = plan.Stack.DataRollback.Target;
        _revision = target.Revision;
        RollbackVolumes volumes = await RollbackVolumes.FindAsync(daemon, plan.Stack, ct);
        await volumes.RequireReplaceableAsync(context.Time, ct);
        await volumes.RequireSoundAsync(target.Name, ct);
        RevisionList history = await daemon.ListRevisionsAsync(stack.Id, ct);
        foreach (string line in DataRollbackPlan.Describe(plan, history, volumes, context.Time))
        {
            await writer.WriteLineAsync(Visible.Value(line));
        }
    }

    private async Task<RollbackStackDataResponse> CompleteAsync(Stack held, CancellationToken ct)
    {
        DataRollback rollback = held.DataRollback;
        await ReportAsync($"stopping stack {stack.Name}");
        await WaitTimeout.WaitAsync(context, Timeout, $"to stop stack {stack.Name}", WaitUntilStoppedAsync, ct);
        RollbackVolumes volumes = await RollbackVolumes.FindAsync(daemon, held, ct);
        if (!rollback.Restoring)
        {
            foreach (StackVolume volume in volumes.All.Where(volume => volume.Find(rollback.KeepAs) is null))
            {
                await ReportAsync($"saving {volume}");
                await volume.TakeAsync(rollback.KeepAs, ct);
            }

            // These snapshots will be all that is left of the current data.
            await volumes.RequireSoundAsync(rollback.KeepAs, ct);
            await StepAsync(DataRollbackStep.Restore, ct);
        }

        await RestoreAsync(volumes, rollback.Target.Name, ct);
        return await StepAsync(DataRollbackStep.Finish, ct);
    }

    private async Task WaitUntilStoppedAsync(CancellationToken ct)
    {
        while ((await StepAsync(DataRollbackStep.Plan, ct)).Stopping.Count > 0)
        {
            await RequireOwnershipAsync(ct);
            await Task.Delay(VolumeMoves.Period, context.Time, ct);
        }
    }

    private async Task RestoreAsync(RollbackVolumes volumes, string snapshot, CancellationToken ct)
    {
        foreach (StackVolume volume in volumes.All)
        {
            await RequireOwnershipAsync(ct);
            await volume.RestoreAsync(snapshot, ct);
            await context.Output.WriteLineAsync($"restored {volume}");
            await context.Output.FlushAsync(ct);
        }

        _replaced = volumes.All;
    }

    /// <summary>A command that was suspended must not touch a stack that another has started since.</summary>
    private async Task RequireOwnershipAsync(CancellationToken ct)
    {
        if ((await daemon.GetStackAsync(stack.Id, ct)).DataRollback?.Owner != _owner)
        {
            throw new CliException($"another command has taken over the rollback of stack {stack.Name}");
        }
    }

    private Task ReportAsync(string progress) => IsQuiet ? Task.CompletedTask : context.Error.WriteLineAsync(progress);

    private async Task<RollbackStackDataResponse> StepAsync(DataRollbackStep step, CancellationToken ct)
    {
        RollbackStackDataRequest request = new()
        {
            StackId = stack.Id,
            Step = step,
            Revision = _revision,
            CurrentRevision = stack.ToModel().Revision.Number,
            Owner = _owner,
        };
        try
        {
            return await daemon.ChangeAsync(
                id =>
                    daemon.Control.RollbackStackDataAsync(
                        new RollbackStackDataRequest(request) { RequestId = id },
                        daemon.Soon(ct)
                    ),
                ct
            );
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new CliException(Model.FeatureLevels.TooLow("--with-data cannot be used").Message);
        }
    }
}
