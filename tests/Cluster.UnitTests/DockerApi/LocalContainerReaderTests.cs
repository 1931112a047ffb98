using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.DockerFormat;
using Cluster.DockerFormat.Reading;
using Cluster.Model.Addresses;
using Cluster.Model.States;
using Xunit;
using CgroupLimits = Cluster.Model.Specs.CgroupLimits;
using ContainerSpec = Cluster.Model.Specs.ContainerSpec;
using DeviceRate = Cluster.Model.Specs.DeviceRate;
using DeviceRateKind = Cluster.Model.Specs.DeviceRateKind;
using DnsSpec = Cluster.Model.Specs.DnsSpec;
using HealthCheck = Cluster.Model.Specs.HealthCheck;
using Labels = Cluster.Model.Specs.Labels;
using StandaloneSpec = Cluster.Model.Specs.StandaloneSpec;
using LocalLink = Cluster.Model.Specs.LocalLink;
using LocalPort = Cluster.Model.Specs.LocalPort;
using LocalRestart = Cluster.Model.Specs.LocalRestart;
using LogDriver = Cluster.Model.Specs.LogDriver;
using Mount = Cluster.Model.Specs.Mount;
using MountType = Cluster.Model.States.MountType;
using NetworkAttachment = Cluster.Model.Specs.NetworkAttachment;
using NetworkMode = Cluster.Model.Specs.NetworkMode;
using PortProtocol = Cluster.Model.States.PortProtocol;
using Privileges = Cluster.Model.Specs.Privileges;
using ResourceRequirements = Cluster.Model.Specs.ResourceRequirements;
using Resources = Cluster.Model.Specs.Resources;
using Ulimit = Cluster.Model.Specs.Ulimit;
using VolumeStorage = Cluster.Model.Volumes.VolumeStorage;
using WantedAddress = Cluster.Model.Specs.WantedAddress;

namespace Cluster.UnitTests.DockerApi;

/// <summary>Watchtower and Portainer make a container anew from what inspect says of the old one.</summary>
public sealed class LocalContainerReaderTests
{
    private static readonly StandaloneSpec Everything = new()
    {
        Name = "web",
        Container = new ContainerSpec
        {
            Image = "lab/web:1",
            Labels = Labels.From([new("a", "b")]),
            Command = ["serve"],
            Args = ["--port", "80"],
            Hostname = "web",
            Env = ["A=1"],
            WorkingDirectory = "/srv",
            User = "1000:1000",
            Groups = ["44"],
            Tty = true,
            Init = true,
            ReadOnlyRoot = true,
            StopSignal = "SIGINT",
            StopGracePeriod = TimeSpan.FromSeconds(30),
            HealthCheck = new HealthCheck
            {
                Test = ["CMD", "true"], Interval = TimeSpan.FromSeconds(5), Timeout = TimeSpan.FromSeconds(1), Retries = 2,
                StartPeriod = TimeSpan.FromSeconds(9), StartInterval = TimeSpan.FromSeconds(3),
            },
            Mounts =
            [
                new Mount { Type = MountType.Volume, Source = "data", Target = "/data", NoCopy = true },
                new Mount { Type = MountType.Bind, Source = "/srv/app", Target = "/app", ReadOnly = true, Propagation = "rslave" },
                new Mount { Type = MountType.Bind, Source = "/etc/hosts", Target = "/hosts" },
                new Mount
                {
                    Type = MountType.Volume, Source = "share", Target = "/share", Subpath = "part", VolumeLabels = Labels.From([new("c", "d")]),
                    Storage = new VolumeStorage { FileSystem = "nfs", Device = ":/share", Options = "addr=192.0.2.1" },
                },
                new Mount { Type = MountType.Image, Source = "lab/files:1", Target = "/files" },
                new Mount { Type = MountType.Tmpfs, Target = "/run", TmpfsSizeBytes = 1 << 20, TmpfsMode = 448, ReadOnly = true },
                new Mount { Type = MountType.Tmpfs, Target = "/tmp" },
                new Mount { Type = MountType.Tmpfs, Target = "/dev/shm", TmpfsSizeBytes = 1 << 20 },
                new Mount { Type = MountType.Volume, Target = "/anonymous" },
            ],
            Hosts = ["db:192.0.2.1", "node:host-gateway"],
            Dns = new DnsSpec { Servers = ["192.0.2.53"], Search = ["lab"], Options = ["ndots:1"] },
            Sysctls = Labels.From([new("net.core.somaxconn", "1024")]),
            CapabilityAdd = ["NET_ADMIN"],
            CapabilityDrop = ["CHOWN"],
            Ulimits = [new Ulimit("nofile", 10, 20)],
            OomScoreAdj = 5,
            Privileges = new Privileges
            {
                HasAll = true, NoNewPrivileges = true, IsUnconfined = true, AppArmorProfile = "own", HasHostProcesses = true, HasHostIpc = true,
                Devices = ["/dev/fuse:/dev/fuse:rw", "lab.example/gpu=all"],
            },
        },
        Resources = new ResourceRequirements
        {
            Limits = new Resources(500_000_000, 64 << 20), Reservations = new Resources(0, 32 << 20), SwapBytes = 1 << 20, PidsLimit = 100,
            LayerBytes = 2L << 30,
            Cgroup = new CgroupLimits
            {
                CpuShares = 512, CpuPeriod = 50_000, CpuQuota = 25_000, Cpus = "0-1", MemoryNodes = "0", IoWeight = 300,
                DeviceRates = [new DeviceRate(DeviceRateKind.Weight, "/dev/sda", 300), new DeviceRate(DeviceRateKind.ReadBytes, "/dev/sda", 1024)],
            },
        },
        VolumesFrom = ["db:ro"],
        PublishesAll = true,
        Addresses = [new WantedAddress("shop", NetworkAddress.Parse("172.20.0.9"))],
        LogDriver = new LogDriver("local", Labels.From([new("max-size", "1m")])),
        Networks = [new NetworkAttachment("shop", default, ["www"]), new NetworkAttachment("back", default, [])],
        Ports =
        [
            new LocalPort(PortProtocol.Tcp, 80, 8080, default), new LocalPort(PortProtocol.Tcp, 80, 8081, NetworkAddress.Parse("127.0.0.1")),
            new LocalPort(PortProtocol.Udp, 53, 5353, default),
        ],
        ExposedPorts = ["9090/tcp"],
        Links = [new LocalLink("db", "database")],
        Restart = LocalRestart.OnFailure,
        RestartAttempts = 3,
        IsInteractive = true,
        IsInteractiveOnce = true,
        IsAttached = true,
    };

