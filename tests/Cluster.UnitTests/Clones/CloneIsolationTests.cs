using Cluster.Control.Api;
using Cluster.Control.Clones;
using Cluster.Control.Git;
using Cluster.Control.OneOffs;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Traefik;
using Xunit;
using static Cluster.UnitTests.Clones.CloneScene;

namespace Cluster.UnitTests.Clones;

/// <summary>What a clone lacks, at its creation and after every kind of change.</summary>
public sealed class CloneIsolationTests
{
    private const string Shop = """
        services:
          web:
            image: web:1
            hostname: shop
            ports: ["8080:80"]
            networks: [default, proxy]
            secrets: [smtp, key]
            cap_add: [NET_ADMIN, IPC_LOCK]
            logging: { driver: journald }
            volumes: [data:/data, uploads:/uploads, share:/share, /srv/out:/out, "/srv/conf:/web:ro", "/run/shop:/ipc:ro", "/srv/out/db:/db:ro"]
            x-cluster-routes: [shop.test]
            deploy:
              labels: { traefik.http.routers.web.rule: "Host(`old.test`)", team: shop }
              resources: { reservations: { memory: 8M } }
          agent: { image: "agent:1", network_mode: host, privileged: true }
          edge: { image: "traefik:v3" }
          mail:
            image: mail:1
            deploy: { mode: replicated-job, x-cluster-schedule: "0 3 * * *" }
        networks:
          default: { ipam: { config: [{ subnet: 10.77.0.0/24 }] } }
          proxy: { external: true }
        secrets:
          smtp: { external: true }
          key: { file: key.txt }
        volumes:
          data: { labels: { cluster.copies: "2" } }
          uploads: { name: uploads }
          share: { driver_opts: { type: none, o: bind, device: /srv/share } }
        """;

    private readonly CloneScene _scene = new(Shop);

    private ServiceSpec Web => _scene["try_web"].Spec;

    [Fact]
    public void Leaves_out_all_that_reaches_production_and_says_so()
    {
        ServiceRecord original = _scene["prod_web"];

        ClonePlan plan = _scene.CreateAndStart(Plain);

        AssertIsolated();
        Assert.Equal(original, _scene["prod_web"]);
        Assert.Contains("try_mail: left out, because it is a scheduled job", plan.Notes);
        Assert.Contains("try_web: no route shop.test", plan.Notes);
        Assert.Contains("try_web: no shared network proxy: it gets the private network try__proxy", plan.Notes);
        Assert.Equal(
            4,
            plan.Notes.Count(static note => note.StartsWith("try_web: no mount", StringComparison.Ordinal))
        );
        Assert.Equal([1, 2], _scene.Control.State.FindSecretByName(SecretKind.Secret, "try__smtp")!.Content.ToArray());
    }

    [Fact]
    public void Stays_isolated_through_the_production_file_a_rollback_and_scaling()
    {
        _scene.CreateAndStart(Plain);
        Assert.Empty(_scene.Deploy(Shop, "try").Changes);

        StackDeployment deployed = _scene.Deploy(Shop.Replace("web:1", "web:2", StringComparison.Ordinal), "try");
        Assert.Contains("try_web: no published ports", deployed.Notes);
        AssertIsolated();

        _scene.Control.Do(tx => StackCommands.Rollback(tx, deployed.Stack.Id, 1, _scene.Control.Ids));
        _scene.Control.Scale(_scene["try_web"].Id, 0);
        Assert.Equal("web:1", Web.Container.Image);
        AssertIsolated();
    }

    [Fact]
    public void Refuses_changes_of_single_services_that_would_end_the_isolation()
    {
        _scene.CreateAndStart(Plain);
        ServiceSpec original = _scene["prod_web"].Spec;
        NetworkSpec open = new() { Name = "try_open", Labels = Web.Labels };
        _scene.Control.Do(tx => NetworkCommands.Create(tx, open, _scene.Control.Ids));

        AssertRefused(
            "no published ports",
            Web with
            {
                Ports = [new(PortProtocol.Tcp, 80, 8081, PublishMode.Ingress)],
            }
        );
        AssertRefused("no route shop.test/api", Web with { Routes = [new() { Host = "shop.test", Path = "/api" }] });
        AssertRefused("private networks", Web with { Networks = [new("try_open", default, [])] });
        AssertRefused("neither join nor leave", Web with { Labels = Labels.Empty });
        AssertRefused("neither join nor leave", original with { Labels = Web.Labels });
        AssertRefused("is outside it", original with { Networks = Web.Networks });
        AssertSays(
            "cannot follow Git",
            _scene.Control.Refuses(tx =>
                GitSourceCommands.Follow(
                    tx,
                    "try",
                    new() { Url = "https://git.test/shop", Files = ["stack.yml"] },
                    _scene.Control.Ids
                )
            )
        );
    }

