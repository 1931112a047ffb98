using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Client.Ssh;

/// <summary>One machine that a command works on: its shell, and its daemon.</summary>
/// <param name="address">Null for the machine that the command runs on.</param>
/// <param name="shell">Its shell.</param>
/// <param name="daemon">Connects on first use, and again after the daemon has restarted.</param>
/// <param name="ssh">Null for the machine that the command runs on.</param>
internal sealed class SshHost(SshAddress? address, HostShell shell, DaemonConnection daemon, SshProgram? ssh)
{
    public SshAddress? Address => address;

    public HostShell Shell => shell;

    public DaemonConnection Daemon => daemon;

    /// <summary>Logs in, so that prompts do not count towards the deadline of a call.</summary>
    public Task LogInAsync(Privilege privilege, CancellationToken ct) =>
        shell.RunAsync("logging in", "true", privilege, ct);

    public Task<GetNodeStatusResponse> GetStatusAsync(CancellationToken ct) =>
        CallAsync(() => daemon.Node.GetStatusAsync(new GetNodeStatusRequest(), daemon.Soon(ct)));

    /// <summary>Makes a call whose failure names this host.</summary>
    public async Task<T> CallAsync<T>(Func<AsyncUnaryCall<T>> call)
    {
        try
        {
            return await daemon.CallAsync(call);
        }
        catch (RpcException e) when (e.StatusCode != StatusCode.Cancelled)
        {
            bool namesHost = e.Status.Detail.StartsWith(shell.Name, StringComparison.Ordinal);
            string cause =
                e.Status.DebugException is IOException
                    ? "the connection was lost, so the host or its daemon may have stopped: check it, and repeat the command"
                    : RpcErrorText.Of(e);
            throw new CliException(namesHost ? e.Status.Detail : $"{shell.Name}: {cause}");
        }
    }

    /// <summary>Closes the SSH connection. The next script or call opens another.</summary>
    public Task DisconnectAsync() => ssh?.DisconnectAsync() ?? Task.CompletedTask;

    public override string ToString() => shell.Name;
}