    public static TheoryData<string> Specs => [.. All.Keys];

    private static readonly Dictionary<string, StandaloneSpec> All = new(StringComparer.Ordinal)
    {
        ["everything"] = Everything,
        ["little"] = new StandaloneSpec { Name = "web", Container = new ContainerSpec { Image = "lab/web:1", Hostname = "web" } },
        ["on another one's network"] = new StandaloneSpec
        {
            Name = "web", Container = new ContainerSpec { Image = "lab/web:1", Hostname = "web" }, NetworkOf = "0000000000000000000000002",
            ProcessesOf = "0000000000000000000000002",
        },
        ["on the host's network"] = new StandaloneSpec
        {
            Name = "web", Container = new ContainerSpec { Image = "lab/web:1", Hostname = "web" }, Network = NetworkMode.Host, IsRemovedAtEnd = true,
        },
    };

    [Theory]
    [MemberData(nameof(Specs))]
    public void Makes_an_equal_container_from_what_is_told_of_one(string name)
    {
        StandaloneSpec spec = All[name];
        JsonObject told = (JsonObject)JsonNode.Parse(LocalContainerJson.Of(new LocalContainer
        {
            Id = "0000000000000000000000001",
            Spec = spec.ToProto(),
            Status = new LocalContainerStatus { State = LocalContainerState.Running, Addresses = { "172.20.0.2" } },
        }).ToJsonString())!;
        JsonObject ports = (JsonObject)told["NetworkSettings"]!["Ports"]!;
        Assert.All(spec.ExposedPorts, port => Assert.True(ports.ContainsKey(port) && ports[port] is null));
        JsonObject body = (JsonObject)told["Config"]!.DeepClone();
        body["HostConfig"] = told["HostConfig"]!.DeepClone();
        body["NetworkingConfig"] = new JsonObject { ["EndpointsConfig"] = told["NetworkSettings"]!["Networks"]!.DeepClone() };
        StandaloneSpec read = LocalContainerReader.Read("web", body);
        Assert.Equal(spec.Container.Mounts, read.Container.Mounts);
        Assert.Equal(spec, read with { SentBinds = [], SentMountTargets = [], SentPorts = [], SentTmpfs = [] });
    }
}
