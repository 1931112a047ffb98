using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Alerts;

/// <summary>Tells the user that a restored cluster sends no alerts yet.</summary>
internal static class PausedReceivers
{
    public static async Task WarnAfterRestoreAsync(DaemonConnection daemon, TextWriter error, CancellationToken ct)
    {
        try
        {
            await WarnAsync(await daemon.Alerts.ListAsync(ct), error);
        }
        catch (RpcException)
        {
            // The restore has succeeded, and a cluster of an earlier release has no receivers.
        }
    }

    public static async Task WarnAsync(ListAlertsResponse alerts, TextWriter error)
    {
        string names = string.Join(
            ' ',
            alerts.Receivers.Where(static one => one.Receiver.Paused).Select(static one => one.Receiver.Spec.Name)
        );
        if (names.Length > 0)
        {
            await error.WriteLineAsync(
                $"warning: the restore has paused alerts and heartbeats. Unless this is a rehearsal, run 'cluster alert resume {names}'"
            );
        }
    }
}
