using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Dashboard;

/// <summary>Streams the leader's list of problems whenever it has changed.</summary>
internal sealed class StatusFeed(ClusterConnection daemon, EventStream events)
{
    /// <summary>It is polled, because what the leader could not check is not part of the state.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    public async Task RunAsync(CancellationToken ct)
    {
        string told = "";
        while (true)
        {
            JsonObject status = Of(await ReadAsync(ct));
            if (JsonText.Compact(status) is var now && now != told)
            {
                await events.SendAsync("status", status, ct);
                told = now;
            }

            await Task.Delay(Period, daemon.Clock, ct);
        }
    }

    private static JsonObject Of(GetStatusResponse status) =>
        new()
        {
            ["problems"] = new JsonArray([.. status.Problems.Select(Of)]),
            ["unknowns"] = JsonText.Of(status.Unknowns),
            ["managers"] = new JsonArray([.. status.Managers.Select(Of)]),
            ["spare"] = status.HasSpareManagers ? status.SpareManagers : null,
        };

    private static JsonObject Of(Problem problem) =>
        new()
        {
            ["id"] = problem.Id,
            ["kind"] = problem.Kind,
            ["isCritical"] = problem.Severity == ProblemSeverity.Critical,
            ["subject"] = new JsonObject
            {
                ["kind"] = problem.SubjectKind,
                ["id"] = problem.SubjectId,
                ["name"] = problem.SubjectName,
            },
            ["summary"] = problem.Summary,
            ["reason"] = problem.Reason,
            ["nextCommand"] = problem.NextCommand,
            ["causedBy"] = problem.CausedBy,
            ["expectedUntil"] = ObjectJson.Milliseconds(problem.ExpectedUntilTicks),
        };

    private static JsonObject Of(ManagerSummary manager) =>
        new()
        {
            ["node"] = manager.NodeId,
            ["isLeader"] = manager.Leader,
            ["votes"] = manager.Voter,
            ["isReachable"] = manager.HasReachable ? manager.Reachable : null,
        };

    /// <summary>The rest of the page works without the list.</summary>
    private async Task<GetStatusResponse> ReadAsync(CancellationToken ct)
    {
        try
        {
            return await daemon.CallAsync(() => daemon.ClusterStatus.GetStatusAsync(new(), daemon.Soon(ct)));
        }
        catch (RpcException e) when (!ct.IsCancellationRequested)
        {
            bool isOld = e.StatusCode == StatusCode.Unimplemented;
            string reason = isOld
                ? "the manager runs an older version, which does not look for problems"
                : e.Status.Detail;
            return new() { Unknowns = { reason } };
        }
    }
}
