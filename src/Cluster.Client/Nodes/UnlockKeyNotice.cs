using Cluster.Api.V1;

namespace Cluster.Client.Nodes;

/// <summary>Shows the unlock key to the user, who must keep it.</summary>
internal static class UnlockKeyNotice
{
    public static async Task WriteAsync(DaemonConnection daemon, TextWriter output, CancellationToken ct) =>
        await WriteAsync(
            output,
            (
                await daemon.CallAsync(() =>
                    daemon.Control.GetUnlockKeyAsync(new GetUnlockKeyRequest(), daemon.Soon(ct))
                )
            ).UnlockKey
        );

    public static Task WriteAsync(TextWriter output, string unlockKey) =>
        output.WriteLineAsync(
            $"""

            To unlock a manager after a restart, run 'cluster node unlock' on it and give it this key:

                {unlockKey}

            Keep it in a password manager: without it, a manager that stops cannot be started again.
            """
        );
}
