using Cluster.Api.Codec;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Managers;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Invariants;

/// <summary>What nodes are told to hold, and what they hold.</summary>
internal sealed class AssignmentChecks(SimulationWorld world)
{
    /// <summary>What a manager keeps up to date with changes is what it would make anew.</summary>
    public void Check(ManagerMachine machine)
    {
        if (machine.Process is not { } process) return;
        StoreSnapshot state = process.Control.Published;
        FileChecks.CheckPlaces(
            state, state.Nodes.SelectMany(node => process.Sessions.Assignments.Of(node.Id).Items.Select(item => (node.Id, item.Key))));
        ClusterAssignments fresh = ClusterAssignments.Of(state);
        foreach (NodeId id in state.Nodes.Select(node => node.Id))
        {
            BreachException.Require(
                fresh.Of(id).Digest == process.Sessions.Assignments.Of(id).Digest,
                Breach.CachesDiffer,
                $"{machine.Address} at v{state.Version} tells node {Short.Of(id)} to hold "
                    + $"{string.Join(", ", process.Sessions.Assignments.Of(id).Items)} instead of {string.Join(", ", fresh.Of(id).Items)}");
        }
    }

    public static void CheckDisk(AgentNode agent)
    {
        PackedItem? leak = agent.Stored.Items.FirstOrDefault(item => !item.Key.IsContentStored && !item.Content.IsEmpty);
        BreachException.Require(leak is null, Breach.SecretStored, $"{agent.Name} has the content of {leak} on its disk");
    }

    /// <summary>What is wrong on the machine after a calm; null: nothing.</summary>
    public string? Find(AgentNode agent, AssignmentSet assigned)
    {
        world.Counts.Add("check: holdings");
        AssignmentKey[] wanted = [.. assigned.Items.Select(item => item.Key).Order()];
        if (!agent.Core.Held.SequenceEqual(wanted))
            return $"{agent.Name} holds {string.Join(", ", agent.Core.Held.Except(wanted))} too much and lacks "
                + $"{string.Join(", ", wanted.Except(agent.Core.Held))}";
        bool isKnown = agent.Machine.Table.Networks.SequenceEqual(All<NetworkAssignment>(assigned))
            && agent.Machine.Table.Services.SequenceEqual(All<ServiceEndpoint>(assigned))
            && agent.Machine.Table.Tasks.SequenceEqual(All<TaskEndpoint>(assigned))
            && agent.Machine.Table.Nodes.SequenceEqual(All<NodeEndpoint>(assigned))
            && agent.Machine.Table.NodeAddress == (All<NodeEndpoint>(assigned).FirstOrDefault(node => node.Id == agent.Id)?.Address ?? default);
        return isKnown ? null : $"the kernel of {agent.Name} has other networks than there are";
    }

    private static IEnumerable<T> All<T>(AssignmentSet assigned) => assigned.Items.OrderBy(item => item.Key).Select(item => item.Content).OfType<T>();
}
