using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Model.Validation;

public sealed class ServiceSpecValidatorTests
{
    private static readonly ServiceSpec Web = new() { Name = "web", Container = new ContainerSpec { Image = "lab/web:1" } };

    [Fact]
    public void Accepts_what_is_small_and_what_is_full()
    {
        Assert.Null(ServiceSpecValidator.Validate(Web));
        Assert.Null(ServiceSpecValidator.Validate(Samples.Service.Spec with { LogDriver = null, Resources = new() }));
        Assert.Null(ServiceSpecValidator.Validate(Web with { Replicas = 0 }));
        Assert.Null(ServiceSpecValidator.Validate(
            Web with { LogDriver = new LogDriver("json-file", Labels.From([new("max-size", "10m"), new("max-file", "3")])) }));
    }

    [Theory]
    [InlineData("")]
    [InlineData("-web")]
    [InlineData("web.db")]
    [InlineData("web ")]
    [InlineData("a123456789012345678901234567890123456789012345678901234567890123")]
    public void Refuses_names_that_are_no_dns_label(string name) => AssertInvalid(Web with { Name = name }, "service name");

    [Theory]
    [InlineData(-1)]
    [InlineData(100_001)]
    public void Refuses_impossible_replicas(int replicas) => AssertInvalid(Web with { Replicas = replicas }, "replicas");

    [Fact]
    public void Refuses_resources_that_cannot_be()
    {
        AssertInvalid(Web with { Resources = new() { Limits = new Resources(0, 1 << 20) } }, "memory limit 1MiB");
        AssertInvalid(Web with { Resources = new() { Reservations = new Resources(1, 0) } }, "CPU reservation");
        AssertInvalid(
            Web with { Resources = new() { Limits = new Resources(0, 64 << 20), Reservations = new Resources(0, 65 << 20) } }, "above the limit");
        AssertInvalid(Web with { Resources = new() { PidsLimit = -1 } }, "pids limit");
        AssertInvalid(Web with { Resources = new() { Limits = new Resources(-1, 0) } }, "CPU limit");
        AssertInvalid(Web with { Resources = new() { Generic = [new("gpu", 0)] } }, "generic resource 'gpu': an amount is from 1");
        AssertInvalid(Web with { Resources = new() { Generic = [new("gpu", 1), new("GPU", 1)] } }, "generic resource 'GPU' is given twice");
        AssertInvalid(Web with { Resources = new() { Generic = [new("g p u", 1)] } }, "generic resource 'g p u' is not allowed");
        AssertInvalid(Web with { Resources = new() { Generic = [new("gpu", 0, ["a"])] } }, "a service reserves an amount");
    }

    [Fact]
    public void Refuses_restart_policies_that_cannot_be()
    {
        AssertInvalid(Web with { Restart = new() { MaxAttempts = -1 } }, "attempts");
        AssertInvalid(Web with { Restart = new() { Delay = TimeSpan.FromSeconds(-1) } }, "restart delay");
        AssertInvalid(Web with { Restart = new() { Window = TimeSpan.MaxValue } }, "restart window");
    }

    [Fact]
    public void Refuses_placement_that_could_never_match()
    {
        AssertInvalid(Web with { Placement = new() { Constraints = ["node.colour==red"] } }, "node.colour");
        AssertInvalid(Web with { Placement = new() { SpreadOver = ["node.hostname"] } }, "node.hostname");
        AssertInvalid(Web with { Placement = new() { MaxReplicasPerNode = -1 } }, "per node");
        ServiceSpec near = Web with { Placement = new() { Constraints = ["node.service==db"] } };
        Assert.Null(ServiceSpecValidator.Validate(near));
        AssertInvalid(near with { Mode = ServiceMode.Global }, "'node.service==db' is for replicated services");
    }

