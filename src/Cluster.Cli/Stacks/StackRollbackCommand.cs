using Cluster.Api.V1;
using Cluster.Cli.Revisions;
using Cluster.Client.Stacks;

namespace Cluster.Cli.Stacks;

/// <summary>
/// <c>stack rollback</c>: restores the last release of a stack that worked, in one step.
/// </summary>
internal sealed class StackRollbackCommand : CliCommand
{
    private readonly RollbackResult _result = new();
    private readonly Option<int> _to;
    private readonly Option<bool> _withData;
    private readonly Option<bool> _dryRun;
    private readonly Option<bool> _yes;
    private readonly Option<bool> _abort;
    private readonly Option<bool> _abandon;
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Option<bool> _quiet;
    private readonly Argument<string> _stack;

    public StackRollbackCommand(CliContext context)
        : base(context, "rollback", "Roll a stack back to the last release that worked; anything added since is removed")
    {
        _to = RevisionOption.Create("the latest earlier one that succeeded");
        Add(_to);
        _withData = Switch("--with-data", "Stop the stack and also restore its volumes, from 'stack deploy --snapshot'");
        _dryRun = Switch("--dry-run", "With --with-data: check and show what would change, without applying it");
        _yes = Switch("--yes", "With --with-data: do not prompt for confirmation", "-y", "--force", "-f");
        _abort = Switch("--abort", "With --with-data: undo an unfinished rollback, and start the current revision with its data");
        _abandon = Switch("--abandon", "With --with-data: like --abort, but leave the volumes as they are, even if some are rolled back");
        _detach = Switch("--detach", "Do not wait until all services are running", "-d");
        Add(_timeout);
        _quiet = Switch("--quiet", "Suppress progress output", "-q");
        FormatsResult("{{.RestoredRevision}} {{.Outcome}}", _result.ToJson);
        _stack = One("STACK", "Stack name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CheckFlags(flags);
        Stack stack = await daemon.GetStackAsync(flags.GetRequiredValue(_stack), ct);
        _result.Name = stack.Name;
        if (flags.GetValue(_withData))
        {
            await RunWithDataAsync(stack, flags, daemon, ct);
            return;
        }

        RollbackStackResponse changed = await daemon.ChangeAsync(
            id => daemon.Control.RollbackStackAsync(
                new RollbackStackRequest { RequestId = id, StackId = stack.Id, Revision = flags.GetValue(_to) }, daemon.Soon(ct)),
            ct);
        if (changed.Stack is not null) _result.Begin(changed.Stack);
        _result.RestoredRevision = changed.Stack?.Release is { RestoredRevision: > 0 and var restored } ? restored : null;
        _result.Changes = [.. changed.Changes.Select(static change => new StackDifference(change.Member, change.Name, change.Action, []))];
        foreach (StackDifference change in _result.Changes) await Output.WriteLineAsync(StackDeployCommand.Describe(change));
        await Output.FlushAsync(ct);
        await daemon.WarnAsync(changed.Warnings);
        await Git.GitText.NotePauseAsync(Context, changed.Stack);
        if (changed is { Changes.Count: > 0, Stack.Release.RestoredRevision: > 0 } && !flags.GetValue(_quiet))
            await Context.Error.WriteLineAsync($"rolling back to revision {changed.Stack.Release.RestoredRevision}");

        // The answer to a repeated request lists no changes either, but then the revision is a new one.
        bool isUnchanged = changed.Changes.Count == 0
            && (changed.Stack?.Release is { RestoredRevision: > 0, Images.Count: 0 }
                || (await daemon.GetStackAsync(stack.Id, ct)).Revision?.Number == stack.Revision?.Number);
        if (isUnchanged)
            await Context.Error.WriteLineAsync(
                $"nothing to roll back: stack {stack.Name} already matches that revision; "
                    + $"'cluster stack history {stack.Name}' shows its revisions, and --to REVISION restores another");
        if (flags.GetValue(_detach)) return;
        await new ReleaseWaiter(daemon, Context, isUnchanged || flags.GetValue(_quiet)) { Result = _result }
            .WaitAsync(changed.Stack ?? stack, flags.GetValue(_timeout), ct);
    }

    private void CheckFlags(ParseResult flags)
    {
        if (!flags.GetValue(_withData) && Given(_dryRun, _yes, _abort, _abandon) is [var stray, ..])
            throw new CliException($"{stray.Name} needs --with-data");
        if (Given(_abort, _abandon).Length > 0 && Given(_abort, _abandon, _to, _dryRun) is [var first, var second, ..])
            throw new CliException($"{second.Name} cannot be used with {first.Name}");

        Option[] Given(params Option[] options) => [.. options.Where(option => flags.GetResult(option) is { Implicit: false })];
    }

    private async Task RunWithDataAsync(Stack stack, ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        DataRollbackClient run = new(Context, daemon, stack, _result)
        {
            IsForced = flags.GetValue(_yes),
            IsQuiet = flags.GetValue(_quiet),
            Timeout = flags.GetValue(_timeout),
        };
        if (flags.GetValue(_dryRun))
        {
            await run.ShowPlanAsync(flags.GetValue(_to), ct);
            return;
        }

        if (flags.GetValue(_abort) || flags.GetValue(_abandon))
        {
            // The current revision has often failed, so it is not waited for.
            await (flags.GetValue(_abort) ? run.AbortAsync(ct) : run.AbandonAsync(ct));
        }
        else
        {
            Stack released = await run.RollBackAsync(flags.GetValue(_to), ct);
            ReleaseWaiter waiter = new(daemon, Context, run.IsQuiet) { Result = _result };
            if (!flags.GetValue(_detach)) await waiter.WaitAsync(released, run.Timeout, ct);
        }

        if (!flags.GetValue(_detach)) await run.WaitForReplicasAsync(ct);
    }
}
