using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.Time;
using Xunit;

namespace Cluster.UnitTests.Agent.Standalone;

public sealed class ContainerStateMachineTests
{
    private static readonly ClusterTime Start = new(TimeSpan.FromDays(1).Ticks);

    [Fact]
    public void Starts_runs_ends_and_is_cleared()
    {
        StandaloneContainer container = New(LocalRestart.Never);
        Assert.IsType<LocalStep.Rest>(container.Next(null, Start));
        container = container.Start();
        Assert.IsType<LocalStep.Start>(container.Next(null, Start));
        container = container.Started(7, ["172.31.0.2"], Start);
        Assert.Equal((LocalState.Running, 7, Start), (container.Status.State, container.Status.Pid, container.Status.StartedAt));
        Assert.IsType<LocalStep.Watch>(container.Next(null, Start));
        container = container.Exited(3, isOutOfMemory: true, After(5));
        LocalStatus ended = container.Status;
        Assert.Equal((LocalState.Exited, 3, true, 0), (ended.State, ended.ExitCode, ended.WasOutOfMemory, ended.Pid));
        Assert.Empty(container.Status.Addresses);
        Assert.IsType<LocalStep.Clear>(container.Next(null, After(5)));
        Assert.IsType<LocalStep.Rest>(container.Cleared().Next(null, After(5)));
    }

    [Theory]
    [InlineData(LocalRestart.Never, 0, 1, false)]
    [InlineData(LocalRestart.OnFailure, 0, 0, false)]
    [InlineData(LocalRestart.OnFailure, 0, 1, true)]
    [InlineData(LocalRestart.Always, 0, 0, true)]
    [InlineData(LocalRestart.UnlessStopped, 0, 1, true)]
    public void Starts_again_by_itself_as_its_policy_says(LocalRestart restart, int attempts, int exitCode, bool isRestarted)
    {
        StandaloneContainer ended = Running(restart, attempts).Exited(exitCode, isOutOfMemory: false, After(1));
        Assert.Equal(isRestarted ? LocalState.Restarting : LocalState.Exited, ended.Status.State);
    }

    [Fact]
    public void Waits_twice_as_long_after_each_failure_and_begins_anew_after_a_good_run()
    {
        StandaloneContainer container = Running(LocalRestart.Always);
        ClusterTime now = Start;
        List<double> delays = [];
        for (int i = 0; i < 12; i++)
        {
            container = container.Exited(1, isOutOfMemory: false, now).Cleared();
            delays.Add(container.Status.RestartDelay.TotalSeconds);
            LocalStep.Pause pause = Assert.IsType<LocalStep.Pause>(container.Next(null, now));
            now = pause.Until;
            Assert.IsType<LocalStep.Start>(container.Next(null, now));
            Assert.IsType<LocalStep.Start>(container.Next(null, now + TimeSpan.FromHours(-2))); // somebody has set the clock right
            container = container.Started(1, [], now);
        }

        Assert.Equal([0.1, 0.2, 0.4, 0.8, 1.6, 3.2, 6.4, 12.8, 25.6, 51.2, 60, 60], delays.Select(static delay => Math.Round(delay, 3)));
        Assert.Equal(12, container.Status.Restarts);
        Assert.Equal(0.1, container.Exited(1, isOutOfMemory: false, now + TimeSpan.FromSeconds(10)).Status.RestartDelay.TotalSeconds);
    }

    [Fact]
    public void A_kill_causes_no_stop_event()
    {
        static IEnumerable<LocalAction> AtEnd(StandaloneContainer ending) =>
            ContainerStateMachine.Between(ending, ending.Exited(137, isOutOfMemory: false, Start));
        StandaloneContainer running = Running(LocalRestart.Always), killed = running.Kill(Start);
        Assert.Equal([LocalAction.Die], AtEnd(killed));
        Assert.Equal([LocalAction.Die, LocalAction.Stop], AtEnd(running.Stop(Start).Kill(Start)));
        StandaloneContainer again = killed.Exited(137, isOutOfMemory: false, Start).Start().Started(1, [], Start);
        Assert.Equal([LocalAction.Die, LocalAction.Stop], AtEnd(again.Stop(Start)));
    }

