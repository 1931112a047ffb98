using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.Agents;
using Cluster.Simulation.World;

namespace Cluster.Simulation.Invariants;

/// <summary>Checks that a node restarts containers without a leader, and only those that it may.</summary>
internal static class LocalRestartChecks
{
    /// <summary>Longer than a node waits for a leader.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    /// <summary>Called when a task that has had a process gets another.</summary>
    public static void Restarted(SimulationWorld world, AgentNode node, TaskId taskId)
    {
        world.Counts.Add("agent: restart without a leader");
        if (world.History.Head.GetTask(taskId) is not { } task)
        {
            return;
        }

        bool isJob = world.History.Head.GetService(task.ServiceId)!.Spec.Mode.IsJob();
        bool hasReportedEnd = task.Status.State is TaskState.Failed or TaskState.Complete;
        BreachException.Require(
            !isJob && !hasReportedEnd,
            Breach.ContainerTwice,
            $"{node.Name} restarts task {Short.Of(taskId)}"
        );
    }

    /// <summary>If no leader learns of this crash, the node must act after the policy's delay.</summary>
    public static void Crashed(SimulationWorld world, AgentNode node, TaskId taskId)
    {
        if (!node.IsRunning || node.Core.StatusOf(taskId) is not { IsReady: true, LocalRestarts: null })
        {
            return;
        }

        var core = node.Core;
        TaskAssignment? task = core.Assigned.FirstOrDefault(one => one.TaskId == taskId);
        if (
            task
            is not {
                DesiredState: TaskState.Running,
                Restart.MaxAttempts: 0,
                Template.Container: { Mounts.IsEmpty: true, Secrets.IsEmpty: true }
            }
        )
        {
            return;
        }

        world.Queue.Schedule(task.Restart.Delay + Patience, Check);

        void Check()
        {
            bool isSameAgent = node.IsRunning && node.Core == core && core.Assigned.Contains(task);
            bool isUnheard = !world.History.WasRewound && world.History.Head.GetTask(taskId) is { CanServe: true };
            bool isLeftAlone = core.StatusOf(taskId) is { IsReady: false, LocalRestarts: null };
            BreachException.Require(
                !(isSameAgent && isUnheard && isLeftAlone),
                Breach.NotRestarted,
                $"{node.Name} has not restarted task {Short.Of(taskId)}"
            );
        }
    }
}
