using Cluster.Api.V1;
using Cluster.Cli.Volumes;
using Cluster.Client.Volumes;
using Grpc.Core;
using StackRecord = Cluster.Model.Objects.StackRecord;

namespace Cluster.Cli.Stacks;

/// <summary>Asks the leader for a rollback with data, and prints how it goes. The rollback does not depend on this process.</summary>
internal sealed class DataRollbackClient(
    CliContext context,
    DaemonConnection daemon,
    Stack stack,
    RollbackResult result
)
{
    private readonly string _owner = daemon.NewName();
    private IReadOnlyList<SnapshotVolume> _replaced = [];

    public bool IsForced { get; init; }

    public bool IsQuiet { get; init; }

    /// <summary>Limits each wait: for the volumes, and for their replicas.</summary>
    public TimeSpan? Timeout { get; init; }

    public async Task ShowPlanAsync(int revision, CancellationToken ct) =>
        await CheckAsync(revision, context.Output, ct);

    /// <summary>Returns the stack with the release that the rollback has begun.</summary>
    public async Task<Stack> RollBackAsync(int revision, CancellationToken ct)
    {
        bool asks = !IsForced && stack.DataRollback is null;

        // The leader may finish a rollback meanwhile, after which the default would be to undo it.
        int wanted = revision == 0 ? stack.DataRollback?.Target.Revision ?? 0 : revision;
        StackSnapshot target = await CheckAsync(wanted, asks || !IsQuiet ? context.Error : null, ct);
        if (asks)
        {
            await Confirmation.AskAsync(context, $"Roll back stack {stack.Name} with its data?", "rolled back", ct);
        }

        await RunAsync(target.Revision, ct);
        StackRecord ended = await WaitAsync("--abort undoes the rollback", ct);
        int before = stack.Revision.Number;
        if (
            ended.Revision.Number == before
            || await StackPolling.ReleaseOfAsync(daemon, ended, before + 1, ct) is not { RestoresData: true } release
        )
        {
            string reason =
                ended.OperationFailure.Length > 0 ? ended.OperationFailure : "another command has aborted the rollback";
            throw new CliException($"stack {stack.Name} was not rolled back: {reason}");
        }

        await ReportRestoredAsync(target);
        result.Changes = [.. release.Changes.Select(ToDifference)];
        foreach (StackDifference change in result.Changes)
        {
            await context.Output.WriteLineAsync(StackDeployCommand.Describe(change));
        }

        await context.Output.FlushAsync(ct);
        Stack released = (
            ended with
            {
                Revision = ended.Revision with { Number = before + 1 },
                Release = release,
            }
        ).ToProto();
        result.Begin(released);
        await Git.GitText.NotePauseAsync(context, released);
        string? kept = ended.Snapshots.LastOrDefault(one => one.Revision == before)?.Name;
        await context.Error.WriteLineAsync(
            $"the replaced data is in snapshot {kept}; 'cluster stack rollback --with-data {stack.Name}' returns to it"
        );
        return released;
    }

    /// <summary>Has the volumes given their data from before the unfinished rollback, and the current revision started again.</summary>
    public async Task AbortAsync(CancellationToken ct)
    {
        DataRollback? undone = (await SendAsync(DataRollbackStep.RunAbort, revision: 0, ct)).Stack.DataRollback;
        await NoteSetAsideAsync(undone);
        StackRecord ended = await WaitAsync("--abandon starts the stack with its volumes as they are", ct);
        if (ended is { Release.RestoresData: true } && ended.Revision.Number != stack.Revision.Number)
        {
            throw new CliException($"another command has finished the rollback of stack {stack.Name}");
        }

        await ReportRestoredAsync(undone?.Target ?? new());
        await context.Output.WriteLineAsync(
            $"stack {stack.Name} stays at revision {stack.Revision.Number}, with its data"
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

        Stack held = (await SendAsync(DataRollbackStep.TakeOver, revision: 0, ct)).Stack;
        await SendAsync(DataRollbackStep.Abandon, revision: 0, ct);
        await context.Output.WriteLineAsync($"stack {stack.Name} stays at revision {held.Revision.Number}");
        if (held.DataRollback.Restoring || stack.DataRollback?.ToModel().MayHaveReplaced == true)
        {
            await daemon.WarnAsync(
                $"its volumes may be rolled back in part; its own data is in snapshot {held.DataRollback.KeepAs}"
            );
        }
    }

    public async Task WaitForReplicasAsync(CancellationToken ct)
    {
        foreach (SnapshotVolume volume in _replaced)
        {
            foreach (
                VolumeNode node in await VolumeNode.ListAsync(
                    daemon,
                    new() { Node = volume.Node, Volume = volume.Name },
                    ct
                )
            )
            {
                await new VolumeReplacement(context, node, volume.Name).WaitForReplicasAsync(Timeout, ct);
            }
        }
    }

    private static StackDifference ToDifference(Model.Objects.ReleaseChange change) =>
        new(
            Enum.Parse<StackMember>(change.Member, ignoreCase: true),
            change.Name,
            Enum.Parse<StackAction>(change.Action, ignoreCase: true),
            []
        );

    /// <summary>Writes the plan, or without a writer only its warnings.</summary>
    private async Task<StackSnapshot> CheckAsync(int revision, TextWriter? writer, CancellationToken ct)
    {
        RollbackStackDataResponse response = await SendAsync(DataRollbackStep.Check, revision, ct);
        foreach (string line in writer is null ? response.Warnings : response.Plan)
        {
            await (writer?.WriteLineAsync(Visible.Value(line)) ?? daemon.WarnAsync(Visible.Value(line)));
        }

        StackSnapshot target = response.Stack.DataRollback.Target;
        result.Plan = response.Plan;
        result.Snapshot = target;
        result.RestoredRevision = target.Revision;
        return target;
    }

    private async Task RunAsync(int revision, CancellationToken ct)
    {
        // A rollback that the leader is running only needs waiting for.
        if (stack is not { Lock.Operation: StackOperation.DataRollback, OperationFailure: "" })
        {
            await NoteSetAsideAsync((await SendAsync(DataRollbackStep.Run, revision, ct)).Stack.DataRollback);
        }

        if (!IsQuiet)
        {
            await context.Error.WriteLineAsync(
                $"stopping stack {stack.Name}; the managers continue if this command ends"
            );
        }
    }

    private Task NoteSetAsideAsync(DataRollback? rollback) =>
        rollback is { SetAsideAs: { Length: > 0 } name }
            ? daemon.WarnAsync(
                $"the cluster's state was restored, so what the volumes hold now is kept in snapshot {name}"
            )
            : Task.CompletedTask;

    /// <summary>Returns the stack when it is no longer stopped.</summary>
    private async Task<StackRecord> WaitAsync(string wayOut, CancellationToken ct)
    {
        StackRecord ended = stack.ToModel();
        await WaitTimeout.WaitAsync(
            context,
            Timeout,
            $"the rollback: 'cluster explain {stack.Name}' shows its state",
            async ending =>
                ended = await StackPolling.UntilAsync(daemon, ended, now => Task.FromResult(FindEnd(now)), ending),
            ct
        );
        return ended;

        StackRecord? FindEnd(StackRecord now) =>
            now switch
            {
                { DataRollback: null } => now,
                { OperationFailure: "" } => null,
                _ => throw new CliException(
                    $"stack {stack.Name} is stopped: {now.OperationFailure}; the managers keep trying, and {wayOut}"
                ),
            };
    }

    private async Task ReportRestoredAsync(StackSnapshot snapshot)
    {
        _replaced = snapshot.Volumes;
        foreach (SnapshotVolume volume in _replaced)
        {
            await context.Output.WriteLineAsync($"restored volume {volume.Name} on {volume.Node}");
        }
    }

    private async Task<RollbackStackDataResponse> SendAsync(DataRollbackStep step, int revision, CancellationToken ct)
    {
        RollbackStackDataRequest request = new()
        {
            StackId = stack.Id,
            Step = step,
            Revision = revision,
            CurrentRevision = stack.ToModel().Revision.Number,
            Owner = _owner,
        };
        try
        {
            return await daemon.ChangeAsync(
                id => daemon.Control.RollbackStackDataAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
                static response => response.InProgress,
                ct
            );
        }
        catch (RpcException e)
            when (e.StatusCode == StatusCode.Unimplemented || e.Reason() == Model.ErrorReasons.UpgradeNeeded)
        {
            string refusal = Model.FeatureLevels.TooLow("--with-data cannot be used").Message;
            throw new CliException($"{refusal}; until then, use the command line of the oldest manager");
        }
    }
}
