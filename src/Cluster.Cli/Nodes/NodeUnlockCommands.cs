using Cluster.Api.V1;
using Cluster.Client.Nodes;

namespace Cluster.Cli.Nodes;

/// <summary>
/// <c>node unlock</c>: gives a locked manager the unlock key. The key is never an argument, which other users could see
/// and the shell history would keep.
/// </summary>
internal sealed class NodeUnlockCommand(CliContext context)
    : CliCommand(context, "unlock", "Unlock this manager after a restart (autolock): prompts for the unlock key, or reads it from standard input")
{
    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        GetNodeStatusResponse status = await daemon.CallAsync(() => daemon.Node.GetStatusAsync(new GetNodeStatusRequest(), daemon.Soon(ct)));
        if (status.State != LocalNodeState.Locked) throw new CliException("this node is not locked");
        string key = Context.ReadSecret("Unlock key: ") ?? throw new CliException("the unlock key is expected on standard input");
        await daemon.CallAsync(() => daemon.Node.UnlockAsync(new UnlockRequest { UnlockKey = key.Trim() }, cancellationToken: ct));
        await Output.WriteLineAsync("This node is unlocked.");
    }
}

/// <summary><c>node unlock-key</c>: shows the key that unlocks a locked manager.</summary>
internal sealed class NodeUnlockKeyCommand : CliCommand
{
    private readonly Option<bool> _quiet;
    private readonly Option<bool> _rotate;

    public NodeUnlockKeyCommand(CliContext context)
        : base(context, "unlock-key", "Show the key that unlocks a locked manager (autolock). After --rotate, "
            + "a manager that was down during the rotation still needs the old key")
    {
        _quiet = Switch("--quiet", "Print only the key", "-q");
        _rotate = Switch(
            "--rotate", "Rotate the key; keep the old one until every manager has been up since the rotation");
        FormatsReport("{{.UnlockKey}}");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        bool rotate = flags.GetValue(_rotate);
        GetUnlockKeyResponse answer = rotate
            ? await daemon.ChangeAsync(id => daemon.Control.RotateUnlockKeyAsync(new RotateUnlockKeyRequest { RequestId = id }, daemon.Soon(ct)), ct)
            : await daemon.CallAsync(() => daemon.Control.GetUnlockKeyAsync(new GetUnlockKeyRequest(), daemon.Soon(ct)));
        if (flags.GetValue(_quiet) || Report.IsRequested)
        {
            await Report.WriteAsync(new() { ["UnlockKey"] = answer.UnlockKey }, answer.UnlockKey);
            return;
        }

        if (rotate)
            await Output.WriteLineAsync(
                "The unlock key was rotated. A manager that is down now still needs the old key: keep it until all managers have been up.");
        await UnlockKeyNotice.WriteAsync(Output, answer.UnlockKey);
    }
}
