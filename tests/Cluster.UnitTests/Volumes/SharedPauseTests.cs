using System.Runtime.CompilerServices;
using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Api.Calls;
using Cluster.UnitTests.Cli.Fakes;
using Google.Protobuf;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Volumes;

/// <summary>
/// Three nodes each have a member. While none is paused, all write the same growing number, so their copies are equal
/// only if they are of one instant.
/// </summary>
public sealed class SharedPauseTests : IDisposable
{
    private static readonly string[] Copies = ["copy", "second", "third", "fourth"];

    private readonly Member[] _members = [new("a"), new("b"), new("c")];
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(5), TimeProvider.System);
    private readonly Lock _writing = new();
    private int _number;

    public SharedPauseTests() => Array.ForEach(_members, member => member.Node.OnClockRead = Write);

    public void Dispose()
    {
        Array.ForEach(_members, static member => member.Node.Dispose());
        _limit.Dispose();
    }

    [Fact]
    public async Task The_copies_of_all_nodes_are_of_one_instant()
    {
        await Task.WhenAll(Start(CloneAs("copy")));

        AssertOneInstant("copy", _members);
    }

    [Fact]
    public async Task Requests_for_the_same_volumes_do_not_wait_for_each_other_for_ever()
    {
        await Task.WhenAll(Copies.SelectMany(copy => Start(CloneAs(copy))));

        Assert.All(Copies, copy => AssertOneInstant(copy, _members));
    }

    [Fact]
    public async Task A_node_without_containers_takes_part()
    {
        _members[1].Node.Running.Clear();

        await Task.WhenAll(Start(CloneAs("copy")));

        AssertOneInstant("copy", [_members[0], _members[2]]);
    }

    [Fact]
    public async Task The_others_go_on_without_a_node_that_fails()
    {
        Directory.Delete(_members[0].Node.Store.PathOf("db"), recursive: true);
        _members[0].Node.Running.Clear();

        Task[] calls = Start(CloneAs("copy"));

        await Assert.ThrowsAsync<RuntimeException>(() => calls[0]);
        await Task.WhenAll(calls[1..]);
        AssertOneInstant("copy", _members[1..]);
    }

    [Fact]
    public async Task Containers_do_not_stay_paused_for_a_late_node_and_all_try_again()
    {
        // The last node hears that it may pause only when the first has paused and given up.
        bool wasLate = false;
        _members[2].BeforeAnswer = async (turns, steps) =>
        {
            if (!wasLate && turns == 2 && steps == 1)
            {
                wasLate = true;
                await UntilAsync(() => _members[0].IsPaused);
                await UntilAsync(() => !_members[0].IsPaused && !_members[1].IsPaused);
                Write();
            }
        };

        await Task.WhenAll(Start(CloneAs("copy")));

        Assert.True(wasLate);
        AssertOneInstant("copy", _members);
    }

    [Fact]
    public async Task A_node_that_loses_its_caller_in_the_pause_resumes_and_keeps_no_snapshot()
    {
        _members[0].BeforeAnswer = static (turns, steps) =>
            turns == 2 && steps == 2 ? throw new EndOfStreamException() : Task.CompletedTask;

        Task[] calls = Start(new() { Action = V1.VolumeAction.Take, Snapshot = "all" });

        await Assert.ThrowsAsync<EndOfStreamException>(() => calls[0]);
        await Task.WhenAll(calls[1..]);
        Assert.False(_members[0].IsPaused);
        Assert.Empty(await _members[0].Node.Snapshots.ListAsync(_limit.Token));
    }

    private static V1.VolumeRequest CloneAs(string copy) => new() { Action = V1.VolumeAction.Clone, NewVolume = copy };

    private static void AssertOneInstant(string copy, Member[] members) =>
        Assert.NotEqual("0", Assert.Single(members.Select(member => member.Node.Run("cat n", copy)).Distinct()));

    private Task[] Start(V1.VolumeRequest request)
    {
        IReadOnlyDictionary<string, SharedPause.Participant> pause = SharedPause.Of(
            _members.Select(static one => one.Id)
        );
        byte[] message = new V1.VolumeRequest(request) { Volume = "db", SharesPause = true }.ToByteArray();
        return [.. _members.Select(member => Task.Run(() => CallAsync(member)))];

        async Task CallAsync(Member member)
        {
            using SharedPause.Participant participant = pause[member.Id];
            await member.Requests.ServeAsync(message, new Caller(participant, member), _limit.Token);
        }
    }

    private void Write()
    {
        lock (_writing)
        {
            Member[] running = Array.FindAll(_members, static member => member.Node.Running.Count > 0);
            if (!running.Any(static member => member.IsPaused))
            {
                _number++;
                Array.ForEach(running, member => File.WriteAllText(member.File, $"{_number}"));
            }
        }
    }

    private async Task UntilAsync(Func<bool> holds)
    {
        while (!holds())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, _limit.Token);
        }
    }

    private sealed class Member
    {
        private readonly string _freezer;

        public Member(string id)
        {
            Id = id;
            Node.Run("printf 0 >n");
            _freezer = Path.Combine(Node.RunDirectory, "freezer.state");
            System.IO.File.WriteAllText(_freezer, "THAWED");
            Node.Running.Add(_freezer);
            Node.Unused.UnionWith(Copies);
            Requests = new(new FakeVolumes(), Node.Snapshots, null);
        }

        public string Id { get; }

        public SnapshotNode Node { get; } = new();

        public VolumeRequests Requests { get; }

        public string File => Path.Combine(Node.Store.PathOf("db"), "n");

        public bool IsPaused => System.IO.File.ReadAllText(_freezer).Trim() != "THAWED";

        /// <summary>Gets how often the node has asked for a turn, and how many steps it has sent since.</summary>
        public Func<int, int, Task> BeforeAnswer { get; set; } = static (_, _) => Task.CompletedTask;
    }

    private sealed class Caller(SharedPause.Participant participant, Member member) : IExecClient
    {
        private int _turns;
        private int _steps;

        public async IAsyncEnumerable<ExecInput> ReadAsync([EnumeratorCancellation] CancellationToken ct)
        {
            await foreach (V1.ExecInput answer in participant.Answers.ReadAllAsync(ct))
            {
                await member.BeforeAnswer(_turns, _steps);
                yield return new ExecInput.Typed(new byte[] { 0 });
                yield return new ExecInput.Typed(answer.Data.Memory);
            }
        }

        public Task WriteAsync(ContainerStream stream, ReadOnlyMemory<byte> data, CancellationToken ct)
        {
            bool asksForTurn = V1.PauseStep.Parser.ParseFrom(data.Span).Kind == V1.PauseStep.Types.Kind.InTurn;
            _turns += asksForTurn ? 1 : 0;
            _steps = asksForTurn ? 0 : _steps + 1;
            participant.Receive(new() { Stderr = ByteString.CopyFrom(data.Span) });
            return Task.CompletedTask;
        }
    }
}
