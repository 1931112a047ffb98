using Cluster.Agent.Runtime;
using V1 = Cluster.Api.V1;

namespace Cluster.Agent.Volumes;

/// <summary>Carries out the requests of <c>cluster volume verify</c>.</summary>
internal static class VerifyRequests
{
    public static async Task<V1.SnapshotVerdicts> ServeAsync(
        IVolumeFiles files,
        V1.VolumeRequest request,
        CancellationToken ct
    )
    {
        IReadOnlyList<SnapshotVerdict> verdicts =
            request.Action == V1.VolumeAction.AcceptDamage
                ? [await files.AcceptDamageAsync(request.Volume, request.Snapshot, ct)]
                : await files.VerifyAsync(ToModel(request), ct);
        return new V1.SnapshotVerdicts { Verdicts = { verdicts.Select(ToProto) } };
    }

    private static VolumeVerification ToModel(V1.VolumeRequest request)
    {
        VolumeId id = default;
        if (request.VolumeId.Length > 0 && !VolumeId.TryParse(request.VolumeId, out id))
        {
            throw new RuntimeException($"volume_id: '{request.VolumeId}' is not an id", IsTemporary: false);
        }

        NodeId primary = default;
        if (request.PrimaryNodeId.Length > 0 && !NodeId.TryParse(request.PrimaryNodeId, out primary))
        {
            throw new RuntimeException($"primary_node_id: '{request.PrimaryNodeId}' is not an id", IsTemporary: false);
        }

        return new VolumeVerification(request.Volume)
        {
            Id = id,
            Primary = primary,
            Snapshot = request.Snapshot,
            Repairs = request.Repair,
        };
    }

    private static V1.SnapshotVerdict ToProto(SnapshotVerdict verdict) =>
        new()
        {
            Snapshot = verdict.Snapshot,
            Condition = (V1.SnapshotCondition)verdict.Condition,
            Detail = verdict.Detail,
        };
}
