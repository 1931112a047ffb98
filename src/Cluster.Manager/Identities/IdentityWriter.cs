using System.Net;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Identities;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Identities;
using Grpc.Core;

namespace Cluster.Manager.Identities;

/// <summary>Has the leader store the record of a certificate. Thread-safe.</summary>
internal sealed class IdentityWriter(ManagerEventLoop control, LeaderClient leader, NodeId self)
{
    /// <summary>Returns when the record is committed.</summary>
    /// <exception cref="RpcException">The record is refused, or the cluster has no leader.</exception>
    public Task StoreAsync(IdentityRecord record, IPAddress? client, CancellationToken ct)
    {
        V1.RecordIdentityRequest request = new() { Identity = record.ToProto(), Address = client?.ToString() ?? "" };
        CallOptions options = new(ForwardedCaller.ToHeaders(new Caller { NodeId = self }), cancellationToken: ct);
        return leader.CallAsync(
            invoker => new V1.Identities.IdentitiesClient(invoker).RecordIdentityAsync(request, options),
            stop => CommitAsync(request, stop),
            mayForward: true,
            ct
        );
    }

    /// <summary>Runs on the leader.</summary>
    public Task<V1.RecordIdentityResponse> CommitAsync(V1.RecordIdentityRequest request, CancellationToken ct) =>
        Replies.Of(async () =>
        {
            IdentityRecord record = request.Identity?.ToModel()
                ?? throw Replies.Refused(ErrorKind.Invalid, "identity: missing");
            Result<bool> result = await control.SubmitAsync(
                "identities",
                transaction => IdentityRecording.Record(transaction, record, request.Address),
                ct
            );
            result.OrThrow();
            return new V1.RecordIdentityResponse();
        });
}
