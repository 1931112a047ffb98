using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Logs;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Logs;
using Cluster.Model.Time;
using Cluster.Store;
using Cluster.Testing.Store;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using NodeState = Cluster.Model.States.NodeState;
using ServiceRecord = Cluster.Model.Objects.ServiceRecord;
using StackRecord = Cluster.Model.Objects.StackRecord;
using Task = System.Threading.Tasks.Task;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.UnitTests.Manager;

/// <summary>A manager's search, with nodes whose answers are played. Service 1 has task 1 on node 1.</summary>
public sealed class ClusterLogSearchTests : IAsyncStreamWriter<LogBatch>
{
    private static readonly LogBatch CaughtUp = new() { CaughtUp = true };

    private readonly WorkingTransaction _state = new(
        StoreSnapshot.Empty,
        ClusterTime.FromUtc(TimeProvider.System.GetUtcNow())
    );
    private readonly SubscribeLogsRequest _request = new()
    {
        ServiceId = new ServiceId(1).ToString(),
        Tail = -1,
        Search = new(),
    };
    private readonly Dictionary<string, Queue<LogBatch[]?>> _answers = [];
    private readonly List<NodeLogQuery> _queries = [];
    private readonly LogBatch _result = new();
    private Action? _received;
    private Cluster.Model.Identities.AccessScope? _scope;

    public ClusterLogSearchTests()
    {
        _state.Put(StoreRows.Cluster() with { FeatureLevel = FeatureLevels.Third });
        _state.Put(StoreRows.Service(1, "web"));
        _state.Put(StoreRows.Task(1, node: 1, state: TaskState.Running));
    }

    public WriteOptions? WriteOptions { get; set; }

    private string Text => string.Join(' ', _result.Lines.Select(line => line.Data.ToStringUtf8()));

    [Fact]
    public async Task Asks_all_nodes_and_merges_their_lines_by_time()
    {
        AddNode(1, [Lines(1, 2, 5), Lines(1, 7), CaughtUp]);
        for (ulong node = 2; node <= 200; node++)
        {
            AddNode(node, node == 150 ? [Retained(8, 1, 3), Retained(9, 4, 6, 8), CaughtUp] : [CaughtUp]);
        }

        await SearchAsync();
        Assert.Equal("1 2 3 4 5 6 7 8", Text);
        Assert.Equal(new NodeId(150).ToString(), _result.Lines[0].NodeId);
        Assert.Equal(3, _result.Sources.Count);
        Assert.Empty(_result.Notes.Concat(_result.Warnings));
    }

    [Fact]
    public async Task Says_which_nodes_are_missing_and_does_not_wait_for_one_that_hangs()
    {
        AddNode(1, [Lines(1, 1)]);
        AddNode(2, [Retained(8, 2), CaughtUp]);
        AddNode(3, null);
        AddNode(4, []);
        foreach (ulong node in (ulong[])[5, 6, 7])
        {
            _state.Put(
                StoreRows.Node(node) with
                {
                    Status = new() { State = NodeState.Down, Since = _state.Now },
                }
            );
        }

        Assert.True(NodeCommands.Remove(_state, new(7), force: false).IsOk);
        await SearchAsync(maxSilence: TimeSpan.FromMilliseconds(200));
        Assert.Equal("1 2", Text);
        Assert.Equal(
            "node node1 does not respond: the logs of 1 of its tasks are missing",
            Assert.Single(_result.Notes)
        );
        string[] warnings =
        [
            "node node4 does not respond, so logs of removed tasks may be missing",
            "each of the nodes node5, node6 is down, so logs of removed tasks may be missing",
            "node node7 is no longer in the cluster, so logs may be missing",
            "node node3 is not connected, so logs of removed tasks may be missing",
        ];
        Assert.Equal(warnings, _result.Warnings);
    }

