using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Time;
using Cluster.Node.Lifecycle;
using NodeRole = Cluster.Api.V1.NodeRole;

namespace Cluster.Node.Local;

internal sealed record NodeStatusSnapshot(LifecycleStatus Status, string? ConnectedManager, string? ConnectionError)
{
    public GetNodeStatusResponse ToResponse(string version)
    {
        GetNodeStatusResponse response = new()
        {
            State = Status.State switch
            {
                LifecycleState.Starting => LocalNodeState.Starting,
                LifecycleState.Active => LocalNodeState.Active,
                LifecycleState.Error => LocalNodeState.Error,
                LifecycleState.Locked => LocalNodeState.Locked,
                _ => LocalNodeState.Inactive,
            },
            Error = Status.Error,
            DaemonVersion = version,
            ConnectedManager = ConnectedManager ?? "",
            ConnectionError = ConnectionError ?? "",
        };
        if (Status.NodeId.IsNone) return response;
        response.NodeId = Status.NodeId.ToString();
        response.ClusterId = Status.ClusterId.ToString();
        response.Role = Status.Role == Model.States.NodeRole.Manager ? NodeRole.Manager : NodeRole.Worker;
        response.Managers.Add(Status.Managers);
        response.DataPathPort = Status.DataPathPort;
        if (int.TryParse(Status.ListenAddress.Split(':')[^1], CultureInfo.InvariantCulture, out int port)) response.ListenPort = port;
        if (Status.CertificateNotAfterUtc != default) response.CertificateNotAfterTicks = new ClusterTime(Status.CertificateNotAfterUtc.Ticks).Ticks;
        return response;
    }
}