    [Fact]
    public void People_hear_when_its_health_changes()
    {
        StandaloneContainer running = Running(LocalRestart.Never), starting = In(LocalHealthState.Starting), healthy = In(LocalHealthState.Healthy);
        StandaloneContainer In(LocalHealthState state) => running with { Status = running.Status with { Health = new LocalHealth(state, 0, []) } };
        Assert.Empty(ContainerStateMachine.Between(running, starting));
        Assert.Equal([LocalAction.Health], ContainerStateMachine.Between(starting, healthy));
        Assert.Empty(ContainerStateMachine.Between(healthy, healthy));
        Assert.Equal([LocalAction.Health], ContainerStateMachine.Between(healthy, In(LocalHealthState.Unhealthy)));
    }

    [Fact]
    public void Gives_up_after_as_many_attempts_as_it_has()
    {
        StandaloneContainer container = Running(LocalRestart.OnFailure, attempts: 2);
        for (int i = 0; i < 2; i++) container = container.Exited(1, isOutOfMemory: false, After(1)).Started(1, [], After(2));
        Assert.Equal(LocalState.Exited, container.Exited(1, isOutOfMemory: false, After(3)).Status.State);
        Assert.Equal(0, container.Exited(1, isOutOfMemory: false, After(3)).Start().Status.Restarts);
    }

    [Fact]
    public void Stays_stopped_when_somebody_has_stopped_it()
    {
        StandaloneContainer stopping = Running(LocalRestart.Always).Stop(After(1));
        StopOptions options = new("SIGINT", TimeSpan.FromSeconds(3));
        Assert.Equal(new LocalStep.Stop(options), stopping.Next(options, After(1)));
        Assert.Equal(new LocalStep.Stop(new StopOptions(null, TimeSpan.FromSeconds(10))), stopping.Next(null, After(1)));
        Assert.Equal(LocalState.Exited, stopping.Exited(143, isOutOfMemory: false, After(2)).Status.State);

        StandaloneContainer restarting = Running(LocalRestart.Always).Exited(1, isOutOfMemory: false, After(1));
        Assert.Equal((LocalState.Exited, 1), (restarting.Stop(After(2)).Status.State, restarting.Stop(After(2)).Status.ExitCode));
    }

    [Fact]
    public void Goes_by_itself_when_it_has_ended_or_could_not_be_started()
    {
        StandaloneContainer container = New(LocalRestart.Never) with { Spec = New(LocalRestart.Never).Spec with { IsRemovedAtEnd = true } };
        StandaloneContainer ended = container.Start().Started(1, [], Start).Exited(2, isOutOfMemory: false, After(1));
        Assert.Equal((LocalState.Removing, 2), (ended.Status.State, ended.Status.ExitCode));
        Assert.IsType<LocalStep.Remove>(ended.Next(null, After(1)));
        StandaloneContainer failed = container.Start().StartFailed("no such program", Start);
        Assert.Equal((LocalState.Removing, "no such program"), (failed.Status.State, failed.Status.Error));
    }

    [Fact]
    public void Does_not_go_by_itself_when_it_is_to_start_again()
    {
        StandaloneContainer container = New(LocalRestart.Never) with { Spec = New(LocalRestart.Never).Spec with { IsRemovedAtEnd = true } };
        StandaloneContainer again = container.Start().Started(1, [], Start).Stop(After(1), isStartedAgain: true)
            .Exited(143, isOutOfMemory: false, After(2));
        Assert.Equal(LocalState.Exited, again.Status.State);
        again = again.Start().Started(1, [], After(3));
        Assert.Equal(LocalState.Removing, again.Stop(After(4)).Exited(143, isOutOfMemory: false, After(5)).Status.State);
    }

