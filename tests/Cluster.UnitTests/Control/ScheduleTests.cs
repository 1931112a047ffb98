using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Jobs that run when it is time.</summary>
public sealed class ScheduleTests
{
    private readonly ControlScene _scene = new(); // its time begins at midnight

    public ScheduleTests() => _scene.AddNode();

    [Fact]
    public void Runs_when_it_is_time_by_the_clock_of_the_time_zone()
    {
        ServiceId job = Create(new JobSchedule { Cron = "30 3 * * *", TimeZone = "Europe/Berlin" });
        Assert.Equal(Hours(2.5), Job(job).NextAt);
        _scene.Advance(TimeSpan.FromHours(2));
        Assert.Empty(_scene.TasksOf(job));

        _scene.Advance(TimeSpan.FromHours(1));
        Assert.Equal(Hours(2.5), Job(job).StartedAt);
        Assert.Equal(Hours(26.5), Job(job).NextAt);
        Finish(job);
        _scene.Advance(TimeSpan.FromDays(1));
        Assert.Single(_scene.CurrentOf(job));
        Assert.Equal(2, _scene.TasksOf(job).Count);
    }

    [Fact]
    public void Follows_the_wall_clock_after_it_was_set_back_by_days()
    {
        ServiceId job = Create(new JobSchedule { Cron = "0 3 * * *" });
        _scene.ClockLead = TimeSpan.FromDays(100.5);
        _scene.Advance(TimeSpan.FromMinutes(10));
        Assert.Equal(Hours(3 - 100 * 24), Job(job).NextAt);

        _scene.Advance(TimeSpan.FromHours(14));
        Assert.Empty(_scene.TasksOf(job));
        Assert.Equal(TimeSpan.Zero, Job(job).Overdue(_scene.Now, _scene.ClockLead));

        _scene.Advance(TimeSpan.FromHours(1));
        Assert.Single(_scene.TasksOf(job));
        Assert.Equal(Hours(15), Job(job).Present!.DueAt);
        Assert.Equal(Hours(27 - 100 * 24), Job(job).NextAt);
    }

    [Fact]
    public void Leaves_a_run_out_while_the_one_before_goes_on()
    {
        ServiceId job = Create(new JobSchedule { Cron = "0 * * * *" });
        _scene.Advance(TimeSpan.FromHours(1));
        _scene.AgentsObey();
        _scene.Advance(TimeSpan.FromHours(1));
        Assert.Equal(Hours(1), Job(job).StartedAt);
        Assert.Contains("was still active", Job(job).Message, StringComparison.Ordinal);

        Finish(job);
        _scene.Advance(TimeSpan.FromHours(1));
        Assert.Equal(Hours(3), Job(job).StartedAt);
        Assert.Empty(Job(job).Message);
    }

    [Fact]
    public void Replaces_the_run_before_where_it_shall()
    {
        ServiceId job = Create(new JobSchedule { Cron = "0 * * * *", Overlap = OverlapPolicy.Replace });
        _scene.Advance(TimeSpan.FromHours(1));
        _scene.AgentsObey();
        TaskRecord first = _scene.CurrentOf(job).Single();
        _scene.Advance(TimeSpan.FromHours(1));
        _scene.AgentsObey();
        Assert.Equal(TaskState.Shutdown, _scene.Task(first.Id).Status.State);
        Assert.Equal(Hours(2), Job(job).StartedAt);
        Assert.Equal(TaskState.Running, _scene.CurrentOf(job).Single().Status.State);
    }

    [Theory]
    [InlineData(MissedRunPolicy.Run, 1)]
    [InlineData(MissedRunPolicy.Skip, 0)]
    public void Makes_up_once_for_what_nobody_could_begin(MissedRunPolicy missed, int tasks)
    {
        ServiceId job = Create(new JobSchedule { Cron = "0 * * * *", Missed = missed });
        _scene.Sleep(TimeSpan.FromHours(5.5));
        _scene.Settle();
        Assert.Equal(tasks, _scene.TasksOf(job).Count);
        Assert.Equal(Hours(6), Job(job).NextAt);
    }

    [Fact]
    public void Runs_at_once_when_it_is_asked_to_and_not_when_it_is_changed()
    {
        ServiceId job = Create(new JobSchedule { Cron = "0 3 * * *" });
        _scene.UpdateImage(job, "lab/web:2");
        _scene.AgentsObey();
        Assert.Empty(_scene.TasksOf(job));
        _scene.Update(job, spec => spec with { ForceUpdate = 1 });
        _scene.AgentsObey();
        Assert.Single(_scene.CurrentOf(job));
        Assert.Equal(Hours(3), Job(job).NextAt);
    }