    [Theory]
    [InlineData(true, "1")]
    [InlineData(false, "2")]
    public async Task Searches_one_task_or_by_name_alone(bool isForTask, string text)
    {
        AddNode(1, [Lines(1, 1), CaughtUp]);
        AddNode(2, [Retained(8, 2), CaughtUp]);
        _request.ServiceId = "";
        _request.TaskId = isForTask ? new TaskId(1).ToString() : "";
        _request.Search.Names.Add(isForTask ? [] : (string[])["web"]);
        await SearchAsync();
        Assert.Equal(text, Text);
    }

    [Fact]
    public async Task Takes_from_a_node_only_what_it_was_asked_for()
    {
        LogBatch otherService = Retained(8, 3);
        otherService.Sources[0].ServiceId = new ServiceId(2).ToString();
        AddNode(1, [Lines(1, 1), CaughtUp]);
        AddNode(2, [Retained(1, 2), otherService, Lines(9, 4), CaughtUp]);
        await SearchAsync();
        Assert.Equal("1", Text);
    }

    [Theory]
    [InlineData("shop", false, "1 2")]
    [InlineData("blog", false, "")]
    [InlineData("shop", true, "")]
    public async Task A_scope_reads_the_logs_of_a_clone_only_if_it_sees_the_clone(
        string source,
        bool isDrill,
        string text
    )
    {
        const string Clone = "shop-pr2";
        _scope = new() { Stacks = ["shop*"] };
        _state.Put(
            new StackRecord
            {
                Id = new(1),
                Name = Clone,
                CloneInfo = new() { Source = source, IsFromBackup = isDrill },
            }
        );
        ServiceRecord web = _state.GetService(new(1))!;
        _state.Put(web with { Spec = web.Spec with { Labels = web.Spec.Labels.With(StackRecord.Label, Clone) } });
        LogBatch ofRemovedTask = Retained(8, 2);
        ofRemovedTask.Sources[0].Stack = Clone;
        AddNode(1, [Lines(1, 1), ofRemovedTask, CaughtUp]);
        _request.Search.ServiceIds.Add(_request.ServiceId);
        _request.Search.Stack = Clone;
        _request.ServiceId = "";

        await SearchAsync();

        Assert.Equal(text, Text);
        Assert.Equal(_result.Lines.Count, _result.Sources.Count);
    }