    [Fact]
    public void Who_still_reads_has_all_the_time_unless_somebody_waits()
    {
        StandaloneContainer ended = Running(LocalRestart.Never).Exited(0, isOutOfMemory: false, After(1));
        Assert.Equal(new LocalStep.Clear(Timeout.InfiniteTimeSpan), ended.Next(null, After(1)));
        Assert.NotEqual(new LocalStep.Clear(Timeout.InfiniteTimeSpan), ended.Start().Next(null, After(1)));
        Assert.NotEqual(new LocalStep.Remove(Timeout.InfiniteTimeSpan), ended.Remove().Next(null, After(1)));

        StandaloneContainer running = Running(LocalRestart.Never);
        running = running with { Spec = running.Spec with { IsRemovedAtEnd = true } };
        ended = running.Exited(0, isOutOfMemory: false, After(1));
        Assert.Equal(new LocalStep.Remove(Timeout.InfiniteTimeSpan), ended.Next(null, After(1)));
        StandaloneContainer stopped = running.Stop(After(1)).Exited(0, isOutOfMemory: false, After(2));
        foreach (StandaloneContainer hurried in new[] { stopped, ended.Stop(After(2)), ended.Remove() })
            Assert.NotEqual(new LocalStep.Remove(Timeout.InfiniteTimeSpan), Assert.IsType<LocalStep.Remove>(hurried.Next(null, After(2))));
    }

    [Fact]
    public void Who_starts_it_hears_of_a_failure_and_one_by_itself_counts_as_an_end()
    {
        StandaloneContainer failed = New(LocalRestart.Always).Start().StartFailed("port 80 is taken", Start);
        Assert.Equal((LocalState.Created, 127, "port 80 is taken"), (failed.Status.State, failed.Status.ExitCode, failed.Status.Error));
        StandaloneContainer again = Running(LocalRestart.Always).Exited(1, isOutOfMemory: false, After(1)).StartFailed("port 80 is taken", After(2));
        Assert.Equal((LocalState.Restarting, 2), (again.Status.State, again.Status.Restarts));
    }

    [Theory]
    [InlineData(LocalRestart.Never, RuntimeTaskState.Running, false, LocalState.Running)]
    [InlineData(LocalRestart.Never, RuntimeTaskState.Stopped, false, LocalState.Running)] // waiting for its end tells how it was
    [InlineData(LocalRestart.Never, RuntimeTaskState.Absent, true, LocalState.Exited)]
    [InlineData(LocalRestart.UnlessStopped, RuntimeTaskState.Absent, true, LocalState.Restarting)]
    [InlineData(LocalRestart.OnFailure, RuntimeTaskState.Absent, true, LocalState.Restarting)]
    public void Is_adopted_as_the_machine_has_it(LocalRestart restart, RuntimeTaskState found, bool isNewBoot, LocalState expected)
    {
        StandaloneContainer container = Running(restart);
        StandaloneContainer adopted = container.Adopt(new RuntimeTask(container.Id, found, 1, null), isNewBoot, After(9));
        Assert.Equal(expected, adopted.Status.State);
        if (expected != LocalState.Running) Assert.Equal(ContainerStateMachine.UnseenExitCode, adopted.Status.ExitCode);
    }

    [Theory]
    [InlineData(LocalRestart.Always, true, LocalState.Restarting)]
    [InlineData(LocalRestart.Always, false, LocalState.Exited)]
    [InlineData(LocalRestart.UnlessStopped, true, LocalState.Exited)]
    public void A_restart_of_the_machine_starts_what_was_stopped_only_where_that_is_always(LocalRestart restart, bool isNewBoot, LocalState expected)
    {
        StandaloneContainer stopped = Running(restart).Stop(After(1)).Exited(0, isOutOfMemory: false, After(1));
        Assert.Equal(expected, stopped.Adopt(null, isNewBoot, After(9)).Status.State);
    }

    [Fact]
    public void A_start_that_was_cut_off_is_done_again()
    {
        StandaloneContainer starting = New(LocalRestart.Never).Start().Adopt(null, isNewBoot: false, After(1));
        Assert.IsType<LocalStep.Clear>(starting.Next(null, After(1)));
        Assert.IsType<LocalStep.Start>(starting.Cleared().Next(null, After(1)));
    }

    private static ClusterTime After(double seconds) => Start + TimeSpan.FromSeconds(seconds);

    private static StandaloneContainer Running(LocalRestart restart, int attempts = 0) => New(restart, attempts).Start().Started(1, [], Start);

    private static StandaloneContainer New(LocalRestart restart, int attempts = 0) => new(
        new TaskId(5),
        new StandaloneSpec { Name = "c", Container = new ContainerSpec { Image = "lab/web:1" }, Restart = restart, RestartAttempts = attempts },
        "sha256:0", Start, new LocalStatus { IsClear = true });
}
