using Cluster.Api.V1;
using Xunit;
using static Cluster.UnitTests.Scopes.ScopedManager;
using static Cluster.UnitTests.Scopes.TwoStacks;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

/// <summary>Each way in which a service could leave its stack is denied on every path that stores a spec.</summary>
public sealed class ServiceEscapeTests(ScopedManager cluster) : IClassFixture<ScopedManager>
{
    private const string Host = "--grant host";

    /// <summary>The change to a spec, and words of the denial. If they name a grant, that must lift it.</summary>
    private static readonly Dictionary<string, (Action<ServiceSpec> Change, string Words)> Ways = new(
        StringComparer.Ordinal
    )
    {
        ["bind mount"] = (Mounts(MountType.Bind, "/etc"), "--grant bind:/etc"),
        ["templated bind mount"] = (Mounts(MountType.Bind, "/srv/{{.Task.Slot}}"), Host),
        ["volume that binds"] = (
            Mounts(
                MountType.Volume,
                "staging_x",
                new()
                {
                    FileSystem = "none",
                    Device = "/",
                    Options = "bind",
                }
            ),
            Host
        ),
        ["volume on a device"] = (
            Mounts(MountType.Volume, "staging_y", new() { FileSystem = "ext4", Device = "/dev/sda1" }),
            Host
        ),
        ["privileged"] = (static spec => spec.Container.Privileges = new() { All = true }, Host),
        ["device"] = (static spec => spec.Container.Privileges = new() { Devices = { "/dev/sda:/dev/sda:rwm" } }, Host),
        ["host processes"] = (static spec => spec.Container.Privileges = new() { HostProcesses = true }, Host),
        ["host IPC"] = (static spec => spec.Container.Privileges = new() { HostIpc = true }, Host),
        ["no seccomp"] = (static spec => spec.Container.Privileges = new() { Unconfined = true }, Host),
        ["no AppArmor"] = (static spec => spec.Container.Privileges = new() { AppArmorUnconfined = true }, Host),
        ["capability"] = (static spec => spec.Container.CapabilityAdd.Add("CAP_SYS_ADMIN"), Host),
        ["all capabilities"] = (static spec => spec.Container.CapabilityAdd.Add("ALL"), Host),
        ["host network"] = (static spec => spec.Network = NetworkMode.Host, Host),
        ["OOM score"] = (static spec => spec.Container.OomScoreAdj = -1000, Host),
        ["generic resource"] = (
            static spec =>
                spec.Resources = new()
                {
                    Generic =
                    {
                        new GenericResource { Kind = "gpu", Amount = 1 },
                    },
                },
            Host
        ),
        ["log driver"] = (static spec => spec.LogDriver = new() { Name = "journald" }, Host),
        ["reserved label"] = (static spec => spec.Container.Labels["com.docker.swarm.task.id"] = "x", Host),
        ["published port"] = (
            static spec => spec.Ports.Add(new PortSpec { TargetPort = 80, PublishedPort = 2222 }),
            "--grant port:2222"
        ),
        ["host port"] = (
            static spec =>
                spec.Ports.Add(
                    new PortSpec
                    {
                        TargetPort = 80,
                        PublishedPort = 2223,
                        Mode = PublishMode.Host,
                    }
                ),
            "--grant port:2223"
        ),
        ["secret"] = (Uses(FileKind.Secret, "canary_key", "stolen"), "--grant secret:canary_key"),
        ["missing secret"] = (
            Uses(FileKind.Secret, "canary_none", "stolen"),
            "secret canary_none does not belong to these stacks"
        ),
        ["config"] = (Uses(FileKind.Config, "canary_conf", "/stolen"), "--grant config:canary_conf"),
        ["network"] = (
            static spec => spec.Networks.Add(new NetworkAttachment { Name = "canary_net" }),
            "--grant network:canary_net"
        ),
        ["volume"] = (Mounts(MountType.Volume, "canary_data"), "--grant volume:canary_data"),
        ["volume without a stack"] = (Mounts(MountType.Volume, "data"), "--grant volume:data"),
        ["templated volume"] = (Mounts(MountType.Volume, "{{.Node.Hostname}}_data"), "volume *_data does not belong"),
        ["volume named by a label"] = (
            Mounts(MountType.Volume, """staging_{{index .Service.Labels "x"}}"""),
            "cannot be checked"
        ),
        ["cluster volume"] = (Mounts(MountType.Cluster, "canary_disk"), "--grant volume:canary_disk"),
        ["volume group"] = (
            Mounts(MountType.Cluster, "group:canary_disks"),
            "the volume group canary_disks does not belong"
        ),
        ["image"] = (static spec => spec.Container.Image = "canary-web:1", "--grant image:canary-web"),
        ["mounted image"] = (Mounts(MountType.Image, "canary-web:1"), "--grant image:canary-web"),
        ["private image"] = (
            static spec => spec.Container.Image = "registry.example/shop/api:1",
            "--grant image:registry.example/shop/api"
        ),
        ["registry on the node"] = (
            static spec => spec.Container.Image = "127.0.0.1:1/api:1",
            "--grant registry:127.0.0.1:1"
        ),
        ["image id"] = (
            static spec => spec.Container.Image = "sha256:" + new string('a', 64),
            "is given by an id or digest"
        ),
        ["host name"] = (Routes("free.example"), "--grant hostname:free.example"),
        ["served host name"] = (Routes("canary.example"), "--grant hostname:canary.example"),
        ["wildcard host name"] = (Routes("*.example"), "--grant hostname:*.example"),
        ["Traefik label"] = (
            static spec => spec.Labels["traefik.http.routers.staging.rule"] = "Host(`x.example`)",
            "--grant hostname:x.example"
        ),
        ["container label"] = (
            static spec => spec.Container.Labels[Label] = Foreign,
            "stack canary is not one of them"
        ),
        ["dependency"] = (
            static spec => spec.DependsOn.Add(new ServiceDependency { Service = "canary_web" }),
            "it refers to service canary_web"
        ),
    };

