using Cluster.Api.V1;
using Grpc.Core;
using NodeSpec = Cluster.Api.V1.NodeSpec;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Api.Calls;

/// <summary>Retries changes that use optimistic concurrency when others change the same object.</summary>
public static class NewestVersion
{
    private const int MaxAttempts = 5;

    /// <summary>
    /// Reads an object and changes it. On a version conflict, it reads again and applies the same change to the new
    /// version.
    /// </summary>
    public static async Task<T> ChangeAsync<T>(Func<Task<T>> readAndChange)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await readAndChange();
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Aborted && attempt < MaxAttempts)
            {
                // The version is no longer the newest, so retry.
            }
        }
    }
}

/// <summary>Changes a node's spec, retrying on concurrent changes.</summary>
public static class NodeChange
{
    /// <param name="daemon">A connection to any manager.</param>
    /// <param name="name">'self', a name, an id or an id prefix.</param>
    /// <param name="change">Modifies the newest spec and returns whether anything has to change.</param>
    /// <param name="ct">Cancels the operation.</param>
    /// <returns>Whether anything was changed.</returns>
    public static Task<bool> ApplyAsync(ClusterConnection daemon, string name, Func<NodeSpec, bool> change, CancellationToken ct) =>
        NewestVersion.ChangeAsync(async () =>
        {
            Node node = (await daemon.CallAsync(() => daemon.Control.GetNodeAsync(new GetNodeRequest { Node = name }, daemon.Soon(ct)))).Node;
            if (!change(node.Spec)) return false;
            UpdateNodeRequest request = new() { NodeId = node.Id, Version = node.Meta.Version, Spec = node.Spec };
            UpdateNodeResponse response = await daemon.ChangeAsync(
                id => daemon.Control.UpdateNodeAsync(new UpdateNodeRequest(request) { RequestId = id }, daemon.Soon(ct)), ct);
            await daemon.RemarkAsync(response.Warnings, []);
            return true;
        });
}
