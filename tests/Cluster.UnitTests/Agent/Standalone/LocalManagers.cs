using System.Threading.Channels;
using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;

namespace Cluster.UnitTests.Agent.Standalone;

/// <summary>Managers that have one network, <c>back</c>, as containers of a machine find them.</summary>
internal sealed class LocalManagers
{
    private static readonly NetworkAssignment Back = new(new NetworkId(70), "back", 4097, Subnet.Parse("10.0.1.0/24"), IsIngress: false);

    private readonly LocalMachine _machine;
    private readonly Channel<LocalMachine> _news = Channel.CreateUnbounded<LocalMachine>();

    public LocalManagers(LocalMachine machine)
    {
        _machine = machine;
        machine.Containers.TellManagers = () => _news.Writer.TryWrite(machine);
    }

    public ValueList<ContainerAttachment> Asked => _machine.Containers.Attachments;

    public static AttachedAddress AddressOf(uint host) => new(Back.Id, Back.Subnet.At(host));

    /// <summary>When the machine has said something: all get what they want.</summary>
    public Task AnswerAsync(CancellationToken ct) => RefuseAsync("", ct);

    public async Task RefuseAsync(string obstacle, CancellationToken ct)
    {
        await _news.Reader.ReadAsync(ct);
        await TellAsync(obstacle, ct);
    }

    public async Task WhenAskedForAsync(string network, CancellationToken ct)
    {
        while (!Asked.SelectMany(static one => one.Networks).Any(one => one.Name == network)) await _news.Reader.ReadAsync(ct);
    }

    /// <param name="obstacle">Why nobody gets anything; empty: all do.</param>
    public Task TellAsync(string obstacle, CancellationToken ct) => _machine.Containers.NetworksOfCluster.ApplyAsync(
        new NetworkTable([Back], [], []) { Attachments = Asked.Select((one, i) => Given(one, (uint)i + 1, obstacle)).ToValueList() }, ct);

    private static ContainerAttachment Given(ContainerAttachment wanted, uint host, string obstacle) => obstacle.Length > 0
        ? wanted with { Obstacle = obstacle }
        : wanted with
        {
            Networks = wanted.Networks.Select(static network => network with { Id = Back.Id }).ToValueList(), Addresses = [AddressOf(host)],
        };
}
