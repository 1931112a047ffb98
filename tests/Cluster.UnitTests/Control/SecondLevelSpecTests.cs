using Cluster.Api.Codec;
using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Values of a service that the managers or agents of the first feature level do not understand.</summary>
public sealed class SecondLevelSpecTests
{
    private static readonly ServiceSpec Plain =
        new() { Name = "web", Container = new ContainerSpec { Image = "lab/web:1" } };

    private static readonly Dictionary<string, ServiceSpec> Specs = new(StringComparer.Ordinal)
    {
        ["tmpfs options"] =
            Plain with { Container = Plain.Container with { Mounts = [TmpfsSyntax.Parse("/a:exec").Value] } },
        ["CMD-SHELL"] =
            Plain with { Container = Plain.Container with { HealthCheck = new() { Test = ["CMD-SHELL", "a", "b"] } } },
        ["1000 ports"] = Plain with { Ports = PortSyntax.Parse("10000-14000:10000-14000/udp").Value },
        ["127.0.0.1"] = Plain with { Ports = PortSyntax.Parse("127.0.0.1:80:80").Value },
        ["with H"] = Plain with { Mode = ServiceMode.ReplicatedJob, Schedule = new() { Cron = "H * * * *" } },
        ["both day fields"] = Plain with { Mode = ServiceMode.ReplicatedJob, Schedule = new() { Cron = "0 0 13 * 5" } },
    };

    private readonly ControlScene _scene = new(featureLevel: FeatureLevels.First);

    public static TheoryData<string> Features => [.. Specs.Keys];

    [Theory]
    [MemberData(nameof(Features))]
    public void Refuses_at_the_first_level_and_runs_and_removes_at_the_second(string feature)
    {
        _scene.AddNode();
        ClusterError refusal = _scene.Refuses(t => ServiceCommands.Create(t, Specs[feature], _scene.Ids));
        Assert.Matches($"{feature}.* until all managers run this version", refusal.Message);
        _scene.RaiseTo(FeatureLevels.Second);
        ServiceId id = _scene.Do(t => ServiceCommands.Create(t, Specs[feature], _scene.Ids)).Id;
        _scene.Settle();
        Assert.Equal(Specs[feature], _scene.State.GetService(id)!.Spec.ToProto().ToModel());
        _scene.Do(t => ServiceCommands.Remove(t, id));
        _scene.Settle();
        Assert.Empty(_scene.State.PublishedPorts);
    }

    [Fact]
    public void Hides_a_loopback_port_from_older_agents()
    {
        ServiceEndpoint endpoint =
            new() { Id = new ServiceId(1), Name = "web", PublishedPorts = Specs["127.0.0.1"].Ports };
        Assert.Empty(endpoint.ToProto().PublishedPorts);
        Assert.Equal(endpoint, endpoint.ToProto().ToModel(endpoint.Id));
    }
}
