using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Cli.Stacks;
using Cluster.Client.CommandLine;
using Cluster.Client.Routes;
using Cluster.Compose;
using Cluster.Compose.Routes;
using Cluster.Control.Releases;
using Cluster.Control.Routes;
using Cluster.Model;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.Traefik;
using Xunit;

namespace Cluster.UnitTests.Routes;

/// <summary>A stack whose Traefik has its files in bind mounts is switched over as it is, or refused.</summary>
public sealed class TraefikMountTests : IDisposable
{
    private const string Rules = $"{TraefikScene.Web} --providers.file.directory=/rules";

    private const string Guard = $$"""
        http:
          routers: {admin: {rule: "Host(`a.org`) && PathPrefix(`/admin`)", middlewares: [login], service: site@swarm} }
          middlewares: {login: {basicAuth: {users: ["{{TraefikScene.Ann}}"]} } }
        """;

    private readonly DirectoryInfo _top = Directory.CreateTempSubdirectory("traefik-mounts");
    private readonly ControlScene _scene = new();
    private readonly List<string> _said = [];

    public void Dispose() => _top.Delete(recursive: true);

    [Theory]
    [InlineData("./conf:/etc/traefik", "")]
    [InlineData("TOP/conf/traefik.toml:/traefik.toml, ./conf/rules/:/etc/traefik/rules/", "")]
    [InlineData("./conf/traefik.toml:/s.toml, ./conf/rules/a/b.yml:/etc/traefik/rules/b.yml", "--configFile=/s.toml")]
    [InlineData("./conf/rules:/rules, ./missing.json:/rules/acme.json, ./logs:/var/log", Rules)]
    [InlineData("./conf/rules/a:/rules, ./conf/start.sh:/start.sh", "sh /start.sh")]
    public void The_guards_of_mounted_files_apply(string volumes, string command)
    {
        Write(
            "conf/traefik.toml",
            "[entryPoints.web]\naddress = ':80'\n[providers.swarm]\n[providers.file]\ndirectory = '/etc/traefik/rules'"
        );
        Write("conf/start.sh", $"exec traefik {Rules}");
        Write("conf/rules/a/b.yml", Guard);
        Write("conf/acme.json", "{}");

        TraefikCluster cluster = Switch(Read(volumes, command));

        Assert.Equal("app_site 401", $"{cluster.Visit("http://a.org/")} {cluster.Visit("http://a.org/admin")}");
        Assert.DoesNotContain(_scene.State.Secrets, static file =>
            file.Name.Contains("acme", StringComparison.Ordinal)
        );
        Assert.Single(_scene.State.Secrets, static file => file.Kind == SecretKind.Secret);
        IEnumerable<RouteSpec> shown = cluster
            .Table.Services.SelectMany(static one => one.Routes)
            .Select(cluster.Table.WithoutSecrets);
        Assert.DoesNotContain("{SHA}", string.Concat(shown.Select(RouteSyntax.Format)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "headers: {customRequestHeaders: {X-Upstream: Bearer hush-hush}}", "X-Upstream:***")]
    [InlineData("", "headers: {customResponseHeaders: {X-Token: hush}}", "X-Token:***")]
    [InlineData("", "forwardAuth: {address: 'https://sso.org/check?token=hush'}", "sso.org/check?***")]
    [InlineData(" && Header(`X-Caller`, `hush`)", "compress: {}", "if=***")]
    [InlineData(" && Query(`caller`, `hush`)", "compress: {}", "if=***")]
    public void Routes_do_not_show_the_credentials_of_a_file(string matcher, string middleware, string expected)
    {
        Write(
            "conf/a.yml",
            $$"""
            http:
              routers: {b: {rule: "Host(`b.org`){{matcher}}", middlewares: [m], service: site@swarm} }
              middlewares: {m: { {{middleware}} } }
            """
        );

        RouteTable table = Switch(Read("./conf:/rules", Rules)).Table;

        RouteSpec[] routes = [.. table.Services.SelectMany(static one => one.Routes)];
        string shown = string.Concat(routes.Select(table.WithoutSecrets).Select(RouteSyntax.Format));
        Assert.Contains("hush", string.Concat(routes.Select(RouteSyntax.Format)), StringComparison.Ordinal);
        Assert.Contains(expected, shown, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", shown + string.Concat(table.Notes), StringComparison.Ordinal);
        Assert.Equal(SecretKind.Secret, Assert.Single(_scene.State.Secrets).Kind);
    }

    [Theory]
    [InlineData("/rules", "/srv/mounted")]
    [InlineData("/etc/traefik/traefik.yml", "/srv/mounted")]
    [InlineData("/htpasswd", "/srv/mounted")]
    [InlineData("/letsencrypt", null)]
    public void An_import_learns_which_mount_it_would_have_to_copy(string target, string? expected)
    {
        ServiceSpec door = TraefikScene.Door(Rules);
        Mount mount = new()
        {
            Type = MountType.Bind,
            Source = "/srv/mounted",
            Target = target,
        };
        door = door with { Container = door.Container with { Mounts = [mount] } };

        Assert.Equal(expected, StoppedTraefiks.FindNeededPath(TraefikService.Stop(door), [], []));
        Assert.Null(StoppedTraefiks.FindNeededPath(door, [], []));
    }

    [Theory]
    [InlineData("./missing:/rules", Rules)]
    [InlineData("./conf:/rules, ./missing:/rules/more", Rules)]
    [InlineData("./conf:/rules, ./missing.yml:/rules/b.yml", Rules)]
    [InlineData("./conf:/rules, /rules/more", Rules)]
    [InlineData("./broken:/rules", Rules)]
    [InlineData("./missing.yml:/etc/traefik/traefik.yml", TraefikScene.Web)]
    [InlineData("./missing:/etc/traefik", TraefikScene.Web)]
    [InlineData("./conf/a.yml:/entrypoint.sh", TraefikScene.Web)]
    public void A_file_that_cannot_be_read_refuses_the_switch(string volumes, string command)
    {
        Write("conf/a.yml", "http: {}");
        File.CreateSymbolicLink(Path.Combine(_top.CreateSubdirectory("broken").FullName, "a.yml"), "nowhere");

        // The unreadable files may have the only routers.
        StackSpec stack = Read(volumes, command);
        stack = stack with { Services = [.. stack.Services.Where(TraefikService.IsStopped)] };

        Assert.Contains("which the cluster cannot read", Refuse(stack).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Mounts_stay_while_the_static_configuration_is_unknown()
    {
        Write("conf/a.yml", Guard);

        StackSpec stack = Read("./conf:/rules", "--configFile=/external.yml");

        Assert.Single(stack.Services.Single(TraefikService.IsStopped).Container.Mounts);
    }

    [Fact]
    public void A_later_deployment_follows_the_files_unless_they_are_missing()
    {
        Write("conf/a.yml", Guard);
        Switch(Read("./conf:/rules", Rules));

        Write("conf/a.yml", Guard.Replace("/admin", "/staff", StringComparison.Ordinal));
        TraefikCluster cluster = Switch(Read("./conf:/rules", Rules));

        Assert.Equal("app_site 401", $"{cluster.Visit("http://a.org/admin")} {cluster.Visit("http://a.org/staff")}");
        Assert.Equal(ErrorReasons.ClosesRoute, Refuse(Read("./missing:/rules", Rules)).Reason);
        Assert.EndsWith(
            "missing cannot be read: it does not exist on this machine",
            _said[^1],
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Only_files_with_users_are_taken_for_labels()
    {
        Write("conf/staff", TraefikScene.Ann);
        Write("conf/acme.json", "{}");
        Write("htpasswd", TraefikScene.Ann);
        ServiceSpec other = TraefikCluster.Site(
            "http.middlewares.a.basicauth.usersfile=/conf/staff",
            "http.middlewares.b.basicauth.usersfile=/conf/acme.json",
            "http.middlewares.c.basicauth.usersfile=/conf/../htpasswd"
        );

        StackSpec stack = Read("./conf:/conf, ./htpasswd:/.htpasswd", TraefikScene.Web, other);

        Assert.Equal(
            ["/.htpasswd", "/conf/staff"],
            stack.Secrets.Select(static file => file.Labels.Get(TraefikMounts.Label))
        );
        Assert.All(stack.Secrets, static file => Assert.Equal(SecretKind.Secret, file.Kind));
    }

    [Theory]
    [InlineData("a.org", "a.key", true)]
    [InlineData("*.org", "a.key", true)]
    [InlineData("b.org", "a.key", false)]
    [InlineData("a.org", "other.key", false)]
    public void A_site_gets_the_certificate_that_covers_it(string name, string keyFile, bool isUsed)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using ECDsa other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        using X509Certificate2 certificate = request.CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(100)
        );
        Write("certs/a.crt", certificate.ExportCertificatePem());
        Write("certs/a.key", key.ExportPkcs8PrivateKeyPem());
        Write("certs/other.key", other.ExportPkcs8PrivateKeyPem());
        Write("conf/tls.yml", $"tls: {{certificates: [{{certFile: /certs/a.crt, keyFile: /certs/{keyFile}}}]}}");

        TraefikCluster cluster = Switch(
            Read("./conf:/rules, ./certs:/certs", $"{Rules} --entrypoints.websecure.http.tls")
        );

        RouteSpec route = Assert.Single(cluster.Table.Services.SelectMany(static one => one.Routes));
        Assert.Equal(isUsed, _scene.State.FindSecretByName(SecretKind.Secret, route.Certificate) is not null);
        Assert.Equal(isUsed, _scene.State.FindSecretByName(SecretKind.Secret, route.Key) is not null);
        Assert.Equal(keyFile is "other.key", cluster.Notes.Contains("matching key", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("strict", "", false)]
    [InlineData("strict", "--entrypoints.websecure.http.tls.options=strict@file", true)]
    [InlineData("default", "", true)]
    public void Only_tls_options_that_are_used_get_a_warning(string name, string flag, bool warns)
    {
        Write("conf/tls.toml", $"[tls.options.{name}]\nminVersion = 'VersionTLS13'");

        TraefikCluster cluster = Switch(Read("./conf:/rules", $"{Rules} {flag}"));

        Assert.Equal(warns, cluster.Notes.Contains("minVersion", StringComparison.Ordinal));
    }

    [Fact]
    public void Other_ports_are_refused_with_the_next_step() =>
        Assert.Matches(
            "publishes 8000:80, but .* Publish its entry points there",
            TraefikStacks.ExplainNoTraefik(new() { Name = "app", Services = [TraefikCluster.Traefik("8000:80", "")] })
        );

    private void Write(string name, string text)
    {
        string path = Path.Combine(_top.FullName, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    private StackSpec Read(string volumes, string command, params ServiceSpec[] others)
    {
        Write(
            "stack.yml",
            $"""
            services:
              door:
                image: traefik:v3
                ports: ["80:80", "443:443"]
                command: "{command}"
                volumes: [{volumes.Replace("TOP", _top.FullName, StringComparison.Ordinal)}]
              site:
                image: web
                deploy:
                  labels: ["traefik.{TraefikScene.Port}", "traefik.http.routers.site.rule=Host(`a.org`)"]
            """
        );
        CliContext context = new()
        {
            RawOutput = TextWriter.Null,
            RawError = TextWriter.Null,
            Environment = static _ => null,
        };
        ComposeResult file = StackFile.Read(context, [Path.Combine(_top.FullName, "stack.yml")], "app", []);
        file = file with { Stack = TraefikService.WithStopped(file.Stack!, ["app_door"]) };
        return StoppedTraefiks.ReadMounts(file, others, _said.Add).Stack!;
    }

    private TraefikCluster Switch(StackSpec stack)
    {
        _scene.Do(tx => new DeployOrder(stack, default).Apply(tx, _scene.Ids));
        _scene.Do(static tx =>
            RouteCommands.Configure(tx, static settings =>
                settings with
                {
                    ReadsTraefikLabels = true,
                    IsTraefikExtended = true,
                }
            )
        );
        return new(RouteCommands.TableOf(_scene.State));
    }

    private ClusterError Refuse(StackSpec stack) =>
        _scene.Refuses(tx => new DeployOrder(stack, default).Apply(tx, _scene.Ids));
}