    [Fact]
    public void Gives_new_services_and_one_off_tasks_the_objects_of_the_clone()
    {
        _scene.CreateAndStart(Plain);
        ServiceSpec original = _scene["prod_web"].Spec;
        ServiceSpec added = Web with
        {
            Name = "try_more",
            Networks = original.Networks,
            Container = Web.Container with { Mounts = [original.Container.Mounts[0]] },
        };

        ServiceRecord[] created =
        [
            _scene.Control.Do(tx => ServiceCommands.Create(tx, added, _scene.Control.Ids)),
            _scene.Control.Do(tx => OneOffCommands.Create(tx, new("try_web"), _scene.Control.Ids)),
        ];

        Assert.All(created, static one =>
            Assert.Equal(["try__proxy", "try_default"], one.Spec.Networks.Select(static network => network.Name))
        );
        Assert.All(created, static one => Assert.Equal("try_data", one.Spec.Container.Mounts[0].Source));
    }

    [Fact]
    public void Keeps_what_is_allowed_without_taking_the_names_of_production()
    {
        _scene.CreateAndStart(
            Plain with
            {
                Allowances = new()
                {
                    Outbound = true,
                    Networks = ["proxy"],
                    Binds = ["/srv/out"],
                },
            }
        );

        Assert.False(_scene.Control.State.FindNetworkByName("try_default")!.Spec.IsInternal);
        Assert.Empty(Web.Networks.Single(static network => network.Name == "proxy").Aliases);
        Assert.Null(Web.Container.Hostname);
        Assert.True(Web.Container.Mounts.Single(static mount => mount.Source == "/srv/out").ReadOnly);
        Assert.Empty(_scene.Deploy(Shop, "try").Changes);
    }

    [Fact]
    public void Refuses_allowances_that_do_nothing_or_more_than_they_say()
    {
        AssertSays(
            "also needs --allow-outbound",
            _scene.Refuses(Plain with { Allowances = new() { Networks = ["proxy"] } })
        );
        AssertSays(
            "--allow-bind /srv/typo: no service",
            _scene.Refuses(Plain with { Allowances = new() { Binds = ["/srv/typo"] } })
        );
    }

    [Fact]
    public void Takes_no_current_secret_for_a_backup() =>
        AssertSays(
            "secret smtp is not in the backup",
            _scene.Refuses(Plain with { Content = new(Saved: Read(Shop, "prod")) })
        );

    private void AssertRefused(string words, ServiceSpec spec) =>
        AssertSays(
            words,
            _scene.Control.Refuses(tx =>
                ServiceCommands.Update(tx, _scene[spec.Name].Id, _scene[spec.Name].Meta.Version, spec)
            )
        );

    private void AssertIsolated()
    {
        Assert.Empty(Web.Ports);
        Assert.Empty(Web.Routes);
        Assert.Null(Web.LogDriver);
        Assert.Equal(default, Web.Resources.Reservations);
        Assert.Equal(["com.docker.stack.image", StackRecord.Label, "team"], Web.Labels.Items.Keys);
        Assert.EndsWith("IPC_LOCK", Assert.Single(Web.Container.CapabilityAdd), StringComparison.Ordinal);
        Assert.Equal(
            ["try_data", "try__uploads", "/srv/conf"],
            Web.Container.Mounts.Select(static mount => mount.Source)
        );
        Assert.Equal("1", Web.Container.Mounts[0].VolumeLabels.Get("cluster.copies"));
        Assert.Equal(
            ["try__smtp smtp", "try_key key"],
            Web.Container.Secrets.Select(static file => $"{file.Name} {file.Target}").Order(StringComparer.Ordinal)
        );
        Assert.Equal(["try__proxy", "try_default"], Web.Networks.Select(static network => network.Name));
        Assert.Equal(["web", "prod_web"], Web.Networks[0].Aliases);
        Assert.All(StackMembers.NetworksOf(_scene.Control.State, "try"), static network =>
            Assert.True(network.Spec.IsInternal)
        );
        Assert.Equal("try__bridge", Assert.Single(_scene["try_agent"].Spec.Networks).Name);
        Assert.Equal(new Privileges(), _scene["try_agent"].Spec.Container.Privileges);
        Assert.False(TraefikService.ConfiguresRoutes(_scene["try_edge"].Spec));
        Assert.Null(_scene["try_mail"]);
    }
}