    [Fact]
    public void Refuses_ports_out_of_range_or_given_twice()
    {
        PortSpec port = new(PortProtocol.Tcp, 80, 8080, PublishMode.Host);
        Assert.Null(
            ServiceSpecValidator.Validate(Web with { Ports = [port, port with { Protocol = PortProtocol.Udp }, port with { PublishedPort = 0 }] }));
        AssertInvalid(Web with { Ports = [port, port with { TargetPort = 81 }] }, "8080/tcp is published twice");
        AssertInvalid(Web with { Ports = [port with { TargetPort = 0 }] }, "target port 0");
        AssertInvalid(Web with { Ports = [port with { Mode = PublishMode.Host, IsLocalOnly = true }] }, "affinity and policy are for");
        AssertInvalid(Web with { Ports = [port with { PublishedPort = 70000 }] }, "published port 70000");
        AssertInvalid(Web with { Network = NetworkMode.Host, Ports = [port] }, "network host");
    }

    [Theory]
    [InlineData(PortProtocol.Tcp, 2377, PublishMode.Host)]
    [InlineData(PortProtocol.Tcp, 2377, PublishMode.Ingress)]
    public void Refuses_ports_that_take_nodes_out_of_the_cluster(PortProtocol protocol, int port, PublishMode mode)
    {
        AssertInvalid(Web with { Ports = [new PortSpec(protocol, 80, port, mode)] }, "nodes need it themselves");
        Assert.Null(ServiceSpecValidator.Validate(Web with { Ports = [new PortSpec(protocol, port, 8080, mode)] }));
    }

    [Fact]
    public void Refuses_update_policies_that_cannot_be()
    {
        AssertInvalid(Web with { Update = new() { Parallelism = -1 } }, "update parallelism -1");
        AssertInvalid(Web with { Update = new() { MaxFailureRatio = 1.5 } }, "update max failure ratio");
        AssertInvalid(Web with { Rollback = new() { MaxFailureRatio = double.NaN } }, "rollback max failure ratio");
        AssertInvalid(Web with { Rollback = new() { Delay = TimeSpan.FromDays(8) } }, "rollback delay");
        AssertInvalid(Web with { Update = new() { Monitor = TimeSpan.FromTicks(-1) } }, "update monitor");
        AssertInvalid(Web with { Update = new() { ProgressDeadline = TimeSpan.Zero } }, "update progress deadline 0s is not allowed: more than 0s");
        AssertInvalid(Web with { Rollback = new() { FailureAction = UpdateFailureAction.Rollback } }, "pause or continue");
        Assert.Null(ServiceSpecValidator.Validate(
            Web with { Update = new() { FailureAction = UpdateFailureAction.Rollback, Parallelism = 0, MaxFailureRatio = 1 } }));
    }

