using Cluster.Control;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>What must hold in every state, and between any two.</summary>
internal static class ControlInvariants
{
    public static void Check(StoreView view)
    {
        List<TaskRecord> current = [];
        Dictionary<(ServiceId, NodeId), int> slotOfNode = [];
        SortedDictionary<NodeId, Resources> reserved = [];
        HashSet<(NodeId, string, string)> things = [];
        Dictionary<(NodeId Node, string Kind), long> amounts = [];
        foreach (TaskRecord task in view.Tasks)
        {
            if (task.DesiredState <= TaskState.Running) current.Add(task);
            (ServiceId, NodeId) place = (task.ServiceId, task.SlotNode);
            if (!task.SlotNode.IsNone && task.DesiredState <= TaskState.Running && !slotOfNode.TryAdd(place, task.Slot))
                Assert.Equal(slotOfNode[place], task.Slot);
            Assert.True(task.SlotNode.IsNone || task.NodeId.IsNone || task.NodeId == task.SlotNode, $"task {task.Id} is not on the node of its slot");
            Assert.NotNull(view.GetTemplate(task.Template));
            Assert.NotNull(view.GetService(task.ServiceId));
            Assert.Equal(task.NodeId.IsNone, task.Status.State < TaskState.Assigned);
            bool holds = !task.NodeId.IsNone && !task.Status.State.IsTerminal();
            foreach (HostPort port in task.HostPorts)
            {
                PortClaim? claim = view.GetPortClaim(new(task.NodeId, port.Protocol, port.PublishedPort));
                Assert.Equal(holds, claim?.TaskId == task.Id);
            }

            foreach (GenericResource one in holds ? task.Generic : [])
            {
                Assert.All(one.Names, name => Assert.True(things.Add((task.NodeId, one.Kind, name)), $"{one.Kind} {name} is given twice"));
                amounts[(task.NodeId, one.Kind)] = amounts.GetValueOrDefault((task.NodeId, one.Kind)) + one.Count;
            }

            if (holds) reserved[task.NodeId] = reserved.GetValueOrDefault(task.NodeId) + view.GetTemplate(task.Template)!.Resources.Reservations;
        }

        foreach (var slot in current.GroupBy(task => (task.ServiceId, task.Slot)).Where(slot => slot.Count() > 1))
        {
            bool isUpdated = view.GetService(slot.Key.ServiceId)!.Update is { IsGoingOn: true } or { IsPaused: true };
            bool isMoved = slot.Any(task => view.GetNode(task.NodeId) is { Spec.Availability: NodeAvailability.Drain });
            Assert.True(slot.Count() == 2 && (isUpdated || isMoved), $"slot {slot.Key.Slot} has {slot.Count()} current tasks");
        }

        foreach (PortClaim claim in view.PortClaims)
        {
            TaskRecord task = view.GetTask(claim.TaskId)!;
            Assert.Equal(claim.Key.NodeId, task.NodeId);
            Assert.Contains(task.HostPorts, p => p.PublishedPort == claim.Key.Port && p.Protocol == claim.Key.Protocol);
        }

        foreach ((NodeId id, Resources sum) in reserved)
        {
            if (view.GetNode(id) is not { } node) continue;
            Assert.True(
                sum.NanoCpus <= node.Description.Resources.NanoCpus && sum.MemoryBytes <= node.Description.Resources.MemoryBytes,
                $"node {id} is overcommitted");
        }

        foreach (((NodeId id, string kind), long sum) in amounts)
            Assert.True(view.GetNode(id) is not { } node || sum <= node.Description.FindGeneric(kind)!.Count, $"{kind} of {id}");

        Assert.All(view.Templates, t => Assert.True(view.IsTemplateUsed(t.Id) || view is WorkingTransaction));
    }

    public static void CheckStep(StoreView before, StoreView after)
    {
        foreach (TaskRecord old in before.Tasks)
        {
            if (after.GetTask(old.Id) is not { } task || ReferenceEquals(task, old)) continue;
            Assert.True(task.Status.State >= old.Status.State, $"task {old.Id} went back from {old.Status.State} to {task.Status.State}");
            Assert.True(task.DesiredState >= old.DesiredState || old.IsStandIn, $"task {old.Id} is wanted again");
            Assert.True(old.NodeId.IsNone || old.NodeId == task.NodeId, $"task {old.Id} changed its node");
        }
    }

    public static void CheckCaches(ControlLoops loops, StoreView view)
    {
        if (!loops.IsBuilt) return;
        Assert.Equal(view.Version, loops.Version);
        ControlLoops fresh = new();
        fresh.Rebuild(view);
        Assert.Equal(fresh.CacheFingerprint(), loops.CacheFingerprint());
    }
}
