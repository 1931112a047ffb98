using Cluster.Agent.Volumes;
using Cluster.Agent.Volumes.Promises;
using Cluster.Model.Health;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class VolumePromisesTests
{
    private static readonly ClusterTime Start = new(TimeSpan.FromDays(1).Ticks);
    private static readonly VolumePeer First = new(new(1), default, 4789, Key: 11);
    private static readonly VolumePeer Second = new(new(2), default, 4789, Key: 22);
    private static readonly VolumeAssignment Duty = PrimaryScenario.Duty;

    private readonly VolumeStateMachine _primary = new(Duty);
    private readonly VolumeStateMachine _holder = new(
        new(Duty.Id, Duty.Name, Duty.Epoch, VolumeDuty.Follow) { Source = First.NodeId }
    );
    private readonly PromiseMessage _request;

    public VolumePromisesTests()
    {
        _holder.Promises.Advise(new(Duty.Id, Duty.Epoch) { Peers = [First] }, Start);
        _primary.Promises.Advise(new(Duty.Id, Duty.Epoch) { RenewsLease = true, Peers = [First, Second] }, Start);
        _primary.Renew(report: 1, Start, terms: default);
        _primary.Promises.Advance(At(5));
        _request = _primary.Promises.Ask(round: 3);
    }

    private PromiseMessage Promise => _request with { Kind = PromiseMessageKind.Promise };

    [Fact]
    public void Only_authentic_promises_of_all_witnesses_extend_the_lease_from_the_time_of_the_request()
    {
        Give(_primary, Promise, First, second: 6);
        Give(_primary, Promise, First, second: 6);
        Give(_primary, Promise, Second with { Key = 33 }, second: 6);
        Give(_primary, _request, Second, second: 6);
        Give(_primary, Promise with { AskedAt = At(4) }, Second, second: 6);
        Assert.Equal(At(25), _primary.StopAt);

        Give(_primary, Promise, Second, second: 9);
        Assert.Equal(At(30), _primary.StopAt);

        // The leader answers a report from before the outage.
        _primary.Renew(report: 2, At(1), terms: default);
        Assert.Equal(At(30), _primary.StopAt);
    }

    [Fact]
    public void A_lease_that_has_ended_is_not_extended()
    {
        Give(_primary, Promise, First, second: 26);
        Give(_primary, Promise, Second, second: 26);

        Assert.Equal(At(25), _primary.StopAt);
    }

    [Fact]
    public void A_holder_promises_only_to_its_primary_without_a_leader_and_before_a_failover()
    {
        Assert.Null(Give(_holder, _request, First, second: 1));
        Assert.Null(Give(_holder, _request, Second, second: 5));
        Assert.Equal(Promise.Sign(First), Give(_holder, _request, First, second: 5)!.Payload);

        _holder.Assign(_holder.Assignment with { Epoch = 2, Duty = VolumeDuty.Answer });
        Assert.Null(Give(_holder, _request, First, second: 6));
    }

    [Fact]
    public void A_jump_of_the_clock_does_not_end_a_promise()
    {
        Give(_holder, _request, First, second: 5);
        _holder.Promises.Advance(At(3600));

        Assert.Equal(TimeSpan.FromSeconds(2), _holder.Promises.Status.QuietFor);
    }

    [Theory]
    [InlineData(137, true)]
    [InlineData(1, false)]
    public void A_kill_while_the_agent_was_down_counts_as_fencing(int exitCode, bool isFenced)
    {
        PrimaryScenario primary = new();
        primary.Node.KillAgent();
        primary.Node.Run(30);
        primary.Node.Exit(1, exitCode);
        primary.Node.Run(5);
        primary.Node.Agent.Start();
        primary.Node.Manager.Connect();
        primary.Node.Run(5);

        Assert.Equal(isFenced ? TaskCause.Fenced : TaskCause.Other, primary.Node.Status(1).Cause);
    }

    private static ClusterTime At(int second) => Start + TimeSpan.FromSeconds(second);

    private static PeerDatagram? Give(
        VolumeStateMachine receiver,
        PromiseMessage message,
        VolumePeer sender,
        int second
    )
    {
        byte[] datagram = message.Sign(sender);
        return receiver.Promises.Receive(PromiseMessage.Read(datagram)!.Value, datagram, At(second));
    }
}
