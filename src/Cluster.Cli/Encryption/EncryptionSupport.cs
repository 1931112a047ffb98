using Cluster.Api.V1;

namespace Cluster.Cli.Encryption;

/// <summary>Guards <c>node init --encrypt-traffic</c> against an older daemon, which would ignore the setting.</summary>
internal static class EncryptionSupport
{
    public static async Task RequireAsync(DaemonConnection daemon, CancellationToken ct)
    {
        GetNodeStatusResponse status = await daemon.CallAsync(() =>
            daemon.Node.GetStatusAsync(new GetNodeStatusRequest(), daemon.Soon(ct))
        );
        if (status.Encryption is null)
            throw new CliException($"--encrypt-traffic: clusterd {status.DaemonVersion} is too old for it: upgrade it");
    }
}
