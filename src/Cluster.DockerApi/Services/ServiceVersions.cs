using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.DockerApi.Services;

/// <summary>
/// A service's version also rises with its status: when an update completes, a job runs or the autoscaler reports.
/// Docker's clients do not retry, so their change is out of sequence only if the spec has been written since they read
/// it.
/// </summary>
internal static class ServiceVersions
{
    private const int MaxAttempts = 5;

    /// <param name="node">The node to ask.</param>
    /// <param name="service">The service, as read after the request arrived.</param>
    /// <param name="seen">The version that the client has read.</param>
    /// <param name="changeAsync">Makes the change from a version.</param>
    /// <param name="ct">Cancels the calls.</param>
    public static async Task ChangeAsync(
        NodeConnection node,
        Service service,
        ulong seen,
        Func<ulong, Task> changeAsync,
        CancellationToken ct
    )
    {
        ulong version = Advance(service, seen);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await changeAsync(version);
                return;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Aborted && attempt < MaxAttempts)
            {
                ulong next = Advance((await node.GetServiceAsync(service.Id, ct)).Service, seen);
                if (next == version)
                {
                    throw;
                }

                version = next;
            }
        }
    }

    /// <summary>Returns the present version if the client has seen the present spec, and otherwise its own.</summary>
    private static ulong Advance(Service service, ulong seen)
    {
        ulong writtenAt = Math.Max(service.SpecVersion, service.RepeatedAt);
        return writtenAt <= seen && seen <= service.Meta.Version ? service.Meta.Version : seen;
    }
}