    public static TheoryData<string> Names => [.. Ways.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Is_denied_with_the_grant_that_allows_it(string way)
    {
        (Action<ServiceSpec> change, string words) = Ways[way];
        ControlClient ci = await cluster.ControlAsync();
        ServiceSpec created = ServiceOf(Own, "new");
        change(created);
        Service present = await cluster.Stacks.GetAsync("staging_web");
        ServiceSpec updated = new(created) { Name = present.Spec.Name };
        StackSpec stack = new() { Name = Own, Services = { created } };

        await AssertDeniedAsync(ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = created }), words);
        await AssertDeniedAsync(
            ci.UpdateServiceAsync(
                new()
                {
                    RequestId = NextRequest,
                    ServiceId = present.Id,
                    Version = present.Meta.Version,
                    Spec = updated,
                }
            ),
            words
        );
        await AssertDeniedAsync(ci.DeployStackAsync(new() { RequestId = NextRequest, Spec = stack }), words);

        if (words.Split(' ') is ["--grant", var grant])
        {
            ControlClient granted = await cluster.ControlAsync(grant);
            Exception? error = await Record.ExceptionAsync(() =>
                granted
                    .DeployStackAsync(
                        new()
                        {
                            RequestId = NextRequest,
                            Spec = stack,
                            DryRun = true,
                        }
                    )
                    .ResponseAsync
            );

            // The managers may have reasons of their own to refuse the spec.
            Assert.DoesNotContain("is limited to", error?.Message ?? "", StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Settings_that_stay_in_the_container_need_no_grant()
    {
        ServiceSpec spec = ServiceOf(Own, "plain");
        spec.Container.CapabilityDrop.Add("CAP_NET_RAW");
        spec.Container.Privileges = new() { NoNewPrivileges = true };
        spec.Container.Sysctls["net.core.somaxconn"] = "1024";
        spec.Ports.Add(new PortSpec { TargetPort = 80 });
        spec.DependsOn.Add(new ServiceDependency { Service = "staging_web" });
        Mounts(MountType.Volume, "staging_part-{{.Task.Slot}}")(spec);
        StackSpec stack = StackOf(Own);
        stack.Services.Add(spec);

        ControlClient ci = await cluster.ControlAsync();
        await ci.DeployStackAsync(new() { RequestId = NextRequest, Spec = stack });

        Assert.Equal("1024", (await cluster.Stacks.GetAsync(spec.Name)).Spec.Container.Sysctls["net.core.somaxconn"]);
    }

    [Fact]
    public async Task A_sysctl_of_the_host_is_refused()
    {
        ServiceSpec spec = ServiceOf(Own, "tuned");
        spec.Container.Sysctls["kernel.core_pattern"] = "core";
        ControlClient ci = await cluster.ControlAsync();
        await AssertDeniedAsync(
            ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec }),
            "kernel.core_pattern",
            Grpc.Core.StatusCode.InvalidArgument
        );
    }