    [Fact]
    public async Task Follows_from_its_position_after_a_node_has_come_back()
    {
        AddNode(1, [Retained(8, 1), Lines(1, 2), CaughtUp, Lines(1, 3), CaughtUp], null, [Lines(1, 3, 4), CaughtUp]);
        _request.Follow = true;
        _request.Tail = 1;
        using CancellationTokenSource enough = new();
        _received = () => enough.CancelAfter(_result.Lines.Count == 4 ? 0 : 60_000);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => SearchAsync(ct: enough.Token));
        Assert.Equal("1 2 3 4", Text);
        Assert.Equal((-1, 3), (_queries[2].Tail, Assert.Single(_queries[2].Positions).AtTicks));
        Assert.Empty(_queries[2].Search.ServiceIds);
    }

    [Fact]
    public async Task Stops_following_at_the_end_of_the_range()
    {
        AddNode(1, [Lines(1, 1), CaughtUp]);
        _request.Follow = true;
        _request.Search.UntilTicks = TimeProvider.System.GetUtcNow().AddSeconds(0.3).UtcTicks;
        await SearchAsync();
        Assert.Equal("1", Text);
    }

    [Fact]
    public void Refuses_a_bad_pattern_and_a_service_outside_the_scope()
    {
        Assert.Equal(
            StatusCode.NotFound,
            Assert
                .Throws<RpcException>(() =>
                    LogSelection.Of(_request, new() { Stacks = ["*"] }, _state, TimeProvider.System)
                )
                .StatusCode
        );
        _request.Search.Matches.Add(new LogMatch { Pattern = "(" });
        Assert.Equal(
            StatusCode.InvalidArgument,
            Assert.Throws<RpcException>(() => LogSelection.Of(_request, null, _state, TimeProvider.System)).StatusCode
        );
    }

    [Fact]
    public void Remembers_only_the_latest_removed_nodes_and_none_below_the_third_level()
    {
        for (ulong node = 1; node <= RemovedNode.MaxCount + 5; node++)
        {
            _state.Put(StoreRows.Node(node));
            NodeCommands.Remove(_state, new(node), force: true);
        }

        Assert.Equal(RemovedNode.MaxCount, _state.RemovedNodes.Count());
        Assert.All(_state.RemovedNodes, removed => Assert.Equal(removed, RowCodec.ToModel(RowCodec.ToProto(removed))));

        WorkingTransaction older = new(StoreSnapshot.Empty, _state.Now);
        older.Put(StoreRows.Cluster() with { FeatureLevel = FeatureLevels.Second });
        older.Put(StoreRows.Node(1));
        Assert.True(NodeCommands.Remove(older, new(1), force: true).IsOk);
        Assert.Empty(older.RemovedNodes);
    }

    Task IAsyncStreamWriter<LogBatch>.WriteAsync(LogBatch message, CancellationToken cancellationToken)
    {
        _result.MergeFrom(message);
        _received?.Invoke();
        return Task.CompletedTask;
    }

    Task IAsyncStreamWriter<LogBatch>.WriteAsync(LogBatch message) =>
        ((IAsyncStreamWriter<LogBatch>)this).WriteAsync(message, CancellationToken.None);

    /// <summary>The text of each line is its time.</summary>
    private static LogBatch Lines(ulong task, params int[] times) =>
        new()
        {
            Lines =
            {
                times.Select(time => new LogLine
                {
                    TaskId = new TaskId(task).ToString(),
                    AtTicks = time,
                    Data = ByteString.CopyFromUtf8($"{time}"),
                }),
            },
        };

    private static LogBatch Retained(ulong task, params int[] times)
    {
        LogBatch batch = Lines(task, times);
        batch.Sources.Add(LogCodec.ToProto(new LogSource(new(task), default, new(1), "web", 1, "")));
        return batch;
    }

    /// <summary>Takes an answer for each query. Null means not connected; an answer without its end hangs.</summary>
    private void AddNode(ulong id, LogBatch[]? first, params LogBatch[]?[] later)
    {
        _state.Put(StoreRows.Node(id) with { Status = new() { State = NodeState.Ready } });
        _answers[new NodeId(id).ToString()] = new([first, .. later]);
    }

    private Task SearchAsync(TimeSpan? maxSilence = null, CancellationToken ct = default)
    {
        Observed<StoreSnapshot> committed = new(_state.Seal());
        TimeProvider time = TimeProvider.System;
        NodeLogClient nodes = new(AnswerAsync, null!, committed, time)
        {
            MaxSilence = maxSilence ?? TimeSpan.FromMinutes(1),
        };
        return new ClusterLogSearch(
            LogSelection.Of(_request, _scope, committed.Current, time),
            nodes,
            committed,
            time
        ).RunAsync(this, ct);
    }

    private async Task<bool> AnswerAsync(
        ExecStart start,
        IAsyncStreamReader<ExecInput> input,
        IAsyncStreamWriter<ExecOutput> output,
        CancellationToken ct
    )
    {
        lock (_queries)
        {
            _queries.Add(start.LogQuery);
        }

        if (!_answers[start.NodeId].TryDequeue(out LogBatch[]? batches) || batches is null)
        {
            return false;
        }

        foreach (LogBatch batch in batches)
        {
            await output.WriteAsync(new ExecOutput { Stdout = batch.ToByteString() }, ct);
        }

        await Task.Delay(
            batches is [.., { CaughtUp: true }] ? TimeSpan.Zero : Timeout.InfiniteTimeSpan,
            TimeProvider.System,
            ct
        );
        return true;
    }
}
