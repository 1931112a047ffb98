using System.Text.Json.Nodes;
using Cluster.DockerApi.Http;
using Cluster.DockerApi.Services;
using Cluster.DockerFormat;
using Cluster.DockerFormat.Reading;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.UnitTests.Model;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

public sealed class ServiceReaderTests
{
    private static readonly ServiceSpec Spec = Samples.Service.Spec;

    public static TheoryData<string> Specs => [.. All.Keys];

    private static readonly Dictionary<string, ServiceSpec> All = new(StringComparer.Ordinal)
    {
        ["everything"] = Spec with { Container = Spec.Container with { Hosts = ["db:192.0.2.1", "v6:fd00::1"] } },
        ["little"] = new ServiceSpec { Name = "web", Container = new ContainerSpec { Image = "lab/web:1" } },
        ["global"] = new ServiceSpec { Name = "web", Mode = ServiceMode.Global, Container = new ContainerSpec { Image = "lab/web:1" } },
        ["on the host's network"] = new ServiceSpec
        {
            Name = "web", Network = NetworkMode.Host, Container = new ContainerSpec { Image = "lab/web:1" },
        },
        ["with storage and privileges"] = new ServiceSpec
        {
            Name = "web",
            Resources = new ResourceRequirements { Limits = new Resources(0, 64 << 20), SwapBytes = -1, Generic = [new GenericResource("gpu", 2)] },
            Container = new ContainerSpec
            {
                Image = "lab/web:1",
                OpenStdin = true,
                Privileges = new Privileges { NoNewPrivileges = true, IsUnconfined = true, HasHostIpc = true, Devices = ["/dev/fuse"] },
                Mounts =
                [
                    new Mount
                    {
                        Type = MountType.Volume,
                        Source = "share",
                        Target = "/a",
                        Storage = new() { FileSystem = "nfs", Device = ":/a", Options = "ro" },
                        VolumeLabels = Labels.Empty.With("team", "web"),
                    },
                    new Mount { Type = MountType.Volume, Source = "data", Target = "/part", Subpath = "a/b" },
                    new Mount { Type = MountType.Bind, Source = "/srv", Target = "/srv", CreatesSource = true },
                    new Mount { Type = MountType.Volume, Source = "shared", Target = "/shared", IsExternal = true },
                    new Mount { Type = MountType.Image, Source = "lab/tools:1", Target = "/tools", Subpath = "bin" },
                ],
            },
        },
        ["with profiles"] = new ServiceSpec
        {
            Name = "web",
            Container = new ContainerSpec
            {
                Image = "lab/web:1",
                Privileges = new Privileges { SeccompProfile = """{"defaultAction":"SCMP_ACT_ALLOW"}""", AppArmorProfile = "web" },
            },
        },
        ["scheduled job"] = new ServiceSpec
        {
            Name = "night",
            Mode = ServiceMode.ReplicatedJob,
            Replicas = 5,
            MaxConcurrent = 2,
            Schedule = new JobSchedule { Cron = "0 3 * * *", TimeZone = "Europe/Berlin", Overlap = OverlapPolicy.Replace },
            DependsOn = [new ServiceDependency("db", DependencyCondition.Healthy)],
            Ports = [new PortSpec(PortProtocol.Udp, 53, 5353, PublishMode.Ingress, KeepsClients: true)],
            Container = new ContainerSpec { Image = "lab/web:1", DrainPeriod = TimeSpan.FromSeconds(4) },
        },
    };

    [Theory, MemberData(nameof(Specs))]
    public void Reads_what_is_written(string name)
    {
        ServiceSpec spec = All[name];
        Assert.Equal(Normal(spec), Normal(ServiceReader.Read(Parsed(spec))));
    }

    [Theory]
    [InlineData(
        """{"Name":"a","TaskTemplate":{"ContainerSpec":{"Privileges":{"CredentialSpec":{"File":"a"}}}}}""",
        "TaskTemplate.ContainerSpec.Privileges.Cred")]
    [InlineData("""{"Name":"a","TaskTemplate":{"ContainerSpec":{"Image":5}}}""", "TaskTemplate.ContainerSpec.Image: a string is required")]
    [InlineData(
        """{"Name":"a","TaskTemplate":{"ContainerSpec":{"Privileges":{"Seccomp":{"Mode":"custom"}}}}}""",
        "TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: a profile with Mode custom")]
    [InlineData(
        """{"Name":"a","TaskTemplate":{"ContainerSpec":{"Privileges":{"Seccomp":{"Mode":"custom","Profile":"{}"}}}}}""",
        "TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: JSON in base64")]
    [InlineData(
        """{"Name":"a","TaskTemplate":{"ContainerSpec":{"Privileges":{"Seccomp":{"Mode":"custom","Profile":"eyJkZWZhdWx0QWN0aW9uIjoiTk8ifQ=="}}}}}""",
        "TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: seccomp profile: defaultAction: 'NO' is not allowed")]
    [InlineData("""{"Name":"a","Networks":[{"Target":"b","DriverOpts":{"c":"d"}}]}""", "Networks[0].DriverOpts ")]
    [InlineData("""{"Name":"a","Mode":{"Global":{},"Replicated":{}}}""", "Mode: ")]
    public void Names_the_field_that_it_cannot_take(string json, string message) =>
        Assert.StartsWith(
            message, Assert.Throws<ApiException>(() => ServiceReader.Read((JsonObject)JsonNode.Parse(json)!)).Message, StringComparison.Ordinal);