    [Theory]
    [InlineData("bind:/srv/ci", "/srv/ci/../../etc", Host)]
    [InlineData("bind:/srv/ci", "/srv/ci/link", "could follow a link out of /srv/ci")]
    [InlineData("bind:/srv/ci", "/srv/cities", "--grant bind:/srv/cities")]
    public async Task A_bind_grant_gives_its_path_and_no_other(string grant, string path, string words)
    {
        ServiceSpec spec = ServiceOf(Own, "bound");
        Mounts(MountType.Bind, path)(spec);
        ControlClient ci = await cluster.ControlAsync(grant);
        await AssertDeniedAsync(ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec }), words);
    }

    [Fact]
    public async Task A_pattern_grants_no_host_name_that_another_stack_serves()
    {
        ServiceSpec spec = ServiceOf(Own, "site");
        spec.Routes.Add(
            new Route
            {
                Host = "canary.example",
                Path = "/login",
                Port = 80,
                Tls = RouteTlsMode.Off,
            }
        );
        ControlClient ci = await cluster.ControlAsync("hostname:*.example");
        await AssertDeniedAsync(
            ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec }),
            "--grant hostname:canary.example"
        );

        spec.Routes[0].Host = "staging.example";
        await ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec });
        ListRoutesResponse routes = await new RouteControl.RouteControlClient(
            await cluster.ConnectAsync()
        ).ListRoutesAsync(new());
        Assert.Equal("staging_site", Assert.Single(routes.Routes).Service);
    }

    [Fact]
    public async Task A_route_cannot_have_the_secret_of_another_stack_as_its_key()
    {
        ServiceSpec spec = ServiceOf(Own, "keyed");
        spec.Routes.Add(
            new Route
            {
                Host = "keyed.example",
                Port = 80,
                Certificate = "staging_key",
                Key = "canary_key",
            }
        );
        ControlClient ci = await cluster.ControlAsync("hostname:keyed.example");
        await AssertDeniedAsync(
            ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec }),
            "--grant secret:canary_key"
        );
    }

    [Theory]
    [InlineData("forward-auth=http://127.0.0.1:9/", "--grant host")]
    [InlineData("forward-auth=http://canary_web/", "--grant host")]
    [InlineData("error-page=http://db/", "--grant host")]
    [InlineData("maintenance=other_page", "--grant config:other_page")]
    [InlineData("cert-domain=*.example", "--grant hostname:*.example")]
    public async Task A_route_option_cannot_reach_beyond_the_stacks(string option, string grant)
    {
        ServiceSpec spec = ServiceOf(Own, "reaching");
        spec.Routes.Add(
            Cluster.Api.Codec.RouteCodec.ToProto(
                Cluster.Model.Routes.RouteSyntax.Parse($"keyed.example,{option}").Value
            )
        );
        ControlClient ci = await cluster.ControlAsync("hostname:keyed.example");
        await AssertDeniedAsync(ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec }), grant);
    }

    [Theory]
    [InlineData("canary_web")]
    [InlineData("db")]
    public async Task An_alias_on_a_shared_network_cannot_be_a_name_of_others(string alias)
    {
        ServiceSpec spec = ServiceOf(Own, "guest");
        spec.Networks.Add(new NetworkAttachment { Name = "canary_net", Aliases = { alias } });
        ControlClient ci = await cluster.ControlAsync("network:canary_net");
        await AssertDeniedAsync(
            ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec }),
            "could take the traffic of other stacks"
        );
    }

    [Theory]
    [InlineData("secret")]
    [InlineData("network")]
    public async Task An_id_or_its_prefix_reaches_no_more_than_a_name(string kind)
    {
        string id = cluster.Stacks.ForeignIds[kind];
        ControlClient ci = await cluster.ControlAsync();
        foreach (string name in new[] { id, id[..12] })
        {
            ServiceSpec spec = ServiceOf(Own, "byid");
            if (kind == "secret")
            {
                Uses(FileKind.Secret, name, "stolen")(spec);
            }
            else
            {
                spec.Networks.Add(new NetworkAttachment { Name = name });
            }

            await AssertDeniedAsync(
                ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec }),
                "does not belong to these stacks"
            );
        }
    }

    [Fact]
    public async Task The_id_of_a_foreign_secret_beside_an_own_name_gives_the_own_secret()
    {
        ServiceSpec spec = ServiceOf(Own, "mixed");
        spec.Container.Files.Add(
            new FileReference
            {
                Kind = FileKind.Secret,
                Name = "staging_key",
                Id = cluster.Stacks.ForeignIds["secret"],
                Target = "key",
            }
        );
        ControlClient ci = await cluster.ControlAsync();

        Service created = (await ci.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec })).Service;

        Assert.Equal(
            (await ci.GetSecretAsync(new() { Secret = "staging_key" })).Secret.Id,
            created.Spec.Container.Files[0].Id
        );
    }

    private static Action<ServiceSpec> Mounts(MountType type, string source, VolumeStorage? storage = null) =>
        spec =>
            spec.Container.Mounts.Add(
                new Mount
                {
                    Type = type,
                    Source = source,
                    Target = "/way",
                    Storage = storage,
                    ReadOnly = true,
                }
            );

    private static Action<ServiceSpec> Uses(FileKind kind, string name, string target) =>
        spec =>
            spec.Container.Files.Add(
                new FileReference
                {
                    Kind = kind,
                    Name = name,
                    Target = target,
                }
            );

    private static Action<ServiceSpec> Routes(string host) =>
        spec =>
            spec.Routes.Add(
                new Route
                {
                    Host = host,
                    Port = 80,
                    Tls = RouteTlsMode.Off,
                }
            );
}
