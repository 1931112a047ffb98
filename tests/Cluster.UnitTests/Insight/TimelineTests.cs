using Cluster.Agent.Insight;
using Cluster.Agent.Session;
using Cluster.Agent.State;
using Cluster.Agent.Tasks;
using Cluster.Manager.NodeRelay;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Insight;

/// <summary>From the changes of an agent to the steps that a manager tells.</summary>
public sealed class TimelineTests : IDisposable
{
    private static readonly TaskId Id = new(7);

    private readonly string _directory = Directory.CreateTempSubdirectory("timelines-").FullName;
    private readonly Clock _clock = new();
    private readonly TimelineFiles _files;

    public TimelineTests() => _files = new TimelineFiles(_directory, _clock);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Tells_each_step_once_with_its_time()
    {
        Store(2, Status(TaskState.Accepted, 2));
        Store(3, Status(TaskState.Preparing, 3));
        Report(4, Status(TaskState.Preparing, 3) with { Error = "no such image" });
        Report(5, Status(TaskState.Preparing, 3) with { Error = "no such image" });
        Store(6, Status(TaskState.Ready, 6));
        Store(7, Status(TaskState.Starting, 7));
        Store(8, Status(TaskState.Starting, 7, TaskStatus.AwaitingHealth));
        Store(9, Status(TaskState.Running, 9, TaskStatus.Healthy));
        Store(20, Status(TaskState.Running, 9, "draining 2") with { DrainingSince = At(20) });
        Store(21, Status(TaskState.Running, 9, "draining 1") with { DrainingSince = At(20) });
        Store(22, Status(TaskState.Shutdown, 22) with { ExitCode = 0 });
        V1.TaskTimeline timeline = Timeline(Status(TaskState.Shutdown, 22));
        Assert.Equal(
            "created 1|accepted 2|preparing 3|waiting 4 no such image|ready 6|starting 7"
                + "|started 8 waits for its health check|healthy 9|draining 20|shutdown 22 exit code 0",
            Text(timeline));
        Assert.Equal((true, false), (timeline.HasEnded, timeline.IsPartial));
    }

    [Fact]
    public void The_managers_add_what_the_node_does_not_tell()
    {
        V1.TaskTimeline pending = Timeline(Status(TaskState.Pending, 2) with { Error = "no room" });
        Assert.Equal(("created 1|pending 2 no room", false), (Text(pending), pending.IsPartial));
        V1.TaskTimeline silent = Timeline(Status(TaskState.Running, 5));
        Assert.Equal(("created 1|running 5", true), (Text(silent), silent.IsPartial));
    }

    [Fact]
    public void A_node_whose_clock_is_behind_gives_no_negative_times()
    {
        Store(-5, Status(TaskState.Accepted, -5));
        Assert.Equal("created 1|accepted 1", Text(Timeline(Status(TaskState.Accepted, -5))));
    }

    [Fact]
    public void Endless_retries_leave_room_for_the_end()
    {
        Store(2, Status(TaskState.Preparing, 2));
        for (int i = 0; i < 500; i++) Report(3, Status(TaskState.Preparing, 2) with { Error = $"attempt {i} failed" });
        Store(4, Status(TaskState.Rejected, 4) with { Error = new string('x', 1024) });
        Assert.Equal(V1.TaskState.Rejected, _files.Read(Id).Last().Status.State);
        Assert.InRange(new FileInfo(Assert.Single(Directory.GetFiles(_directory))).Length, 0, 8 << 10);
    }

    [Fact]
    public void The_file_goes_with_its_task()
    {
        Store(2, Status(TaskState.Accepted, 2));
        _files.KeepOnly([Id]);
        Assert.Single(_files.Read(Id));
        _files.Record([new AgentStateChange.RemoveItem(new AssignmentKey(AssignmentKind.Task, Id.Value))], []);
        Assert.Empty(Directory.GetFiles(_directory));
        Store(2, Status(TaskState.Accepted, 2));
        _files.KeepOnly([]);
        Assert.Empty(Directory.GetFiles(_directory));
    }

    private static ClusterTime At(int second) => ClusterTime.FromUtc(DateTimeOffset.UnixEpoch.AddSeconds(second));

    private static TaskStatus Status(TaskState state, int since, string message = "") =>
        new() { State = state, Since = At(since), Message = message };

    private static string Text(V1.TaskTimeline timeline) => string.Join('|', timeline.Steps.Select(
        step => $"{step.Name} {(new ClusterTime(step.AtTicks) - At(0)).TotalSeconds} {step.Detail}".TrimEnd()));

    private void Store(int second, TaskStatus status)
    {
        _clock.Second = second;
        _files.Record([new AgentStateChange.PutStatus(Id, status, IsCleared: false)], []);
    }

    private void Report(int second, TaskStatus status)
    {
        _clock.Second = second;
        _files.Record([], [new AgentEffect.Send(1, new AgentMessage.Statuses(1, [new TaskStatusUpdate(Id, status)]))]);
    }

    private V1.TaskTimeline Timeline(TaskStatus known) => TaskTimelines.Of(
        new TaskRecord { Id = Id, ServiceId = new(1), Template = new(1), Meta = new(1, 1, At(1), At(1)),
            Status = known },
        new V1.RecordedStatuses { Statuses = { _files.Read(Id) } });

    private sealed class Clock : TimeProvider
    {
        public int Second { get; set; }

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddSeconds(Second);
    }
}