    /// <summary>As Docker's clients write it: in Go a field that is not set is often there all the same.</summary>
    [Fact]
    public void Takes_fields_that_say_nothing()
    {
        ServiceSpec spec = ServiceReader.Read((JsonObject)JsonNode.Parse("""
            {"name":"a","TaskTemplate":{"ContainerSpec":{"Image":"x","Isolation":"default",
             "Privileges":{"CredentialSpec":null,"NoNewPrivileges":false}},
             "Placement":{"Platforms":[]},"Runtime":"container"},"Mode":{"Replicated":{"Replicas":0}}}
            """)!);
        Assert.Equal(("a", "x", 0), (spec.Name, spec.Container.Image, spec.Replicas));
    }

    [Fact]
    public void An_older_client_is_not_shown_what_it_does_not_know_and_does_not_take_it_away()
    {
        ServiceSpec spec = All["everything"] with
        {
            Placement = new Placement { MaxReplicasPerNode = 2 },
            Ports = [new PortSpec(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress, IsLocalOnly: true)],
            Container = All["everything"].Container with { Sysctls = Labels.From([new("net.core.somaxconn", "9")]), OomScoreAdj = 7 },
        };
        JsonObject shown = Parsed(spec);
        FieldHistory.Hide(shown, new ApiVersion(39));
        Assert.Null(shown["TaskTemplate"]!["ContainerSpec"]!["Sysctls"]);
        Assert.Null(shown["TaskTemplate"]!["Placement"]!["MaxReplicas"]);

        ((JsonObject)shown["EndpointSpec"]!["Ports"]![0]!).Remove("Policy");
        FieldHistory.Keep(shown, ServiceJson.Of(spec), new ApiVersion(39));
        Assert.Equal(Normal(spec), Normal(ServiceReader.Read(shown)));
    }

    /// <summary>
    /// Docker's client drops the fields that it does not know. An update must not open a private port by that.
    /// </summary>
    [Fact]
    public void Keeps_the_address_of_a_port_and_the_options_of_a_tmpfs()
    {
        PortSpec open = new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress);
        ServiceSpec spec = All["everything"] with
        {
            Ports = [open, open with { PublishedPort = 8081, IsLoopbackOnly = true }],
            Container = All["everything"].Container with
            {
                Mounts = [Cluster.Model.Parsing.TmpfsSyntax.Parse("/a:mode=700,exec,uid=5").Value],
            },
        };
        JsonObject shown = Parsed(spec);
        Assert.True(((JsonObject)shown["EndpointSpec"]!["Ports"]![1]!).Remove("HostIp"));
        Assert.True(
            ((JsonObject)shown["TaskTemplate"]!["ContainerSpec"]!["Mounts"]![0]!["TmpfsOptions"]!).Remove("Options"));
        FieldHistory.Keep(shown, ServiceJson.Of(spec), new ApiVersion(44));
        Assert.Equal(Normal(spec), Normal(ServiceReader.Read(shown)));
    }

    /// <summary>Docker knows no names of profiles, only whether there is one: without means without.</summary>
    [Theory]
    [InlineData("default", "web")]
    [InlineData("disabled", "unconfined")]
    public void Takes_a_profile_of_AppArmor_away_when_it_is_disabled(string mode, string profile)
    {
        JsonObject json = Parsed(All["with profiles"]);
        json["TaskTemplate"]!["ContainerSpec"]!["Privileges"]!["AppArmor"] = new JsonObject { ["Mode"] = mode };
        Assert.Equal(profile, ServiceReader.Read(json).Container.Privileges.AppArmorProfile);
    }

    private static JsonObject Parsed(ServiceSpec spec) => (JsonObject)JsonNode.Parse(JsonText.Compact(ServiceJson.Of(spec)))!;

    /// <summary>Networks come by their ids, which the managers look up.</summary>
    private static string Normal(ServiceSpec spec) => JsonText.Indented(ServiceJson.Of(spec));
}
