using Cluster.Api.V1;
using Cluster.Cli.Revisions;

namespace Cluster.Cli.Stacks;

/// <summary>
/// <c>stack rollback</c>: restores the last release of a stack that worked, in one step.
/// </summary>
internal sealed class StackRollbackCommand : CliCommand
{
    private readonly Option<int> _to;
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = WaitTimeout.CreateTimeout();
    private readonly Option<bool> _quiet;
    private readonly Argument<string> _stack;

    public StackRollbackCommand(CliContext context)
        : base(context, "rollback", "Roll a stack back to the last release that worked; anything added since is removed")
    {
        _to = RevisionOption.Create("the latest earlier one that succeeded");
        Add(_to);
        _detach = Switch("--detach", "Do not wait until all services are running", "-d");
        Add(_timeout);
        _quiet = Switch("--quiet", "Suppress progress output", "-q");
        _stack = One("STACK", "Stack name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        Stack stack = await daemon.GetStackAsync(flags.GetRequiredValue(_stack), ct);
        RollbackStackResponse changed = await daemon.ChangeAsync(
            id => daemon.Control.RollbackStackAsync(
                new RollbackStackRequest { RequestId = id, StackId = stack.Id, Revision = flags.GetValue(_to) }, daemon.Soon(ct)),
            ct);
        foreach (StackChange change in changed.Changes) await Output.WriteLineAsync(StackDeployCommand.Describe(change));
        await Output.FlushAsync(ct);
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
        await new StackWaiter(daemon, Context, isUnchanged || flags.GetValue(_quiet))
            .WaitAsync(stack, names: null, flags.GetValue(_timeout), ct);
    }
}