    [Fact]
    public void Refuses_networks_and_endpoints_that_cannot_be()
    {
        NetworkAttachment back = new("back", default, ["db", "data_base"]);
        Assert.Null(ServiceSpecValidator.Validate(Web with { Networks = [back], EndpointMode = EndpointMode.Dnsrr }));
        AssertInvalid(Web with { Networks = [back, back with { Aliases = [] }] }, "given twice");
        AssertInvalid(Web with { Networks = [back with { Name = "a b" }] }, "'a b'");
        AssertInvalid(Web with { Networks = [back with { Aliases = ["a b"] }] }, "alias 'a b'");
        AssertInvalid(Web with { Networks = [back], Network = NetworkMode.Host }, "network host");
        AssertInvalid(Web with { EndpointMode = EndpointMode.Dnsrr, Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)] }, "mode=host");
    }

    [Fact]
    public void Refuses_secrets_configs_and_health_checks_that_cannot_be()
    {
        SecretReference secret = new(SecretKind.Secret, "pw", default, "pw", 0, 0, SecretReference.DefaultMode);
        SecretReference config = new(SecretKind.Config, "conf", default, "/etc/app.conf", 0, 0, SecretReference.DefaultMode);
        Assert.Null(ServiceSpecValidator.Validate(With(secret, config)));
        AssertInvalid(With(secret with { Name = "a/b" }), "secret 'a/b'");
        AssertInvalid(With(config with { Target = "/etc/../x" }), "config 'conf'");
        AssertInvalid(With(config with { Target = "etc/" }), "path of a file");
        AssertInvalid(With(secret, config with { Target = "run/secrets/pw" }), "/run/secrets/pw is already in use");
        AssertInvalid(With(secret with { Uid = -1 }), "uid -1");
        AssertInvalid(With(secret with { Mode = 0x1000 }), "octal");
        AssertInvalid(
            With(config) with { Container = With(config).Container with { Mounts = [new() { Type = MountType.Tmpfs, Target = "/etc/app.conf/" }] } },
            "already");
        foreach ((HealthCheck check, string text) in new (HealthCheck, string)[]
        {
            (new() { Test = ["true"] }, "CMD-SHELL"),
            (new() { Test = ["CMD"] }, "CMD"),
            (new() { Test = ["CMD-SHELL"] }, "CMD-SHELL"),
            (new() { Test = ["NONE"], Retries = 2 }, "NONE"),
            (new() { Interval = TimeSpan.FromTicks(1) }, "health interval"),
            (new() { Retries = -1 }, "retries"),
        }) AssertInvalid(Web with { Container = Image() with { HealthCheck = check } }, text);
        Assert.Null(ServiceSpecValidator.Validate(Web with
        {
            Container = Image() with { HealthCheck = new() { Test = ["CMD", "check"], Timeout = TimeSpan.FromSeconds(1), Retries = 0 } },
        }));
    }

    private static ServiceSpec With(params SecretReference[] files) => Web with { Container = Image() with { Secrets = files.ToValueList() } };

    [Fact]
    public void A_global_service_has_no_number_of_replicas()
    {
        ServiceSpec global = Web with { Mode = ServiceMode.Global, Replicas = 1 };
        Assert.Null(ServiceSpecValidator.Validate(global));
        AssertInvalid(global with { Replicas = 2 }, "one task on each node");
        AssertInvalid(global with { Placement = new() { MaxReplicasPerNode = 1 } }, "one task on each node");
    }

    [Theory]
    [InlineData("tag", "{{.Nme}}", "you can use .ID")]
    [InlineData("syslog-address", "udp:192.0.2.5", "write udp://HOST:PORT")]
    [InlineData("syslog-address", "tcp://192.0.2.5:99999", "write udp://HOST:PORT")]
    [InlineData("syslog-address", "unixgram://socket", "write udp://HOST:PORT")]
    [InlineData("syslog-tls-ca-cert", "ca.pem", "is not the absolute path")]
    [InlineData("syslog-tls-skip-verify", "true", "needs syslog-address=tcp+tls://")]
    [InlineData("syslog-facility", "local8", "you can use kern")]
    [InlineData("syslog-format", "json", "you can use rfc3164")]
    public void Names_what_is_wrong_with_an_option_of_a_log_driver(string key, string value, string expected)
    {
        ClusterError? error = ServiceSpecValidator.Validate(Web with { LogDriver = new LogDriver("syslog", Labels.From([new(key, value)])) });
        Assert.Contains(expected, error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Says_plainly_what_is_not_built_yet()
    {
        AssertUnsupported(Web with { LogDriver = new LogDriver("fluentd", Labels.Empty) }, "you can use journald, json-file, local, none, syslog");
        AssertUnsupported(Web with { LogDriver = new LogDriver("json-file", Labels.From([new("tag", "x")])) }, "'tag'");
        AssertUnsupported(Web with { LogDriver = new LogDriver("none", Labels.From([new("max-file", "1")])) }, "'max-file'");
    }

    [Fact]
    public void Refuses_container_settings_that_cannot_be()
    {
        (ContainerSpec Container, string Text)[] cases =
        [
            (Image() with { Image = "" }, "no image"),
            (Image() with { Image = "UPPER" }, "UPPER"),
            (Image() with { Env = ["NAME"] }, "'NAME'"),
            (Image() with { Env = ["=x"] }, "name is empty"),
            (Image() with { Args = ["a\0b"] }, "zero byte"),
            (Image() with { Hostname = "a-" }, "hostname"),
            (Image() with { WorkingDirectory = "srv" }, "absolute"),
            (Image() with { User = "a b" }, "user"),
            (Image() with { User = ":0" }, "user"),
            (Image() with { Groups = [""] }, "group"),
            (Image() with { StopSignal = "SIGNOPE" }, "SIGNOPE"),
            (Image() with { StopGracePeriod = TimeSpan.FromSeconds(-1) }, "grace"),
            (Image() with { DrainPeriod = TimeSpan.FromDays(2) }, "drain period"),
            (Image() with { CapabilityAdd = ["CAP_FLY"] }, "CAP_FLY"),
            (Image() with { CapabilityDrop = ["x"] }, "'x'"),
            (Image() with { Hosts = ["db"] }, "host entry"),
            (Image() with { Dns = new() { Servers = ["ns1"] } }, "ns1"),
            (Image() with { Dns = new() { Search = ["a b"] } }, "a b"),
            (Image() with { Dns = new() { Options = [""] } }, "DNS option"),
            (Image() with { Sysctls = Labels.From([new("kernel.panic", "1")]) }, "kernel.panic"),
            (Image() with { Sysctls = Labels.From([new("net/../x", "1")]) }, "net/../x"),
            (Image() with { Ulimits = [new("files", 1, 1)] }, "files"),
            (Image() with { Ulimits = [new("core", 2, 1)] }, "soft"),
            (Image() with { Ulimits = [new("core", 1, 1), new("core", 1, 1)] }, "twice"),
            (Image() with { OomScoreAdj = 1001 }, "OOM"),
            (Image() with { Labels = Labels.From([new("a b", "")]) }, "label key"),
            (Image() with { Args = Enumerable.Repeat(new string('x', 30_000), 10).ToValueList() }, "characters"),
            (Image() with { Args = [new string('x', 40_000)] }, "40000 characters"),
        ];
        foreach ((ContainerSpec container, string text) in cases) AssertInvalid(Web with { Container = container }, text);
    }

    [Fact]
    public void Refuses_network_sysctls_of_the_node() => AssertInvalid(
        Web with { Network = NetworkMode.Host, Container = Image() with { Sysctls = Labels.From([new("net.core.somaxconn", "1")]) } }, "net.*");

    [Fact]
    public void Refuses_mounts_that_cannot_be()
    {
        Mount bind = new() { Type = MountType.Bind, Source = "/data", Target = "/data" };
        Mount volume = new() { Type = MountType.Volume, Source = "db", Target = "/db" };
        Mount tmpfs = new() { Type = MountType.Tmpfs, Target = "/run" };
        Assert.Null(
            Validate(bind, volume, tmpfs, volume with { Source = "", Target = "/anon" }, volume with { Source = "v-{{.Task.Slot}}", Target = "/t" }));
        AssertInvalid("absolute", bind with { Target = "data" });
        AssertInvalid("'..'", bind with { Target = "/a/../b" });
        AssertInvalid("root", bind with { Target = "//" });
        AssertInvalid("two mounts", bind, volume with { Target = "/data/" });
        AssertInvalid("subpath '../x' is not a relative path", volume with { Subpath = "../x" });
        AssertInvalid("subpath '/x' is not a relative path", volume with { Subpath = "/x" });
        AssertInvalid("a subpath is for types volume and image only", bind with { Subpath = "x" });
        AssertInvalid(
            "put the whole path in the device option", volume with { Subpath = "x", Storage = new() { Device = "/a", Options = "bind" } });
        AssertInvalid("volume options and labels are for type volume only", bind with { VolumeLabels = Labels.Empty.With("a", "b") });
        AssertInvalid("the source of type image is an image", new Mount { Type = MountType.Image, Target = "/tools" });
        AssertInvalid("bind source", bind with { Source = "data" });
        AssertInvalid("bind source", bind with { Source = "" });
        AssertInvalid("type=bind", volume with { Source = "/data" });
        AssertInvalid("tmpfs at", tmpfs with { Source = "x" });
        AssertInvalid("bind-propagation", volume with { Propagation = "shared" });
        AssertInvalid("bind-create-src", volume with { CreatesSource = true });
        AssertInvalid("external is for an existing named volume", bind with { IsExternal = true });
        AssertInvalid("'odd'", bind with { Propagation = "odd" });
        AssertInvalid("volume-nocopy", bind with { NoCopy = true });
        VolumeStorage share = new() { FileSystem = "nfs", Device = ":/a", Options = "addr=10.0.0.1" };
        VolumeStorage folder = new() { Device = "/a", Options = "bind" };
        Assert.Null(Validate(volume with { Storage = share }, volume with { Target = "/other", Storage = folder }));
        AssertInvalid("type volume only", bind with { Storage = share });
        AssertInvalid("device is missing", volume with { Storage = share with { Device = "" } });
        AssertInvalid("give its type", volume with { Storage = share with { FileSystem = "" } });
        AssertInvalid("o=bind", volume with { Storage = folder with { Options = "" } });
        AssertInvalid("tmpfs-size", bind with { TmpfsSizeBytes = 1 });
        AssertInvalid("tmpfs-size", tmpfs with { TmpfsSizeBytes = -1 });
        AssertInvalid("tmpfs-mode", tmpfs with { TmpfsMode = 0x1000 });
    }

    [Fact]
    public void Never_throws_on_what_a_client_can_send()
    {
        for (int seed = 0; seed < 300; seed++) _ = ServiceSpecValidator.Validate(new RandomModel(seed).Next<ServiceSpec>());
    }

    [Fact]
    public void Checks_nodes_and_clusters()
    {
        Assert.Null(NodeSpecValidator.Validate(Samples.Node.Spec));
        Assert.NotNull(NodeSpecValidator.Validate(new NodeSpec { Labels = Labels.From([new("", "x")]) }));
        Assert.NotNull(NodeSpecValidator.Validate(new NodeSpec { Role = (NodeRole)9 }));
        Assert.Null(ClusterSpecValidator.Validate(new ClusterSpec()));
        Assert.NotNull(ClusterSpecValidator.Validate(new ClusterSpec { CertificateExpiry = TimeSpan.FromMinutes(59) }));
        Assert.NotNull(ClusterSpecValidator.Validate(new ClusterSpec { HeartbeatPeriod = TimeSpan.Zero }));
    }

    private static ContainerSpec Image() => Web.Container;

    private static ClusterError? Validate(params Mount[] mounts) =>
        ServiceSpecValidator.Validate(Web with { Container = Image() with { Mounts = mounts.ToValueList() } });

    private static void AssertInvalid(string text, params Mount[] mounts) =>
        AssertInvalid(Web with { Container = Image() with { Mounts = mounts.ToValueList() } }, text);

    private static void AssertInvalid(ServiceSpec spec, string text) => AssertRefused(spec, ErrorKind.Invalid, text);

    private static void AssertUnsupported(ServiceSpec spec, string text) => AssertRefused(spec, ErrorKind.Unsupported, text);

    private static void AssertRefused(ServiceSpec spec, ErrorKind kind, string text)
    {
        ClusterError? error = ServiceSpecValidator.Validate(spec);
        Assert.NotNull(error);
        Assert.Equal(kind, error.Kind);
        Assert.Contains(text, error.Message, StringComparison.Ordinal);
    }
}
