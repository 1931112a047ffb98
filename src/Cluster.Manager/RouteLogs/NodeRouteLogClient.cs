using Cluster.Manager.NodeRelay;
using Cluster.Model.Objects;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Manager.RouteLogs;

/// <summary>Sends one query of the access log to one node. Thread-safe.</summary>
/// <param name="run">See <see cref="NodeExec.TryRunAsync"/>.</param>
internal sealed class NodeRouteLogClient(
    Func<
        V1.ExecStart,
        IAsyncStreamReader<V1.ExecInput>,
        IAsyncStreamWriter<V1.ExecOutput>,
        CancellationToken,
        Task<bool>
    > run,
    TimeProvider time
)
{
    public const string TooOld = "runs an older version, which keeps no access log";

    private const int MaxEntryBytes = 16 << 10;
    private const int MaxNotes = 32;

    /// <summary>The time that the reader takes does not count.</summary>
    public TimeSpan MaxSilence { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Returns null if the node has sent everything. Otherwise, the rest of a sentence that begins with the node.</summary>
    public async Task<string?> ReadAsync(
        NodeRecord node,
        V1.NodeRouteLogQuery query,
        Func<V1.RouteLogBatch, Task> take,
        CancellationToken ct
    )
    {
        using CancellationTokenSource silence = new(MaxSilence, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, ct);
        bool hasResponded = false;
        NodeReader reader = new(
            async (part, _) =>
            {
                silence.CancelAfter(Timeout.InfiniteTimeSpan);
                hasResponded = true;
                await take(Parse(part, node));
                silence.CancelAfter(MaxSilence);
            }
        );
        V1.ExecStart start = new()
        {
            NodeId = node.Id.ToString(),
            TaskId = NodeExec.NoTask,
            RouteLogQuery = query,
        };
        try
        {
            if (!await run(start, reader, reader, either.Token))
            {
                return "is not connected, so its entries are missing";
            }
        }
        catch (Exception e) when (e is InvalidDataException or InvalidProtocolBufferException)
        {
            return "sent a malformed response, so its entries are missing";
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or IOException)
        {
            ct.ThrowIfCancellationRequested();
            return "does not respond, so its entries are missing";
        }

        if (reader.Error is null)
        {
            return null;
        }

        // An older node takes the query for a command in a task that it does not have.
        return hasResponded ? $"cannot read its access log: {reader.Error}" : TooOld;
    }

    /// <summary>A node can neither speak for another, nor fill the manager's memory.</summary>
    private static V1.RouteLogBatch Parse(ByteString part, NodeRecord node)
    {
        V1.RouteLogBatch sent = V1.RouteLogBatch.Parser.ParseFrom(part);
        bool hasValidNotes =
            sent.Warnings.Count + sent.Positions.Count <= MaxNotes
            && sent.Positions.All(static one => Enum.IsDefined(one.Kind));
        if (!hasValidNotes || !sent.Entries.All(IsValid))
        {
            throw new InvalidDataException();
        }

        string id = node.Id.ToString();
        foreach (V1.RouteLogEntry entry in sent.Entries)
        {
            entry.NodeId = id;
            entry.Node = node.Name;
        }

        return new()
        {
            Entries = { sent.Entries },
            Warnings = { sent.Warnings.Select(warning => $"node {node.Name}: {warning}") },
            Positions = { sent.Positions.Select(position => new V1.RouteLogPosition(position) { NodeId = id }) },
            CaughtUp = sent.CaughtUp,
        };
    }

    private static bool IsValid(V1.RouteLogEntry entry)
    {
        bool hasTime = entry.AtTicks > 0 && entry.AtTicks <= DateTime.MaxValue.Ticks;
        return hasTime && Enum.IsDefined(entry.Kind) && entry.CalculateSize() <= MaxEntryBytes;
    }
}
