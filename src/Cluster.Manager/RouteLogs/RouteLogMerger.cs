using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Grpc.Core;

namespace Cluster.Manager.RouteLogs;

/// <summary>Merges the nodes' entries by time. It holds one batch of each node, and the tail.</summary>
internal sealed class RouteLogMerger(int? tail, IAsyncStreamWriter<V1.RouteLogBatch> responses)
{
    private const int BatchEntries = 200;

    private readonly Dictionary<(string Node, V1.RouteLogKind Kind), V1.RouteLogPosition> _positions = [];

    /// <summary>Where the nodes have ended. They hold only after all entries.</summary>
    public IEnumerable<V1.RouteLogPosition> Positions => _positions.Values;

    public async Task RunAsync(IEnumerable<ChannelReader<V1.RouteLogBatch>> nodes, CancellationToken ct)
    {
        IAsyncEnumerable<V1.RouteLogEntry> entries = MergeAsync(nodes, ct);
        if (tail is { } count)
        {
            entries = (await KeepLastAsync(entries, count)).ToAsyncEnumerable();
        }

        await foreach (V1.RouteLogEntry[] some in entries.Chunk(BatchEntries))
        {
            await responses.WriteAsync(new() { Entries = { some } }, ct);
        }
    }

    /// <summary>Unlike TakeLast, it also reads to the end for a count of zero.</summary>
    private static async Task<Queue<V1.RouteLogEntry>> KeepLastAsync(
        IAsyncEnumerable<V1.RouteLogEntry> entries,
        int count
    )
    {
        Queue<V1.RouteLogEntry> last = [];
        await foreach (V1.RouteLogEntry entry in entries)
        {
            last.Enqueue(entry);
            if (last.Count > count)
            {
                last.Dequeue();
            }
        }

        return last;
    }

    private async IAsyncEnumerable<V1.RouteLogEntry> MergeAsync(
        IEnumerable<ChannelReader<V1.RouteLogBatch>> nodes,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        PriorityQueue<IAsyncEnumerator<V1.RouteLogEntry>, long> heads = new();
        foreach (ChannelReader<V1.RouteLogBatch> node in nodes)
        {
            await AdvanceAsync(ReadAsync(node, ct));
        }

        while (heads.TryDequeue(out IAsyncEnumerator<V1.RouteLogEntry>? head, out _))
        {
            yield return head.Current;
            await AdvanceAsync(head);
        }

        async ValueTask AdvanceAsync(IAsyncEnumerator<V1.RouteLogEntry> node)
        {
            if (await node.MoveNextAsync())
            {
                heads.Enqueue(node, node.Current.AtTicks);
            }
        }
    }

    private async IAsyncEnumerator<V1.RouteLogEntry> ReadAsync(
        ChannelReader<V1.RouteLogBatch> node,
        CancellationToken ct
    )
    {
        await foreach (V1.RouteLogBatch batch in node.ReadAllAsync(ct))
        {
            if (batch.Warnings.Count > 0)
            {
                await responses.WriteAsync(new() { Warnings = { batch.Warnings } }, ct);
            }

            foreach (V1.RouteLogPosition position in batch.Positions)
            {
                _positions[(position.NodeId, position.Kind)] = position;
            }

            foreach (V1.RouteLogEntry entry in batch.Entries)
            {
                yield return entry;
            }
        }
    }
}
