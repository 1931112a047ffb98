using Cluster.Agent.Networking;
using Cluster.Agent.Paths;
using Cluster.Model.Ids;
using Cluster.Model.Members;
using Cluster.Model.Objects;
using Cluster.Network.Resets;
using Xunit;

namespace Cluster.UnitTests.Members;

/// <summary>When a node resets the connections that a service has led to its first member.</summary>
public sealed class MemberResetTests
{
    [Theory]
    [InlineData(MemberRole.Peer, true, "Unreachable Good", true)]
    [InlineData(MemberRole.Peer, true, "Good Good", false)]
    [InlineData(MemberRole.Peer, false, "Unreachable Good", false)]
    [InlineData(MemberRole.Peer, true, "Unreachable Unreachable", false)]
    [InlineData(MemberRole.Peer, true, "Unreachable", false)]
    [InlineData(MemberRole.None, true, "Unreachable Good", false)]
    [InlineData(MemberRole.Primary, false, "Unreachable Good", true)]
    [InlineData(MemberRole.Primary, false, "Unreachable", false)]
    public void Resets_only_if_another_member_can_take_over(
        MemberRole role,
        bool isNodeDown,
        string reaches,
        bool isReset
    )
    {
        TaskReach[] reach = [.. reaches.Split(' ').Select(Enum.Parse<TaskReach>)];
        TaskEndpoint[] tasks = [.. Enumerable.Range(1, reach.Length).Select(slot => Member(slot, role))];
        Demotions demotions = new();
        demotions.Follow(new([], [], [.. tasks]));
        if (isNodeDown)
        {
            tasks[0] = tasks[0] with { TakesConnections = false, Absence = EndpointAbsence.ServesIfReachable };
        }

        demotions.Follow(
            EndpointFilter.Apply(new NetworkTable([], [], [.. tasks]), task => reach[task.Slot - 1]).Table
        );

        Assert.Equal(isReset ? [1] : [], demotions.Take().Select(static task => task.Slot));
    }

    private static TaskEndpoint Member(int slot, MemberRole role) =>
        new()
        {
            Id = new TaskId((UInt128)slot),
            ServiceId = new ServiceId(1),
            Slot = slot,
            NodeId = new NodeId((UInt128)slot),
            NodeAddress = default,
            TakesConnections = true,
            Role = role,
        };
}
