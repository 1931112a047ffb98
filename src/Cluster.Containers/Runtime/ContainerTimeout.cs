using Cluster.Containers.Spec;
using Cluster.Model.Volumes;
using Grpc.Core;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Limits the time for creating, starting and stopping a container. The kernel waits indefinitely for an unresponsive
/// file server, and the runtime waits with it. Images are already pulled at that point, so no healthy operation takes
/// this long. On timeout the task fails and frees its place; a stop is retried.
/// </summary>
internal static class ContainerTimeout
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(5);

    /// <param name="mounts">The container's mounts.</param>
    /// <param name="create">Creates the container.</param>
    /// <param name="time">The clock.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static Task MakeAsync(IEnumerable<OciMount> mounts, Func<CancellationToken, Task> create, TimeProvider time, CancellationToken ct) =>
        KeepAsync("made", () => Reason(mounts), isTemporary: false, create, time, ct);

    public static Task StartAsync(Func<CancellationToken, Task> start, TimeProvider time, CancellationToken ct) =>
        KeepAsync("started", static () => "its runtime does not respond", isTemporary: false, start, time, ct);

    public static Task EndAsync(Func<CancellationToken, Task> end, TimeProvider time, CancellationToken ct) =>
        KeepAsync("ended", static () => "its runtime or the kernel does not respond", isTemporary: true, end, time, ct);

    private static async Task KeepAsync(
        string done, Func<string> reason, bool isTemporary, Func<CancellationToken, Task> work, TimeProvider time, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Longest, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            await work(either.Token);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && timeout.IsCancellationRequested && !ct.IsCancellationRequested)
        {
            throw new RuntimeException(
                $"the container was not {done} within {Longest.TotalMinutes:0} minutes: {reason()}", isTemporary, e);
        }
    }

    private static string Reason(IEnumerable<OciMount> mounts)
    {
        string[] remote =
        [
            .. mounts.Where(static mount => VolumeStorage.IsRemote(mount.Type))
                .Select(static mount => $"{mount.Destination} ({mount.Type} {mount.Source})"),
        ];
        return remote.Length > 0
            ? $"the server of {string.Join(" or ", remote)} does not respond"
            : "something that it mounts does not respond";
    }
}
