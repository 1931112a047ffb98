using System.Text.Json.Nodes;
using Cluster.DockerApi.Http;
using Cluster.DockerApi.Services;
using Cluster.DockerFormat;
using Cluster.DockerFormat.Reading;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

/// <summary>An update through a client that does not know a setting keeps it, however the client writes the rest.</summary>
public sealed class KeptSettingsTests
{
    private const string Usual = """
        {"Name":"web","Mode":{"Replicated":{"Replicas":2}},"UpdateConfig":{"Parallelism":1},"RollbackConfig":{"Parallelism":1},
         "EndpointSpec":{"Ports":[{"Protocol":"tcp","TargetPort":80,"PublishedPort":8080}]},
         "TaskTemplate":{"Resources":{"Limits":{"MemoryBytes":67108864}},"ContainerSpec":{"Image":"web:1","Privileges":{},
          "Mounts":[{"Type":"volume","Source":"data","Target":"/data","VolumeOptions":{}}]}}}
        """;

    private static readonly ServiceSpec Present = new()
    {
        Name = "web",
        Replicas = 2,
        Scaling = new ScalingPolicy { Min = 1, Max = 3 },
        Update = new UpdatePolicy { ProgressDeadline = TimeSpan.FromMinutes(1), Strategy = UpdateStrategy.Canary },
        Rollback = new UpdatePolicy { ProgressDeadline = TimeSpan.FromMinutes(2) },
        Resources = new ResourceRequirements { Limits = new Resources(0, 64 << 20), SwapBytes = 1 << 20 },
        Ports = [new PortSpec(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress, IsLoopbackOnly: true)],
        Container = new ContainerSpec
        {
            Image = "web:1",
            Privileges = new Privileges { HasHostIpc = true, Devices = ["/dev/fuse"] },
            Mounts =
            [
                new Mount
                {
                    Type = MountType.Volume,
                    Source = "data",
                    Target = "/data",
                    Subpath = "a",
                    IsExternal = true,
                },
            ],
        },
    };

    [Fact]
    public void Keeps_them_in_any_case_of_the_names()
    {
        Assert.Equal(Present, Update(Usual));
        Assert.Equal(Present, Update(Usual.ToLowerInvariant()));
    }

    [Theory]
    [InlineData("""{"Replicated":{"Replicas":2}}""", "{}")]
    [InlineData("""{"Replicated":{"Replicas":2}}""", """{"Global":null}""")]
    [InlineData("""{"Replicated":{"Replicas":2}}""", "null")]
    [InlineData("""{"Parallelism":1}""", "null")]
    [InlineData("\"RollbackConfig\":{\"Parallelism\":1},", "")]
    [InlineData("\"Privileges\":{},", "")]
    [InlineData(",\"VolumeOptions\":{}", "")]
    [InlineData("\"tcp\"", "\"\"")]
    [InlineData("\"tcp\"", "\"TCP\"")]
    public void Keeps_them_without_the_object_that_holds_them(string usual, string sent) =>
        Assert.Equal(Present, Update(Usual.Replace(usual, sent, StringComparison.Ordinal)));

    /// <summary>The managers refuse swap without a memory limit, so the client learns of it.</summary>
    [Fact]
    public void Keeps_the_swap_limit_without_resources() =>
        Assert.Equal(1 << 20, Update("""{"Name":"web"}""").Resources.SwapBytes);

    [Fact]
    public void Removes_one_that_is_given_as_null() =>
        Assert.Null(Update("""{"Mode":{"replicated":{"scaling":null}}}""").Scaling);

    [Fact]
    public void Adds_no_second_mode() => Assert.Equal(ServiceMode.Global, Update("""{"Mode":{"global":{}}}""").Mode);

    [Fact]
    public void Gives_no_options_of_a_volume_to_a_bind_mount()
    {
        ServiceSpec spec = Update(Usual.Replace("\"volume\"", "\"bind\"", StringComparison.Ordinal));
        Assert.Equal("", spec.Container.Mounts[0].Subpath);
    }

    [Theory]
    [InlineData(80, 8080)]
    [InlineData(81, 8080)]
    [InlineData(80, 8081)]
    public void Keeps_each_address_and_allow_list_of_a_private_port(int target, int published)
    {
        string[] ports = ["published=8080,target=80,address=eth1,allow=10.0.0.0/8", "[fd00::/64]:8080:80"];
        ServiceSpec present = Present with
        {
            Ports = [.. ports.SelectMany(static port => Cluster.Model.Parsing.PortSyntax.Parse(port).Value)],
        };
        string sent = $$"""{"TargetPort":{{target}},"PublishedPort":{{published}} }""";

        ServiceSpec spec = Update($$"""{"EndpointSpec":{"Ports":[{{sent}},{{sent}}]} }""", present);

        Assert.Equal(
            present.Ports.Select(static port => port.Restriction),
            spec.Ports.Select(static port => port.Restriction)
        );
    }

    [Theory]
    [InlineData(
        """{"TargetPort":80,"PublishedPort":8081}""",
        "port 8081:80/tcp is private: it gets the address 127.0.0.1 of port 8080:80/tcp"
    )]
    [InlineData("""{"TargetPort":80,"PublishedPort":8081,"HostIp":null}""", null)]
    [InlineData("""{"TargetPort":81,"PublishedPort":8081}""", null)]
    public void Says_when_a_new_port_inherits_an_address(string added, string? expected)
    {
        string sent = $$"""{"EndpointSpec":{"Ports":[{"TargetPort":80,"PublishedPort":8080},{{added}}]} }""";

        IReadOnlyList<string> warnings = FieldHistory.Keep(
            JsonNode.Parse(sent)!.AsObject(),
            ServiceJson.Of(Present),
            new ApiVersion(44)
        );

        Assert.Equal(expected, warnings.SingleOrDefault()?.Split(',')[0]);
    }

    private static ServiceSpec Update(string sent, ServiceSpec? present = null)
    {
        JsonObject body = JsonNode.Parse(sent)!.AsObject();
        FieldHistory.Keep(body, ServiceJson.Of(present ?? Present), new ApiVersion(44));
        return ServiceReader.Read(body, Present.Replicas);
    }
}
