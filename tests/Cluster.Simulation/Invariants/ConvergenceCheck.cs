using Cluster.Agent.Runtime;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Raft.Members;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Managers;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Testing.Agent;

namespace Cluster.Simulation.Invariants;

/// <summary>Whether all is as it should be when nothing has gone wrong for a while, and if not, what is not.</summary>
internal sealed class ConvergenceCheck(SimulationWorld world, AssignmentChecks checks)
{
    /// <summary>Null: all has come right.</summary>
    public string? Find()
    {
        if (!world.Workload.IsQuiet || world.Production is { IsQuiet: false }) return "a client has no answer";
        if (world.Leader?.Process is not { } leader) return "nobody leads";
        StoreSnapshot state = world.History.Head;
        return FindInManagers(leader, state) ?? FindInNodes(state) ?? FindInServices(leader, state) ?? FindInMachines(state);
    }

    private string? FindInManagers(ManagerProcess leader, StoreSnapshot state)
    {
        if (leader.Control.Core.Sequencer is { UnacknowledgedEntries: > 0 } or { WaitingSubmissions: > 0 })
            return "the leader has entries that are not committed";
        if (!leader.Control.Core.LoopsAreIdle) return "the control loops have work";
        foreach (ManagerMachine manager in world.Managers)
        {
            bool isWanted = state.GetNode(world.AgentOf(manager).Id) is { Spec.Role: NodeRole.Manager };
            if (isWanted != manager.HasRole) return $"{manager.Address} is {(isWanted ? "to be" : "still")} a manager";
            if (!manager.HasRole) continue;
            if (manager.Process is not { } process) return $"{manager.Address} is down";
            if (!process.Raft.Core.CommittedMembership.Voters.Contains(manager.Member)) return $"{manager.Address} is no voter";
            ulong version = process.Control.Core.Replica.Committed.Version;
            if (version != state.Version) return $"{manager.Address} is at v{version} instead of v{state.Version}";
            world.History.CheckState(manager.Address, process.Control.Core.Replica.Committed);
        }

        Membership group = leader.Raft.Core.CommittedMembership;
        return group.IsJoint || group.Members.Length != world.Managers.Count(m => m.HasRole) ? $"the group is {group}" : null;
    }

    private string? FindInNodes(StoreSnapshot state)
    {
        foreach (AgentNode agent in world.Agents)
        {
            if (!agent.IsMember || !agent.IsRunning) return $"{agent.Name} is no running member";
            if (state.GetNode(agent.Id) is not { } node) return $"{agent.Name}'s node was removed, and it does not know";
            if (!agent.HasSession || !world.Managers.Any(m => m.Process?.Sessions.Find(agent.Id) is not null)) return $"{agent.Name} has no session";
            if (node.Status.State != NodeState.Ready) return $"{agent.Name}'s node is {node.Status.State}";
        }

        return state.Nodes.FirstOrDefault(n => n.Status.State == NodeState.Ready && world.Agents.All(a => a.Id != n.Id)) is { } ghost
            ? $"node {Short.Of(ghost.Id)} is ready, but there is no such agent"
            : null;
    }

    private string? FindInServices(ManagerProcess leader, StoreSnapshot state)
    {
        if (state.Stacks.FirstOrDefault(stack => stack.Removing && !StackChecks.IsHeldByOthers(state, stack)) is { } stack)
            return $"stack {stack.Name} is still being removed, and has {StackChecks.FindMember(state, stack)}";
        if (FileChecks.FindLeft(state) is { } left) return left;
        foreach (ServiceRecord service in state.Services)
        {
            if (service.Removing && !DependencyChecks.IsNeeded(state, service)) return $"{service.Spec.Name} is still being removed";
            if (service.Removing) continue;
            if (service.Update is { IsGoingOn: true } update && !WaitsForPlace(state, service) && !WaitsForOthers(state, service)
                && !WaitsForMember(state, service))
                return $"{service.Spec.Name} is still being updated: {update.Message}";
            var slots = state.TasksOfService(service.Id).Where(t => t.DesiredState < TaskState.Remove).GroupBy(t => t.Slot).ToArray();
            if (service.IsRunSkipped || service.Job is { Run: 0 }) continue;
            if (service.Job is not null && JobChecks.FindInHistory(state, service) is { } history) return $"{service.Spec.Name}: {history}";
            if (service.Spec.Mode.IsGlobal())
            {
                if (GlobalChecks.FindInNodes(state, service) is { } node) return $"{service.Spec.Name}: {node}";
                slots = [.. slots.Where(slot => GlobalChecks.IsAvailable(state, slot.First().SlotNode))];
            }
            else if (service.Spec.Mode == ServiceMode.ReplicatedJob)
            {
                if (JobChecks.FindInRun(state, service) is { } run) return $"{service.Spec.Name}: {run}";
            }
            else if (slots.Length != service.Spec.Replicas)
            {
                return $"{service.Spec.Name} has {slots.Length} slots and is to have {service.Spec.Replicas}";
            }

            foreach (var slot in slots)
            {
                if (FindInSlot(leader, state, service, [.. slot]) is { } wrong) return $"{service.Spec.Name}.{slot.Key}: {wrong}";
            }
        }

        return state.Tasks.FirstOrDefault(t => t.DesiredState > TaskState.Running && !t.Status.State.IsTerminal()
            && state.GetNode(t.NodeId) is { Status.State: NodeState.Ready }) is { } lingering
            ? $"{Short.Of(state, lingering)} is {lingering.Status.State} and desired {lingering.DesiredState}"
            : null;
    }

