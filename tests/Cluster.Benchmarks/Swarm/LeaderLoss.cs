using System.Text.Json.Nodes;
using Cluster.Benchmarks.Labs;
using static System.FormattableString;

namespace Cluster.Benchmarks.Swarm;

/// <summary>Measures how long the cluster accepts no write after the leader's host has failed.</summary>
internal static class LeaderLoss
{
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A leader usually fails in an idle cluster, which may notice it later than a busy one.</summary>
    private static readonly TimeSpan IdleBeforeFailure = TimeSpan.FromSeconds(8);

    public static async Task<TimeSpan> MeasureAsync(BenchmarkLab lab, DockerEngine engine, CancellationToken ct)
    {
        JsonNode nodes = await engine.GetAsync("nodes", ct);
        string leader = nodes.Items().Single(IsLeader).Text("Description", "Hostname");
        string[] survivors = [.. Round.Managers.Where(manager => manager != leader)];
        using DockerEngine first = new(survivors[0]);
        using DockerEngine second = new(survivors[1]);
        await Task.Delay(IdleBeforeFailure, TimeProvider.System, ct);
        return await HostFailure.MeasureAsync(
            lab,
            leader,
            begin => WriteUntilAcceptedAsync([first, second], begin, ct),
            ct
        );
    }

    private static bool IsLeader(JsonNode node) => node["ManagerStatus"]?["Leader"]?.GetValue<bool>() == true;

    /// <summary>
    /// Starts writes at a fixed rate without waiting for earlier ones. A write that was forwarded to the lost leader
    /// may hang, and the result must not depend on the client's timeout.
    /// </summary>
    private static async Task<TimeSpan> WriteUntilAcceptedAsync(
        DockerEngine[] survivors,
        long begin,
        CancellationToken ct
    )
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(ct);
        TaskCompletionSource<AcceptedWrite> accepted = new();
        List<Task> writes = [];
        try
        {
            await Poll.UntilAsync(
                "a write is accepted",
                WriteInterval,
                () => Task.FromResult(StartWriteUnlessAccepted()),
                ct
            );
        }
        finally
        {
            await stop.CancelAsync();
        }

        await Task.WhenAll(writes);
        AcceptedWrite earliest = await accepted.Task;
        foreach (DockerEngine survivor in survivors)
        {
            await Poll.UntilAsync(
                $"every remaining manager returns the config {earliest.ConfigId}",
                async () => await survivor.TryGetAsync($"configs/{earliest.ConfigId}", ct) is not null,
                ct
            );
        }

        return TimeProvider.System.GetElapsedTime(begin, earliest.Timestamp);

        bool StartWriteUnlessAccepted()
        {
            if (accepted.Task.IsCompleted)
            {
                return true;
            }

            writes.Add(TryWriteAsync(survivors[writes.Count % survivors.Length], writes.Count, accepted, stop.Token));
            return false;
        }
    }

    private static async Task TryWriteAsync(
        DockerEngine manager,
        int number,
        TaskCompletionSource<AcceptedWrite> accepted,
        CancellationToken ct
    )
    {
        var config = new { Name = Invariant($"write-{number}"), Data = "written"u8.ToArray() };
        try
        {
            JsonNode created = await manager.PostAsync("configs/create", config, ct);
            accepted.TrySetResult(new AcceptedWrite(created.Text("ID"), TimeProvider.System.GetTimestamp()));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            // There is no leader yet, or another write has been accepted.
        }
    }

    private sealed record AcceptedWrite(string ConfigId, long Timestamp);
}
