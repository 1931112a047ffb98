using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>What a job's row says of its runs.</summary>
public sealed class JobHistoryTests
{
    private readonly ControlScene _scene = new(); // its time begins at midnight

    public JobHistoryTests() => _scene.AddNode();

    [Fact]
    public void Tells_when_a_run_was_due_began_and_ended_and_how()
    {
        ServiceId job = Create("0 * * * *");
        _scene.Advance(TimeSpan.FromHours(1));
        _scene.AgentsObey();
        Assert.Equal(new JobRun { Run = Job(job).Run, DueAt = At(1), StartedAt = At(1) }, Job(job).Runs.Single());

        _scene.Advance(TimeSpan.FromMinutes(30));
        End(job, TaskState.Complete);
        Assert.Equal(
            new JobRun { Run = Job(job).Run, DueAt = At(1), StartedAt = At(1), EndedAt = At(1.5), State = JobRunState.Completed, Succeeded = 1 },
            Job(job).Runs.Single());

        _scene.Advance(TimeSpan.FromMinutes(30));
        _scene.AgentsObey();
        End(job, TaskState.Failed, "task: non-zero exit (3)");
        Assert.Equal(
            (JobRunState.Failed, 0, 1, "task: non-zero exit (3)"),
            (Job(job).Runs[1].State, Job(job).Runs[1].Succeeded, Job(job).Runs[1].Failed, Job(job).Runs[1].Message));
    }

    [Fact]
    public void Is_written_with_what_ends_the_run_and_once()
    {
        ServiceId job = Create(schedule: null, replicas: 2);
        _scene.AgentsObey();
        TaskRecord[] tasks = [.. _scene.CurrentOf(job)];
        _scene.Report(tasks[0], TaskState.Complete);
        _scene.Settle();
        Assert.Equal(JobRunState.Running, Job(job).Runs.Single().State);

        _scene.Report(tasks[1], TaskState.Complete);
        Assert.True(_scene.Pass());
        Assert.Contains(_scene.LastPass, change => change.After is TaskRecord { DesiredState: TaskState.Shutdown });
        Assert.Contains(_scene.LastPass, change => change.After is ServiceRecord { Job.Present: { State: JobRunState.Completed, Succeeded: 2 } });
        _scene.Loops.Rebuild(_scene.State);
        Assert.False(_scene.Pass());
    }

    [Fact]
    public void Says_why_a_run_was_left_out_and_does_not_forget_the_one_that_goes_on()
    {
        ServiceId job = Create("* * * * *");
        _scene.Advance(TimeSpan.FromMinutes(1));
        _scene.AgentsObey();
        _scene.Advance(TimeSpan.FromHours(1));
        Assert.Equal(20, Job(job).Runs.Count);
        Assert.Equal((JobRunState.Running, At(1.0 / 60)), (Job(job).Runs[0].State, Job(job).Runs[0].StartedAt));
        JobRun last = Job(job).Runs[^1];
        Assert.Equal((JobRunState.Skipped, At(61.0 / 60), true), (last.State, last.DueAt, last.StartedAt.IsNone));
        Assert.Contains("was still active", last.Message, StringComparison.Ordinal);

        End(job, TaskState.Complete);
        Assert.Equal(JobRunState.Completed, Job(job).Runs[0].State);
    }

    [Fact]
    public void Says_that_nobody_led()
    {
        ServiceId job = Create("0 * * * *", change: schedule => schedule with { Missed = MissedRunPolicy.Skip });
        _scene.Sleep(TimeSpan.FromHours(1.5));
        _scene.Settle();
        Assert.Equal(
            new JobRun { DueAt = At(1), EndedAt = At(1.5), State = JobRunState.Skipped, Message = "no manager started it in time" },
            Job(job).Runs.Single());
    }

    [Fact]
    public void Tells_how_far_a_run_was_when_the_next_one_took_its_place()
    {
        ServiceId job = Create("0 * * * *", replicas: 3, change: schedule => schedule with { Overlap = OverlapPolicy.Replace });
        _scene.Advance(TimeSpan.FromHours(1));
        _scene.AgentsObey();
        _scene.Report(_scene.CurrentOf(job)[0], TaskState.Complete);
        _scene.Report(_scene.CurrentOf(job)[1], TaskState.Failed);
        _scene.Advance(TimeSpan.FromHours(1));
        Assert.Equal([JobRunState.Cancelled, JobRunState.Running], Job(job).Runs.Select(run => run.State));
        Assert.Equal((1, 1, At(2)), (Job(job).Runs[0].Succeeded, Job(job).Runs[0].Failed, Job(job).Runs[0].EndedAt));
    }

    [Fact]
    public void Goes_on_with_what_comes_late()
    {
        ServiceId job = Create(schedule: null);
        _scene.AgentsObey();
        End(job, TaskState.Complete);
        _scene.Scale(job, 2);
        _scene.AgentsObey();
        Assert.Equal(JobRunState.Running, Job(job).Runs.Single().State);
        End(job, TaskState.Complete);
        Assert.Equal((JobRunState.Completed, 2), (Job(job).Runs.Single().State, Job(job).Runs.Single().Succeeded));
    }

    [Fact]
    public void Has_failed_on_a_node_that_is_lost_until_that_is_back()
    {
        NodeId lost = _scene.AddNode("lost");
        ServiceId job = Create("0 * * * *", mode: ServiceMode.GlobalJob);
        _scene.Advance(TimeSpan.FromHours(1));
        _scene.AgentsObey();
        TaskRecord there = _scene.CurrentOf(job).Single(task => task.NodeId == lost);
        _scene.SetState(lost, NodeState.Down);
        _scene.Report(_scene.CurrentOf(job).Single(task => task.NodeId != lost), TaskState.Complete);
        _scene.Settle();
        JobRun run = Job(job).Runs.Single();
        Assert.Equal((JobRunState.Failed, 1, 1, "its node is down"), (run.State, run.Succeeded, run.Failed, run.Message));

        _scene.SetState(lost, NodeState.Ready);
        _scene.Settle();
        Assert.Equal(JobRunState.Running, Job(job).Runs.Single().State);
        _scene.Report(there, TaskState.Complete);
        _scene.Settle();
        Assert.Equal((JobRunState.Completed, 2), (Job(job).Runs.Single().State, Job(job).Runs.Single().Succeeded));
    }

    private static ClusterTime At(double hours) => ControlScene.Start + TimeSpan.FromHours(hours);

    private ServiceId Create(
        string? schedule, int replicas = 1, ServiceMode mode = ServiceMode.ReplicatedJob, Func<JobSchedule, JobSchedule>? change = null)
    {
        ServiceId id = _scene.AddService("job", replicas, spec => spec with
        {
            Mode = mode,
            Restart = new RestartPolicy { Condition = RestartCondition.None },
            Schedule = schedule is null ? null : (change ?? (same => same))(new JobSchedule { Cron = schedule }),
        });
        _scene.Settle();
        return id;
    }

    private JobStatus Job(ServiceId job) => _scene.State.GetService(job)!.Job!;

    private void End(ServiceId job, TaskState state, string error = "")
    {
        foreach (TaskRecord task in _scene.CurrentOf(job)) _scene.Report(task, state, error);
        _scene.Settle();
    }
}
