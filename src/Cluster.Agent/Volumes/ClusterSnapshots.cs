using Cluster.Agent.Runtime;
using Cluster.Api.V1;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Volumes;

/// <summary>
/// Reads snapshots from other nodes through a manager, which decides whether this node may have them. Nodes need not
/// reach each other.
/// </summary>
/// <param name="open">Opens a channel to a manager for one call. Returns null if none is available.</param>
/// <param name="timeProvider">Measures the timeout for a node that sends nothing.</param>
public sealed class ClusterSnapshots(Func<ChannelBase?> open, TimeProvider timeProvider) : ISnapshotSource
{
    /// <summary>Without reflinks, the sender compares whole files before it sends the first byte.</summary>
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromMinutes(30), Timeout = TimeSpan.FromSeconds(30);

    public async Task ReadAsync(
        NodeId from, string volume, string snapshot, IReadOnlyList<string> bases, Stream output, CancellationToken ct)
    {
        ChannelBase channel = open()
            ?? throw new RuntimeException("this node has no session with a manager", IsTemporary: true);
        using IDisposable? owned = channel as IDisposable;
        using CancellationTokenSource silence = new(FirstTimeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, ct);
        ReadVolumeSnapshotRequest request =
            new() { NodeId = from.ToString(), Volume = volume, Snapshot = snapshot, Bases = { bases } };
        using AsyncServerStreamingCall<VolumeSnapshotPart> call =
            new VolumeRelay.VolumeRelayClient(channel).ReadSnapshot(request, cancellationToken: either.Token);
        try
        {
            while (await call.ResponseStream.MoveNext(either.Token))
            {
                silence.CancelAfter(System.Threading.Timeout.InfiniteTimeSpan);
                await output.WriteAsync(call.ResponseStream.Current.Data.Memory, ct);
                silence.CancelAfter(Timeout);
            }
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is RpcException or OperationCanceledException)
        {
            string reason = e is RpcException failure && !silence.IsCancellationRequested
                ? failure.Status.Detail
                : "the other node is not sending data";
            throw new RuntimeException(reason, IsTemporary: true, e);
        }
        catch (RpcException)
        {
            throw new OperationCanceledException(ct);
        }
    }
}