    private string? FindInSlot(ManagerProcess leader, StoreSnapshot state, ServiceRecord service, TaskRecord[] tasks)
    {
        TaskRecord[] current = [.. tasks.Where(t => t.DesiredState <= TaskState.Running)];
        if (current.Length == 0)
        {
            return service.Spec.Mode.IsJob() || world.History.MayEnd(service.Id)
                ? null
                : "nothing is to run, although its restart policy wants it";
        }

        if (service.Update is not ({ IsPaused: true } or { IsGoingOn: true }) && !service.Spec.Mode.IsJob()
            && current.Any(t => t.Template != service.Template))
            return "its task is not of the service's template, and no update has paused";
        bool isHeldBeside = UpdateChecks.PolicyOf(state, service).Order == UpdateOrder.StartFirst && WaitsForMember(state, service);
        if (SlotChecks.AreTwoForNothing(state, service, current.Length) && !isHeldBeside) return "it has two tasks, which nobody wants side by side";
        return current.Select(task => FindInTask(leader, state, task)).FirstOrDefault(wrong => wrong is not null);
    }

    /// <summary>Where failures are allowed, an update goes on with each slot after it has waited for the one before; that may take long.</summary>
    private static bool WaitsForPlace(StoreSnapshot state, ServiceRecord service) =>
        state.TasksOfService(service.Id).Any(t => t.DesiredState <= TaskState.Running && t.Template == service.Template
            && t.Status is { State: TaskState.New or TaskState.Pending, Error.Length: > 0 });

    /// <summary>Such an update must say what it waits for. Whether that member may be unavailable is checked with its slot.</summary>
    private static bool WaitsForMember(StoreSnapshot state, ServiceRecord service) =>
        state.TasksOfService(service.Id).Any(static task => task.Hold.Length > 0);

    private static bool WaitsForOthers(StoreSnapshot state, ServiceRecord service) => service.Gate is { HasFailed: true }
        || service.Spec.DependsOn.Any(dependency => state.FindServiceByName(dependency.Service) is { } other && IsAwaited(state, other, dependency));

    private static bool IsAwaited(StoreSnapshot state, ServiceRecord other, ServiceDependency dependency) =>
        dependency.Condition == DependencyCondition.Completed
            ? other is { IsRunSkipped: false, Job.Present.State: not JobRunState.Completed }
            : other.Update is { IsGoingOn: true }
                || !state.TasksOfService(other.Id).Any(t => t is { DesiredState: TaskState.Running, Status.State: TaskState.Running });

    private static string? FindInTask(ManagerProcess leader, StoreSnapshot state, TaskRecord current)
    {
        bool isReady = state.GetNode(current.NodeId) is { Status.State: NodeState.Ready };
        return current switch
        {
            { DesiredState: TaskState.Running, Status.State: TaskState.Running } when isReady => null,
            { Status.State: TaskState.New or TaskState.Pending } when current.Status.Error.Length > 0 => null,
            { DesiredState: TaskState.Ready } when current.StartAfter > leader.Control.Core.Now => null,
            { DesiredState: TaskState.Ready, WaitsForOthers: true }
                when state.GetService(current.ServiceId) is { } service && WaitsForOthers(state, service) => null,
            _ => $"{Short.Of(current.Id)} is {current.Status.State}, desired {current.DesiredState}, on {Short.Of(current.NodeId)}: "
                + $"{current.Status.Message} {current.Status.Error}",
        };
    }

    private string? FindInMachines(StoreSnapshot state)
    {
        ClusterAssignments assignments = ClusterAssignments.Of(state);
        foreach (AgentNode agent in world.Agents)
        {
            AssignmentSet wanted = assignments.Of(agent.Id);
            if (checks.Find(agent, wanted) is { } wrong) return wrong;
            TaskId[] assigned = [.. wanted.Tasks.Select(task => task.TaskId)];
            if (!agent.Core.Owned.Order().SequenceEqual(assigned)) return $"{agent.Name} holds other tasks than it is assigned";
            foreach ((TaskId id, SimulatedContainer container) in agent.Machine.Containers)
            {
                TaskRecord? task = state.GetTask(id);
                bool isRight = task is { Status.State: TaskState.Running }
                    ? container.State == RuntimeTaskState.Running
                    : task is { Status.State: TaskState.Ready } && container.State == RuntimeTaskState.Created;
                if (!isRight || task!.NodeId != agent.Id)
                    return $"{agent.Name} has a {container.State} container of task {Short.Of(id)}, "
                        + $"which is {task?.Status.State.ToString() ?? "gone"}";
                if (container.Pid != task.Status.Pid)
                    return $"{agent.Name} runs task {Short.Of(id)} as {container.Pid}, the managers know {task.Status.Pid}";
            }

            // Containers have gone on with what was taken back.
            if (!world.History.WasRewound && FileChecks.FindOutdated(state, agent) is { } outdated) return outdated;
            foreach (TaskRecord task in state.TasksOfNode(agent.Id))
            {
                if (task.Status.State == TaskState.Running && !agent.Machine.Containers.ContainsKey(task.Id))
                    return $"{agent.Name} has no container of {Short.Of(state, task)}, which is said to run";
            }

            if (!agent.Machine.Networks.Keys.Order().SequenceEqual(agent.Machine.Containers.Keys.Order()))
                return $"{agent.Name} has networks without containers, or the other way round";
            if (agent.Machine.TasksWithLogs.FirstOrDefault(id => !assigned.Contains(id)) is { IsNone: false } leftover)
                return $"{agent.Name} has logs of task {Short.Of(leftover)}, which nobody knows";
        }

        return null;
    }
}
