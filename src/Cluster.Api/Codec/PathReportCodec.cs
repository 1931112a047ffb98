using Cluster.Model.Paths;

namespace Cluster.Api.Codec;

/// <summary>Encodes what nodes report about their data paths.</summary>
public static class PathReportCodec
{
    public static V1.NodePathReport ToProto(this PathReport model) =>
        new()
        {
            Paths = { model.Paths.Select(Encode) },
            CutOff = model.IsCutOff,
            MeshObstacle = model.MeshObstacle ?? "",
        };

    /// <summary>Leaves out what it cannot read, so that one node cannot spoil the reports of the others.</summary>
    public static PathReport ToModel(this V1.NodePathReport proto) =>
        new([.. proto.Paths.Take(PathReport.MaxPaths).Select(Decode).OfType<PeerPath>()], proto.CutOff)
        {
            MeshObstacle = proto.MeshObstacle.Length > 0 ? proto.MeshObstacle : null,
        };

    /// <summary>Reads the ids of ejected tasks, and leaves out what is no id.</summary>
    public static ValueList<TaskId> ToTaskIds(IEnumerable<string> ids) =>
        [
            .. ids.Select(static id => TaskId.TryParse(id, out TaskId task) ? task : default)
                .Where(static task => !task.IsNone),
        ];

    private static V1.ReportedPath Encode(PeerPath path) =>
        new()
        {
            PeerId = path.Peer.ToString(),
            State = path.State switch
            {
                PathState.Healthy => V1.ReportedPathState.Healthy,
                PathState.Lossy => V1.ReportedPathState.Lossy,
                PathState.DropsLargePackets => V1.ReportedPathState.DropsLargePackets,
                PathState.Unreachable => V1.ReportedPathState.Unreachable,
                _ => V1.ReportedPathState.Unspecified,
            },
            OfEncryptedNetworks = path.IsOfEncryptedNetworks,
            Flapping = path.IsFlapping,
            LossPercent = path.LossPercent,
            Mtu = path.State == PathState.DropsLargePackets ? path.Mtu : 0,
        };

    private static PeerPath? Decode(V1.ReportedPath path)
    {
        if (!NodeId.TryParse(path.PeerId, out NodeId peer))
        {
            return null;
        }

        PathState state = path.State switch
        {
            V1.ReportedPathState.Healthy => PathState.Healthy,
            V1.ReportedPathState.Lossy => PathState.Lossy,
            V1.ReportedPathState.DropsLargePackets => PathState.DropsLargePackets,
            V1.ReportedPathState.Unreachable => PathState.Unreachable,
            _ => PathState.Unknown,
        };
        return new PeerPath(peer, Address: default, state)
        {
            IsOfEncryptedNetworks = path.OfEncryptedNetworks,
            IsFlapping = path.Flapping,
            LossPercent = Math.Clamp(path.LossPercent, 0, 100),
            Mtu = path.Mtu,
        };
    }
}
