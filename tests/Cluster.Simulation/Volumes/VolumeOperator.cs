using System.Text.RegularExpressions;
using Cluster.Control.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Workload;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Volumes;

/// <summary>
/// The person who looks after the data: prunes and removes volumes, and runs the commands that waiting tasks name.
/// </summary>
internal sealed partial class VolumeOperator(SimulationWorld world, Random random)
{
    public void Start() => world.Queue.Schedule(random.Between(4, 20), () =>
        {
            if (!world.IsCalm)
            {
                Act();
                Start();
            }
        });

    /// <summary>Returns the tasks that should run and have no node.</summary>
    public static TaskRecord[] WaitingTasks(StoreSnapshot state) =>
        [.. state.Tasks.Where(static task => task is { DesiredState: <= TaskState.Running, NodeId.IsNone: true })];

    /// <summary>Runs one of the commands that the task's explanation names. Returns false if it names none.</summary>
    public bool FollowExplanation(StoreSnapshot state, TaskRecord task)
    {
        string explanation = task.Status.Error;
        world.Trace.Line("operator", $"reads about {Short.Of(state, task)}: {explanation}");
        if (RemoveNodeCommand().Match(explanation) is { Success: true } removal)
        {
            if (state.FindNodeByName(removal.Groups["node"].Value) is { } awaited)
            {
                world.Workload.RemoveByForce(awaited);
            }

            world.Counts.Add("data: awaited node is removed");
            return true;
        }

        if (AdoptCommand().Match(explanation) is { Success: true } adoption && !random.OneIn(3))
        {
            Adopt(state, task, adoption.Groups["node"].Value, adoption.Groups["volume"].Value);
            return true;
        }

        if (!explanation.Contains("--release-volumes", StringComparison.Ordinal))
        {
            return false;
        }

        world.Workload.Release(state.GetService(task.ServiceId)!);
        return true;
    }

    [GeneratedRegex("'cluster node rm (?<node>[^' ]+)'")]
    private static partial Regex RemoveNodeCommand();

    [GeneratedRegex("'cluster volume adopt --node (?<node>[^' ]+) (?<volume>[^' ]+)'")]
    private static partial Regex AdoptCommand();

    private void Act()
    {
        StoreSnapshot state = world.History.Head;
        AgentNode node = random.Pick(world.Agents);
        switch (random.Next(8))
        {
            case 0 or 1 when node.HasSession:
                Prune(state, node);
                break;
            case 2 when node.IsRunning && random.OneIn(3):
                RemoveOne(state, node);
                break;
            case > 2:
                HelpOneTask(state);
                break;
        }
    }

    /// <summary>Gives up no data while a move, a failover or the return of a node may still bring it.</summary>
    private void HelpOneTask(StoreSnapshot state)
    {
        TaskRecord[] stuck = Array.FindAll(WaitingTasks(state), task => NeedsDecision(state, task));
        if (stuck.Length > 0)
        {
            FollowExplanation(state, random.Pick(stuck));
        }
    }

    private bool NeedsDecision(StoreSnapshot state, TaskRecord task)
    {
        VolumeClaim[] claims = [.. DataPromises.KeysOf(state, task).Select(state.GetVolumeClaim).OfType<VolumeClaim>()];
        bool isImpatient = random.OneIn(6);
        return isImpatient || Array.Exists(claims, claim => VolumeProblems.Of(state, claim).Length > 0);
    }

    private void Adopt(StoreSnapshot state, TaskRecord task, string nodeName, string volume)
    {
        NodeId node = state.FindNodeByName(nodeName)?.Id ?? default;
        VolumeClaimKey key = DataPromises.KeysOf(state, task).First(one => one.Volume == volume);
        string formerNode = state.GetVolumeClaim(key)?.NodeId.ToString() ?? "";
        RequestId request = new(world.Ids.Next());
        world.Data!.Promises.Allow(request);
        world.Workload.Issue(
            new Operation(
                "volume.adopt",
                $"adopt {volume} on {Short.Of(node)}",
                request,
                transaction =>
                    WorkloadDriver.IdOf(VolumeAdoption.Adopt(transaction, volume, node, formerNode), _ => node.Value),
                static (_, _) => true
            )
        );
    }

    /// <summary>The twin of VolumePruner, for <c>volume prune --all</c>.</summary>
    private void Prune(StoreSnapshot state, AgentNode node)
    {
        ServiceVolumeNames named = new(state.Services);
        foreach (string name in node.Disk!.UnusedVolumes())
        {
            if (named.ServicesOf(name).Length > 0)
            {
                world.Counts.Add("data: prune keeps an unused volume");
                continue;
            }

            // The user has agreed to lose only what no service mounts.
            bool isWanted = state.Services.Any(service => !service.Removing && Mounts(service, name));
            world.Counts.Add("data: pruned");
            node.Disk.RemoveVolume(name, isIntended: !isWanted);
        }
    }

    private static bool Mounts(ServiceRecord service, string volume) =>
        service.Spec.Container.Mounts.Any(mount =>
            volume.StartsWith(mount.Source.Split('{')[0], StringComparison.Ordinal)
        );

    /// <summary>The managers remove a volume that has a record, and the node removes any other.</summary>
    private void RemoveOne(StoreSnapshot state, AgentNode node)
    {
        string[] names = Array.FindAll(node.Disk!.UnusedVolumes(), name => state.Volumes.All(one => one.Name != name));
        if (names.Length > 0)
        {
            world.Counts.Add("data: removed on its node");
            node.Disk.RemoveVolume(random.Pick(names), isIntended: true);
        }
    }
}
