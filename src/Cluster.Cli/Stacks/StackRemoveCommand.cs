using Cluster.Api.V1;
using Cluster.Client.Clones;
using Cluster.Client.Stacks;
using Cluster.Model.Volumes;
using SecretKind = Cluster.Model.States.SecretKind;
using StackRecord = Cluster.Model.Objects.StackRecord;

namespace Cluster.Cli.Stacks;

/// <summary>
/// <c>stack rm</c>: returns once nothing of the stacks is left, so that the next command can reuse their names,
/// networks and ports.
/// </summary>
internal sealed class StackRemoveCommand : CliCommand
{
    private readonly Option<bool> _detach;
    private readonly Option<bool> _yes;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Argument<string[]> _stacks;

    public StackRemoveCommand(CliContext context)
        : base(context, "rm", "Remove stacks: their services, networks, secrets and configs; volumes stay, except a clone's", "remove", "down")
    {
        _detach = Switch("--detach", "Do not wait until everything is removed", "-d");
        _yes = Switch("--yes", "Do not prompt for confirmation", "-y");
        Add(_timeout);
        _stacks = OneOrMore("STACK", "Stack name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<Stack> removed = [];
        await ForEachAsync(flags.GetRequiredValue(_stacks), RemoveAsync, ct);
        string goesOn = $"removing {string.Join(", ", removed.Select(stack => stack.Name))}: 'cluster stack ls' shows what is left";
        await WaitTimeout.WaitAsync(Context, flags.GetValue(_timeout), goesOn, WaitAsync, ct);

        async Task RemoveAsync(string name)
        {
            Stack stack = await daemon.GetStackAsync(name, ct);
            if (!flags.GetValue(_yes)) await ConfirmAsync(daemon, stack, ct);
            RemoveStackResponse response = await daemon.ChangeAsync(
                id => daemon.Control.RemoveStackAsync(new RemoveStackRequest { RequestId = id, StackId = stack.Id }, daemon.Soon(ct)), ct);
            await daemon.WarnAsync(response.Warnings);
            removed.Add(stack);
        }

        Task WaitUntilGoneAsync(Stack stack, CancellationToken ending) => stack.CloneInfo is null
            ? Removal.WaitUntilGoneAsync(Context, () => daemon.GetStackAsync(stack.Id, ending), ending)
            : CloneRemoval.WaitAsync(Context, daemon, stack, ending);

        async Task WaitAsync(CancellationToken ending)
        {
            foreach (Stack stack in removed)
            {
                if (!flags.GetValue(_detach)) await WaitUntilGoneAsync(stack, ending);
                await Output.WriteLineAsync(stack.Name);
            }
        }
    }

    /// <summary>A database keeps the password with which it was initialized, and no command shows a secret.</summary>
    private async Task ConfirmAsync(DaemonConnection daemon, Stack stack, CancellationToken ct)
    {
        if (!Confirmation.CanAsk(Context) || stack.Removing || stack.CloneInfo is not null) return;
        HashSet<string> needed =
        [
            .. (await daemon.ListStackServicesAsync(stack, ct))
                .Select(static row => row.Service.Spec.ToModel().Container)
                .Where(static container => container.Mounts.Any(static mount => mount.IsNamedVolume() || mount.IsDataPath()))
                .SelectMany(static container => container.Secrets)
                .Select(static secret => secret.Name),
        ];
        string[] lost =
        [
            .. (await daemon.ListSecretsAsync(SecretKind.Secret, ct))
                .Where(secret => secret.Labels.Get(StackRecord.Label) == stack.Name)
                .Select(static secret => secret.Name)
                .Where(needed.Contains)
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];
        if (lost.Length == 0) return;
        await Confirmation.AskAsync(
            Context, $"The data of stack {stack.Name} stays, but this deletes secrets that it may need: {string.Join(", ", lost)}. Continue?", ct);
    }
}