    [Fact]
    public void Ends_with_its_schedule()
    {
        ServiceId job = Create(new JobSchedule { Cron = "0 3 * * *" });
        _scene.Update(job, spec => spec with { Schedule = null });
        _scene.Advance(TimeSpan.FromDays(2));
        Assert.Empty(_scene.TasksOf(job));
        Assert.True(Job(job).NextAt.IsNone);
    }

    [Fact]
    public void On_all_nodes_leaves_out_who_comes_when_it_is_over_and_does_not_wait_for_who_is_lost()
    {
        NodeId lost = _scene.AddNode("lost");
        ServiceId job = _scene.AddService("job", 1, _ => Spec(new JobSchedule { Cron = "0 * * * *" }) with { Mode = ServiceMode.GlobalJob });
        _scene.Advance(TimeSpan.FromHours(1));
        _scene.AgentsObey();
        Assert.Equal(2, _scene.CurrentOf(job).Count);
        _scene.SetState(lost, NodeState.Down);
        _scene.Report(_scene.CurrentOf(job).Single(task => task.NodeId != lost), TaskState.Complete);
        _scene.Settle();
        _scene.AddNode("late");
        _scene.Advance(TimeSpan.FromMinutes(30));
        Assert.Equal(2, _scene.TasksOf(job).Count);
        _scene.Advance(TimeSpan.FromMinutes(30));
        Assert.Equal(Hours(2), Job(job).StartedAt);
        Assert.Equal(3, _scene.CurrentOf(job).Count);
    }

    [Theory]
    [InlineData("every day", "", "has 2 fields, and needs 5")]
    [InlineData("x * * * *", "", "cannot be read")]
    [InlineData("H(9-1) * * * *", "", "has no value to choose")]
    [InlineData("H-5 * * * *", "", "cannot be read")]
    [InlineData("0 25 * * *", "", "Hours")]
    [InlineData("0 3 30 2 *", "", "never runs")]
    [InlineData("0 3 * * *", "Europe/Berln", "unknown time zone")]
    public void Refuses_what_never_comes(string cron, string zone, string reason)
    {
        ServiceSpec spec = Spec(new JobSchedule { Cron = cron, TimeZone = zone });
        Assert.Contains(
            reason, _scene.Refuses(t => Cluster.Control.Api.ServiceCommands.Create(t, spec, _scene.Ids)).Message, StringComparison.Ordinal);
    }

    /// <summary>
    /// The 13th and each Friday, as crontab(5) says; a field that begins with a star restricts the other one.
    /// </summary>
    [Theory]
    [InlineData("0 0 13 * 5", true)]
    [InlineData("0 0 0 13 * FRI", true)]
    [InlineData("0 0 */12 * 5", false)]
    public void Runs_on_the_days_of_either_day_field(string cron, bool isEither)
    {
        ServiceId job = Create(new JobSchedule { Cron = cron });
        IEnumerable<DateTime> days =
            Enumerable.Range(1, 1000).Select(day => ControlScene.Start.ToUtc().Date.AddDays(day))
            .Where(day => isEither
                ? day.Day == 13 || day.DayOfWeek == DayOfWeek.Friday
                : day.Day % 12 == 1 && day.DayOfWeek == DayOfWeek.Friday);
        foreach (DateTime day in days.Take(4))
        {
            Assert.Equal(day.Ticks, Job(job).NextAt.ToUtc().Ticks);
            _scene.Advance(Job(job).NextAt - _scene.Now);
        }
    }

    /// <summary>The values are fixed, because another version of the managers must choose the same times.</summary>
    [Theory]
    [InlineData("H 3 * * THU", "50 3 * * THU")]
    [InlineData("H/15 H(1-5) * * *", "5-59/15 5 * * *")]
    public void Chooses_the_value_of_H_by_the_name_of_the_job(string cron, string expected)
    {
        Assert.Equal(expected, Cluster.Control.Orchestrator.CronFields.WithoutHashes(cron, "job"));
        Assert.True(Job(Create(new JobSchedule { Cron = cron })).NextAt > _scene.Now);
    }

    private static ClusterTime Hours(double hours) => ControlScene.Start + TimeSpan.FromHours(hours);

    private static ServiceSpec Spec(JobSchedule schedule) =>
        new() { Name = "job", Mode = ServiceMode.ReplicatedJob, Schedule = schedule, Container = new ContainerSpec { Image = "lab/web:1" } };

    private ServiceId Create(JobSchedule schedule)
    {
        ServiceId id = _scene.AddService("job", 1, _ => Spec(schedule));
        _scene.Settle();
        return id;
    }

    private JobStatus Job(ServiceId job) => _scene.State.GetService(job)!.Job!;

    private void Finish(ServiceId job)
    {
        _scene.AgentsObey();
        foreach (TaskRecord task in _scene.CurrentOf(job)) _scene.Report(task, TaskState.Complete);
        _scene.Settle();
    }
}
