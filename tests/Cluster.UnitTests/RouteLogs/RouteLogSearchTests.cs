using System.Collections.Concurrent;
using System.Threading.Channels;
using Cluster.Manager.EventLoop;
using Cluster.Manager.RouteLogs;
using Cluster.Model.Ids;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Testing.Store;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.RouteLogs;

/// <summary>A manager's search of nodes that have real log files.</summary>
public sealed class RouteLogSearchTests : IAsyncStreamWriter<V1.RouteLogBatch>, IDisposable
{
    private readonly Observed<StoreSnapshot> _committed = new(StoreSnapshot.Empty);
    private readonly ConcurrentDictionary<string, StoredLog> _logs = [];
    private readonly ConcurrentDictionary<StoredLog, Fault> _faults = [];
    private readonly Channel<V1.RouteLogBatch> _batches = Channel.CreateUnbounded<V1.RouteLogBatch>();
    private readonly CancellationTokenSource _ending = new(TimeSpan.FromMinutes(2));
    private readonly V1.RouteLogBatch _result = new();

    private enum Fault
    {
        None,
        Disconnected,
        Older,
        Silent,
    }

    public WriteOptions? WriteOptions { get; set; }

    [Theory]
    [InlineData(null, "/1 /2 /3 /4 /5")]
    [InlineData(3, "/3 /4 /5")]
    [InlineData(1, "/5")]
    [InlineData(0, "")]
    public async Task Merges_by_time_and_takes_the_tail_of_all_nodes(int? tail, string paths)
    {
        StoredLog[] nodes = [.. Enumerable.Range(0, 70).Select(_ => AddNode())];
        nodes[69].Add("/1", 502);
        nodes[0].Add("/2");
        nodes[69].Add("/3");
        nodes[0].Add("/4", 404);
        nodes[0].Add("/5");
        await SearchAsync(tail is null ? new() : new() { Tail = tail.Value });
        await ReadUntilAsync(() => _result.CaughtUp);
        Assert.Equal(paths, StoredLog.PathsOf(_result));
        Assert.Empty(_result.Warnings);
        Assert.False(_result.Incomplete);
    }

    [Fact]
    public async Task Names_the_nodes_that_it_cannot_read()
    {
        AddNode().Add("/1");
        AddNode(NodeState.Down);
        _faults[AddNode()] = Fault.Disconnected;
        _faults[AddNode()] = Fault.Older;
        await SearchAsync(new());
        await ReadUntilAsync(() => _result.CaughtUp);
        Assert.Equal("node1", Assert.Single(_result.Entries).Node);
        Assert.Equal(
            [
                "node node2 is down, so its entries are missing",
                "node node3 is not connected, so its entries are missing",
                "node node4 runs an older version, which keeps no access log",
            ],
            _result.Warnings
        );
        Assert.True(_result.Incomplete);
    }

    [Fact]
    public async Task Gives_up_a_silent_node()
    {
        _faults[AddNode()] = Fault.Silent;
        await SearchAsync(new(), maxSilence: TimeSpan.FromMilliseconds(10));
        await ReadUntilAsync(() => _result.CaughtUp);
        Assert.StartsWith("node node1 does not respond", Assert.Single(_result.Warnings));
    }

    [Fact]
    public async Task Follows_a_node_through_an_outage_and_one_that_joins()
    {
        StoredLog first = AddNode();
        first.Add("/old");
        Task following = SearchAsync(new() { Follow = true, Tail = 0 });
        await ReadUntilAsync(() => _result.CaughtUp);
        first.Add("/live");
        await ReadUntilAsync(() => _result.Entries.Count == 1);

        _faults[first] = Fault.Disconnected;
        first.Add("/meanwhile");
        await ReadUntilAsync(() => _result.Warnings.Count == 1);
        AddNode().Add("/joined");
        await ReadUntilAsync(() => _result.Entries.Count == 2);
        _faults[first] = Fault.None;
        await ReadUntilAsync(() => _result.Warnings.Count == 2);

        Assert.Equal("/live /joined /meanwhile", StoredLog.PathsOf(_result));
        Assert.Equal("node node1 is connected again, and has caught up", _result.Warnings[1]);
        await _ending.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    [Fact]
    public async Task Stops_following_at_the_end_of_the_range()
    {
        StoredLog node = AddNode();
        node.Add("/within");
        long until = TimeProvider.System.GetUtcNow().UtcTicks;
        AddNode(NodeState.Down);
        node.Add("/after");
        await SearchAsync(
            new()
            {
                Follow = true,
                Selection = new() { UntilTicks = until },
            }
        );
        await ReadUntilAsync(() => _result.CaughtUp);
        Assert.Equal("/within", StoredLog.PathsOf(_result));
    }

    Task IAsyncStreamWriter<V1.RouteLogBatch>.WriteAsync(V1.RouteLogBatch message) => throw new NotSupportedException();

    Task IAsyncStreamWriter<V1.RouteLogBatch>.WriteAsync(
        V1.RouteLogBatch message,
        CancellationToken cancellationToken
    ) => _batches.Writer.WriteAsync(message, cancellationToken).AsTask();

    public void Dispose()
    {
        _ending.Cancel();
        _ending.Dispose();
        _logs.Values.ToList().ForEach(log => log.Dispose());
    }

    private StoredLog AddNode(NodeState state = NodeState.Ready)
    {
        ulong id = (ulong)_logs.Count + 1;
        StoredLog log = _logs[new NodeId(id).ToString()] = new();
        WorkingTransaction transaction = new(_committed.Current, new(1));
        transaction.Put(StoreRows.Node(id) with { Status = new() { State = state } });
        _committed.Publish(transaction.Seal());
        return log;
    }

    private async Task SearchAsync(V1.SubscribeRouteLogsRequest request, TimeSpan? maxSilence = null)
    {
        NodeRouteLogClient client = new(RespondAsync, TimeProvider.System)
        {
            MaxSilence = maxSilence ?? TimeSpan.FromMinutes(1),
        };
        using RouteLogSearch search = new(
            new(request, null, _committed.Current, default),
            client,
            _committed,
            TimeProvider.System
        );
        await search.RunAsync(this, _ending.Token);
    }

    private async Task ReadUntilAsync(Func<bool> holds)
    {
        while (!holds())
        {
            _result.MergeFrom(await _batches.Reader.ReadAsync(_ending.Token));
        }
    }

    private async Task<bool> RespondAsync(
        V1.ExecStart start,
        IAsyncStreamReader<V1.ExecInput> input,
        IAsyncStreamWriter<V1.ExecOutput> output,
        CancellationToken ct
    )
    {
        StoredLog log = _logs[start.NodeId];
        Fault fault = _faults.GetValueOrDefault(log);
        await (
            fault switch
            {
                Fault.None => StoredLog.SearchAsync(log.Location, start.RouteLogQuery, SendAsync, ct),
                Fault.Older => output.WriteAsync(new() { Error = "no such task" }, ct),
                Fault.Silent => Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, ct),
                _ => Task.CompletedTask,
            }
        );
        return fault != Fault.Disconnected;

        Task SendAsync(V1.RouteLogBatch batch) =>
            _faults.GetValueOrDefault(log) == Fault.None
                ? output.WriteAsync(new() { Stdout = batch.ToByteString() }, ct)
                : throw new IOException("the connection broke");
    }
}
