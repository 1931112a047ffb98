using Cluster.Api.V1;
using Grpc.Core;
using EncryptionStage = Cluster.Model.Encryption.EncryptionStage;

namespace Cluster.Cli.Encryption;

/// <summary>Waits until every node has followed <c>--encrypt-traffic</c>, and names the nodes that have not.</summary>
internal sealed class EncryptionWaiter(CliContext context, DaemonConnection daemon, TextWriter output)
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>Nodes usually follow within a moment, so only a problem that lasts this long is shown.</summary>
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(15);

    /// <exception cref="CliException">The time is up, or somebody has changed the setting again.</exception>
    public async Task WaitAsync(bool isWanted, TimeSpan? timeout, CancellationToken ct)
    {
        TimeSpan limit = timeout ?? DefaultTimeout;
        long start = context.Time.GetTimestamp();
        HashSet<string> shown = new(StringComparer.Ordinal);
        while (true)
        {
            EncryptionStatus? status = await TryReadAsync(ct);
            if (status is not null && status.IsWanted != isWanted)
                throw new CliException("--encrypt-traffic was changed again by another command");
            if (status is { IsComplete: true })
            {
                await AnnounceAsync(status);
                return;
            }

            TimeSpan waited = context.Time.GetElapsedTime(start);
            if (waited >= limit)
                throw new CliException($"timed out after {GoDuration.Format(limit)}: {Explain(status)}");
            if (status is not null && waited >= QuietPeriod)
            {
                foreach (string problem in status.Summary.Where(shown.Add))
                    await context.Error.WriteLineAsync(context.Fit($"waiting: {problem}"));
            }

            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }

    private static string Explain(EncryptionStatus? status)
    {
        if (status is null)
            return "the managers do not respond; 'cluster info' shows the state later";
        string problems = string.Concat(status.Summary.Select(static problem => $"\n  {problem}"));
        const string check =
            "Check that the nodes' firewalls allow WireGuard (by default 4790-4792/udp), "
            + "and incoming packets on the devices cluster-w*.";
        return status switch
        {
            { IsWanted: false } => $"the cluster continues to turn encryption off{problems}",
            { Stage: < EncryptionStage.Sending } =>
                $"traffic still flows, and is NOT encrypted yet{problems}\n{check}\n"
                    + "The cluster continues once all nodes reach each other; "
                    + "'cluster node update --encrypt-traffic=false' cancels.",
            _ => $"not every node exchanges encrypted traffic{problems}\n{check}",
        };
    }

    private async Task AnnounceAsync(EncryptionStatus status)
    {
        foreach (string node in status.Absent)
            await context.Error.WriteLineAsync(
                $"{node} is down: it applies the change when it reaches a manager again"
            );
        await output.WriteLineAsync(
            status.IsWanted ? "Traffic between nodes is encrypted." : "Traffic between nodes is not encrypted."
        );
    }

    /// <summary>Returns null while there is no leader.</summary>
    private async Task<EncryptionStatus?> TryReadAsync(CancellationToken ct)
    {
        try
        {
            GetClusterResponse response = await daemon.CallAsync(() =>
                daemon.Control.GetClusterAsync(new GetClusterRequest(), daemon.Soon(ct))
            );
            return EncryptionStatus.Of(response.Cluster, await daemon.ListNodesAsync(ct));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            return null;
        }
    }
}
