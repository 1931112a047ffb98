using Cluster.Api.V1;
using Cluster.Model.Objects;

namespace Cluster.Cli.Connection;

/// <summary>Queries that several commands share. They return model records.</summary>
internal static class DaemonQueries
{
    public static async Task<NetworkRecord> GetNetworkAsync(this DaemonConnection daemon, string network, CancellationToken ct) =>
        (await daemon.CallAsync(
            () => daemon.Control.GetNetworkAsync(new GetNetworkRequest { Network = network }, daemon.Soon(ct)))).Network.ToModel();
}
