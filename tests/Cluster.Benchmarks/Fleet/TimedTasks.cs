using System.Collections.Concurrent;
using Cluster.Api.V1;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Benchmarks.Fleet;

/// <summary>
/// Starts and stops tasks as the managers ask, after the time that a container would take, and records when each
/// node learns that a healthy task takes connections.
/// </summary>
internal sealed class TimedTasks(int nodes) : IFleetTasks
{
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopTime = TimeSpan.FromMilliseconds(600);
    private static readonly string IngressId = Model.Objects.NetworkRecord.IngressId.ToString();

    private readonly ConcurrentDictionary<string, TaskState> _desired = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, EndpointSpread> _spreads = new(StringComparer.Ordinal);

    /// <summary>One for each task that has become healthy.</summary>
    public ICollection<EndpointSpread> Spreads => _spreads.Values;

    public void Take(FleetAgent agent, AssignmentItem item, bool isKnown)
    {
        if (item.Kind == AssignmentKind.Task)
        {
            Follow(agent, item.Id, TaskAssignment.Parser.ParseFrom(item.Content));
        }
        else if (item.Kind == AssignmentKind.Endpoint && _spreads.TryGetValue(item.Id, out EndpointSpread? spread))
        {
            // A node that joins an overlay later gets its endpoints then, which is no delay.
            bool wasWaiting = isKnown || spread.IsForEveryNode;
            if (wasWaiting && TaskEndpoint.Parser.ParseFrom(item.Content).Active)
            {
                spread.Reached(agent.Number, FleetAgent.Now);
            }
        }
    }

    private void Follow(FleetAgent agent, string task, TaskAssignment assignment)
    {
        TaskState desired = assignment.DesiredState > TaskState.Running ? TaskState.Shutdown : assignment.DesiredState;
        if (_desired.GetValueOrDefault(task) == desired)
        {
            return;
        }

        _desired[task] = desired;
        bool isForEveryNode = assignment.Addresses.Any(static address => address.NetworkId == IngressId);
        _ = ReachAsync(agent, task, desired, isForEveryNode);
    }

    private async Task ReachAsync(FleetAgent agent, string task, TaskState state, bool isForEveryNode)
    {
        if (state != TaskState.Ready)
        {
            await Task.Delay(state == TaskState.Running ? StartTime : StopTime, TimeProvider.System);
        }

        if (_desired[task] != state)
        {
            return;
        }

        if (state == TaskState.Running)
        {
            _spreads[task] = new EndpointSpread(FleetAgent.Now, isForEveryNode, nodes);
        }

        agent.Report(task, state);
        agent.SendReports();
    }
}
