using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.DockerApi.Services;

/// <summary>
/// Makes a change wait for services that are being removed. To Docker clients a service is gone once its removal is
/// acknowledged, so they remove the objects it used next, but here its containers may take a while to exit. A change
/// that only such services block waits until they are gone, as long as the client waits.
/// </summary>
internal static class Users
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <param name="node">The node that knows the services.</param>
    /// <param name="change">The change to make.</param>
    /// <param name="error">The error with which the change fails while a service blocks it.</param>
    /// <param name="isInTheWay">Whether a service blocks the change.</param>
    /// <param name="ct">Cancelled when the client stops waiting.</param>
    public static async Task<T> WaitUntilGoneAsync<T>(
        NodeConnection node, Func<Task<T>> change, StatusCode error, Func<Service, bool> isInTheWay, CancellationToken ct)
    {
        bool hadUsers = true;
        while (true)
        {
            try
            {
                return await change();
            }
            catch (RpcException e) when (e.StatusCode == error && hadUsers)
            {
                Service[] users = [.. (await node.ListServicesAsync(ct)).Select(row => row.Service).Where(isInTheWay)];
                if (!Array.TrueForAll(users, user => user.Removing)) throw;

                // The last user may have gone between the refusal and the list, so the change is tried once more.
                hadUsers = users.Length > 0;
            }

            if (hadUsers) await Task.Delay(Period, node.Clock, ct);
        }
    }
}
