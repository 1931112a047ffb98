using System.Threading.Channels;
using Cluster.Api.V1;
using Cluster.Manager.Dispatcher;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Manager.Dispatcher;

/// <summary>Each test begins with as many calls under way as there may be.</summary>
public sealed class StatusRelayTests : IAsyncLifetime
{
    private readonly Channel<Call> _calls = Channel.CreateUnbounded<Call>();
    private readonly CancellationTokenSource _ending = new(TimeSpan.FromMinutes(5), TimeProvider.System);
    private readonly StatusRelay _relay;
    private Call _first = null!;

    public StatusRelayTests() => _relay = new((reports, ct) =>
    {
        Call call = new(string.Join(' ', reports.Select(static report => report.NodeId)), new());
        _calls.Writer.TryWrite(call);
        return call.Answer.Task.WaitAsync(ct);
    });

    public async Task InitializeAsync()
    {
        _ = _relay.RunAsync(_ending.Token);
        for (int i = 0; i < StatusRelay.CallsAtOnce; i++)
        {
            _ = PassAsync("earlier");
            _first = await NextCallAsync();
        }
    }

    public Task DisposeAsync() => _ending.CancelAsync();

    [Fact]
    public async Task Reports_that_wait_share_a_call_and_are_acknowledged_with_it()
    {
        Task[] reports = [PassAsync("a"), PassAsync("b"), PassAsync("c")];
        Call call = await AfterAnAnswerAsync();
        Assert.Equal("a b c", call.Nodes);
        Assert.DoesNotContain(reports, static report => report.IsCompleted);
        call.Answer.SetResult();
        await Task.WhenAll(reports);
    }

    [Theory]
    [InlineData(StatusCode.InvalidArgument)]
    [InlineData(StatusCode.Unimplemented)] // a leader of the last release
    public async Task Reports_that_are_refused_together_go_one_by_one(StatusCode refusal)
    {
        (Task bad, Task good) = (PassAsync("bad"), PassAsync("good"));
        (await AfterAnAnswerAsync()).Refuse(refusal);
        (Call one, Call other) = (await NextCallAsync(), await NextCallAsync());
        Assert.Equal(("bad", "good"), (one.Nodes, other.Nodes));
        one.Refuse(StatusCode.InvalidArgument);
        other.Answer.SetResult();
        await good;
        Assert.Equal(StatusCode.InvalidArgument, (await Assert.ThrowsAsync<RpcException>(() => bad)).StatusCode);
    }

    [Fact]
    public async Task Reports_of_many_sessions_wait_for_the_next_leader()
    {
        Task[] reports = [PassAsync("a"), PassAsync("b")];
        (await AfterAnAnswerAsync()).Refuse(StatusCode.Unavailable);
        Call again = await NextCallAsync();
        Assert.Equal("a b", again.Nodes);
        again.Answer.SetResult();
        await Task.WhenAll(reports);
    }

    [Fact]
    public async Task Without_a_leader_all_of_a_call_fail_at_last_and_later_reports_go_on()
    {
        Task[] reports = [PassAsync("a"), PassAsync("b")];
        (await AfterAnAnswerAsync()).Refuse(StatusCode.Unavailable);
        for (int i = 1; i < StatusRelay.AttemptsWithoutLeader; i++) (await NextCallAsync()).Refuse(StatusCode.Unavailable);
        foreach (Task report in reports) await Assert.ThrowsAsync<RpcException>(() => report);
        _ = PassAsync("c");
        Assert.Equal("c", (await NextCallAsync()).Nodes);
    }

    [Fact]
    public async Task The_report_of_a_session_that_has_ended_is_not_sent()
    {
        _ = _relay.PassAsync(new() { NodeId = "ended" }, new CancellationToken(canceled: true));
        _ = PassAsync("a");
        Assert.Equal("a", (await AfterAnAnswerAsync()).Nodes);
    }

    private Task PassAsync(string node) => _relay.PassAsync(new UpdateTaskStatusesRequest { NodeId = node }, _ending.Token);

    private async Task<Call> NextCallAsync() => await _calls.Reader.ReadAsync(_ending.Token);

    private Task<Call> AfterAnAnswerAsync()
    {
        _first.Answer.SetResult();
        return NextCallAsync();
    }

    private sealed record Call(string Nodes, TaskCompletionSource Answer)
    {
        public void Refuse(StatusCode code) => Answer.SetException(new RpcException(new Status(code, "refused")));
    }
}
