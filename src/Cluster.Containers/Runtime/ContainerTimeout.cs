using Cluster.Containers.Spec;
using Grpc.Core;

namespace Cluster.Containers.Runtime;

/// <summary>
/// An end to making, starting and ending a container. The kernel waits for a file server that does not answer, as long as that takes, and the runtime
/// waits with it. Images are there by then, however slowly they came, so nothing that gets on takes so long. The task fails, and its place is free;
/// one that is to end is tried again.
/// </summary>
internal static class ContainerPatience
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(5);

    /// <param name="mounts">That the container is to have.</param>
    /// <param name="create">Makes it.</param>
    /// <param name="time">The time.</param>
    /// <param name="ct">Gives up.</param>
    public static Task MakeAsync(IEnumerable<OciMount> mounts, Func<CancellationToken, Task> create, TimeProvider time, CancellationToken ct) =>
        KeepAsync("made", () => Reason(mounts), isTemporary: false, create, time, ct);

    public static Task StartAsync(Func<CancellationToken, Task> start, TimeProvider time, CancellationToken ct) =>
        KeepAsync("started", static () => "its runtime does not answer", isTemporary: false, start, time, ct);

    public static Task EndAsync(Func<CancellationToken, Task> end, TimeProvider time, CancellationToken ct) =>
        KeepAsync("ended", static () => "its runtime or the kernel does not answer", isTemporary: true, end, time, ct);

    private static async Task KeepAsync(
        string done, Func<string> reason, bool isTemporary, Func<CancellationToken, Task> work, TimeProvider time, CancellationToken ct)
    {
        using CancellationTokenSource patience = new(Longest, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, patience.Token);
        try
        {
            await work(either.Token);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && patience.IsCancellationRequested && !ct.IsCancellationRequested)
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
            ? $"the server of {string.Join(" or ", remote)} does not answer"
            : "something that it mounts does not answer";
    }
}
