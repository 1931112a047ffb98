using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Audit;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Audit;
using Cluster.Model.Time;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Audit;

/// <summary>Has the leader store the entries of this manager's <see cref="AuditTrail"/>. Thread-safe.</summary>
internal sealed partial class AuditWriter(
    ManagerEventLoop control,
    LeaderClient leader,
    NodeId self,
    TimeProvider timeProvider,
    ILogger<AuditWriter> logger
)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Waits for as long as the cluster has no leader.</summary>
    public async Task StoreAsync(IReadOnlyList<AuditEntry> entries, CancellationToken ct)
    {
        while (AuditCommands.IsKept(control.Committed.Current))
        {
            try
            {
                await SendAsync(entries, ct);
                return;
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.ResourceExhausted)
            {
                await Task.Delay(RetryDelay, timeProvider, ct);
            }
            catch (Exception e) when (e is RpcException or InvalidOperationException)
            {
                ct.ThrowIfCancellationRequested();
                LogLost(entries.Count, e);
                return;
            }
        }
    }

    /// <summary>Runs on the leader.</summary>
    public Task<V1.RecordAuditEventsResponse> CommitAsync(V1.RecordAuditEventsRequest request, CancellationToken ct) =>
        Replies.Of(async () =>
        {
            List<AuditEntry> entries = [.. request.Events.Select(AuditCodec.ToModel)];
            Result<bool> result = await control.SubmitAsync<bool>(
                "audit",
                transaction =>
                {
                    AuditCommands.AppendObserved(transaction, entries, new ClusterTime(request.SentAtTicks));
                    return true;
                },
                ct
            );
            result.OrThrow();
            return new V1.RecordAuditEventsResponse();
        });

    private Task<V1.RecordAuditEventsResponse> SendAsync(IReadOnlyList<AuditEntry> entries, CancellationToken ct)
    {
        CallOptions options = new(ForwardedCaller.ToHeaders(new Caller { NodeId = self }), cancellationToken: ct);
        return leader.CallAsync(
            invoker => new V1.Audit.AuditClient(invoker).RecordAuditEventsAsync(NewRequest(), options),
            stop => CommitAsync(NewRequest(), stop),
            mayForward: true,
            ct
        );

        V1.RecordAuditEventsRequest NewRequest() =>
            new() { Events = { entries.Select(AuditCodec.ToProto) }, SentAtTicks = timeProvider.GetUtcNow().UtcTicks };
    }

    [LoggerMessage(LogLevel.Warning, "{Count} entries of the audit trail could not be stored")]
    private partial void LogLost(int count, Exception error);
}
