using System.Text;
using Cluster.Compose;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.UnitTests.Architecture;
using Xunit;

namespace Cluster.UnitTests.Compose;

public sealed class ComposeReaderTests
{
    private static readonly Labels Mark = Labels.From([new(StackRecord.Label, "app")]);

    private readonly ComposeDirectory _directory = new();

    [Fact]
    public void Reads_a_page_with_a_counter()
    {
        ComposeResult result = _directory.Read(Example("counter"));
        Assert.Empty(result.Errors);
        Assert.Empty(result.Warnings);
        StackSpec stack = result.Stack!;
        Assert.Equal(["app_default"], stack.Networks.Select(network => network.Name));
        Assert.Equal("app", stack.Networks[0].Labels.Get(StackRecord.Label));
        Assert.Equal(["app_redis", "app_web"], stack.Services.Select(service => service.Name));
        (ServiceSpec redis, ServiceSpec web) = (stack.Services[0], stack.Services[1]);
        Assert.Equal(["redis-server", "--appendonly", "yes"], redis.Container.Args);
        Assert.Equal([new Mount { Type = MountType.Volume, Source = "app_data", Target = "/data", VolumeLabels = Mark }], redis.Container.Mounts);
        Assert.Equal((2, ["REDIS_HOST=redis"]), (web.Replicas, web.Container.Env));
        Assert.Equal([new ServiceDependency("app_redis", DependencyCondition.Started)], web.DependsOn);
        Assert.Equal([new PortSpec(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)], web.Ports);
        Assert.Equal([new NetworkAttachment("app_default", default, ["web"])], web.Networks);
        Assert.Equal(Labels.From([new(StackRecord.Label, "app"), new("com.docker.stack.image", "lab/web:1")]), web.Labels);
        Assert.Equal(Mark, web.Container.Labels);
    }

    [Fact]
    public void Reads_an_application_with_its_database()
    {
        _directory.Files["/srv/app/db_password.txt"] = "hush\n";
        _directory.Files["/srv/app/.env"] = "UPLOAD_LIMIT=64M\nDB_IMAGE='mariadb:10'\n";
        _directory.Environment["DB_IMAGE"] = "";
        StackSpec stack = _directory.Stack(Example("blog"));
        Assert.Equal(["app_back 10.20.0.0/24"], stack.Networks.Select(network => $"{network.Name} {network.Subnet}"));
        Assert.Equal(["Secret app_db_password ***", "Config app_php ***"], stack.Secrets.Select(file => file.ToString()));
        Assert.Equal("hush\n", Encoding.UTF8.GetString(stack.Secrets[0].Content.AsSpan()));
        Assert.Equal("upload_max_filesize = 64M\nmemory_limit = 128M\n", Encoding.UTF8.GetString(stack.Secrets[1].Content.AsSpan()));

        ServiceSpec blog = stack.Services[0], db = stack.Services[1];
        Assert.Equal("mariadb:11", db.Container.Image);
        Assert.Equal(
            new HealthCheck
            {
                Test = ["CMD", "healthcheck.sh", "--connect", "--innodb_initialized"],
                Interval = TimeSpan.FromSeconds(10),
                Timeout = TimeSpan.FromSeconds(5),
                Retries = 5,
                StartPeriod = TimeSpan.FromMinutes(1),
            },
            db.Container.HealthCheck);
        Assert.Equal([new SecretReference(SecretKind.Secret, "app_db_password", default, "db_password", 0, 0, 0b100_100_100)], db.Container.Secrets);

        Assert.Equal(
            [new NetworkAttachment("app_back", default, ["blog", "site"]), new NetworkAttachment("shared-front", default, ["blog"])], blog.Networks);
        Assert.Equal(
            [
                new SecretReference(SecretKind.Secret, "app_db_password", default, "password", 33, 33, 0b100_100_000),
                new SecretReference(SecretKind.Config, "app_php", default, "/etc/php/conf.d/limits.ini", 0, 0, 0b100_100_100),
            ],
            blog.Container.Secrets);
        Assert.Equal(
            [
                new Mount { Type = MountType.Bind, Source = "/srv/app/theme", Target = "/var/www/theme", ReadOnly = true, CreatesSource = true },
                new Mount { Type = MountType.Volume, Source = "uploads", Target = "/var/www/uploads", NoCopy = true, VolumeLabels = Mark },
            ],
            blog.Container.Mounts);
        Assert.Equal(new RestartPolicy { Condition = RestartCondition.OnFailure, MaxAttempts = 3, Window = TimeSpan.FromMinutes(2) }, blog.Restart);
        Assert.Equal(
            new UpdatePolicy { Delay = TimeSpan.FromSeconds(10), Order = UpdateOrder.StartFirst, FailureAction = UpdateFailureAction.Rollback },
            blog.Update);
        Assert.Equal(new UpdatePolicy { Parallelism = 0 }, blog.Rollback);
        Assert.Equal(
            new ResourceRequirements { Limits = new Resources(500_000_000, 256 << 20), Reservations = new Resources(0, 64 << 20) }, blog.Resources);
        Assert.Equal(
            new Placement { Constraints = ["node.role == worker"], SpreadOver = ["node.labels.zone"], MaxReplicasPerNode = 2 }, blog.Placement);
        Assert.Equal("proxy", blog.Labels.Get("shown.by"));
    }

    [Fact]
    public void Gives_the_same_stack_when_only_the_order_in_the_file_is_another()
    {
        const string Top = "secrets: {a: {content: x}, b: {content: y}}\nnetworks: {m: , n: }\n";
        Assert.Equal(
            _directory.Stack(Top + "services: {one: {image: i, networks: [m, n], secrets: [a, b], environment: [A=1, B=2]}, two: {image: i}}"),
            _directory.Stack("services: {two: {image: i}, one: {image: i, environment: {B: 2, A: 1}, secrets: [b, a], networks: [n, m]}}\n" + Top));
    }

    [Theory]
    [InlineData("ports: [\"80:80\", \"443:443\"]", "ports: [\"443:443\", \"80:80\"]")]
    [InlineData("volumes: [\"/x:/a\", \"/y:/b\"]\ntmpfs: /c", "volumes: [{type: tmpfs, target: /c}, \"/y:/b\", \"/x:/a\"]")]
    [InlineData("cap_add: [CHOWN, KILL]\ncap_drop: [FOWNER, MKNOD]", "cap_drop: [MKNOD, FOWNER]\ncap_add: [KILL, CHOWN]")]
    [InlineData(
        "group_add: [\"1\", \"2\"]\nextra_hosts: [\"a:10.0.0.1\", \"b:10.0.0.2\"]",
        "group_add: [\"2\", \"1\"]\nextra_hosts: {b: 10.0.0.2, a: 10.0.0.1}")]
    [InlineData("ulimits: {nofile: 9, nproc: 8}", "ulimits: {nproc: 8, nofile: 9}")]
    public void Gives_the_same_container_whatever_the_order_of_a_list_that_has_none(string keys, string others) =>
        Assert.Equal(_directory.Service(keys), _directory.Service(others));

    [Fact]
    public void Takes_the_name_of_the_command_line_before_that_of_the_file()
    {
        const string File = "name: mine\nservices: {web: {image: i}}";
        Assert.Equal("app", _directory.Stack(File).Name);
        Assert.Equal("mine_web", new ComposeDirectory { StackName = null }.Stack(File).Services[0].Name);
    }

    [Fact]
    public void Reads_variables_from_files_with_those_of_the_service_on_top()
    {
        _directory.Files["/srv/app/a.env"] = "# comment\nA=1\nB='quoted'\n\nSHELL_HAS\nNOBODY_HAS\n";
        _directory.Files["/etc/b.env"] = "C=3=3\r\n";
        _directory.Environment["SHELL_HAS"] = "yes";
        ServiceSpec service = _directory.Service("env_file: [a.env, /etc/b.env]\nenvironment: {A: , B: 2.0, D: true, E: \"\"}");
        Assert.Equal(["B=2.0", "C=3=3", "D=true", "E=", "SHELL_HAS=yes"], service.Container.Env); // A is said to have no value
    }

    /// <summary>The caller's count first, then those of <c>environment</c>, and those of the same file before earlier ones.</summary>
    [Fact]
    public void A_file_of_variables_knows_those_of_earlier_files_and_of_the_service()
    {
        _directory.Files["/srv/app/one.env"] = "BASE=/srv\nLEVEL=low\nHOST=one\n";
        _directory.Files["/srv/app/two.env"] = "DATA=${BASE}/data\nLEVEL=high\nSHOWN=${LEVEL} ${HOST} ${USER}\n";
        _directory.Environment["USER"] = "me";
        ComposeResult result = _directory.Read(ComposeDirectory.Around("env_file: [one.env, two.env]\nenvironment: {HOST: own}"));
        Assert.Equal(["BASE=/srv", "DATA=/srv/data", "HOST=own", "LEVEL=high", "SHOWN=high own me"], result.Stack!.Services[0].Container.Env);
        Assert.Empty(result.Warnings);
    }

    /// <summary>As editors of Windows save it; PowerShell takes the second for what it prints into files.</summary>
    [Theory]
    [InlineData(".env", "latin1", "/srv/app/.env:2:1: this is not UTF-8 text")]
    [InlineData("a.env", "latin1", "/srv/app/a.env:2:1: this is not UTF-8 text")]
    [InlineData(".env", "utf-16", "")]
    [InlineData("a.env", "utf-16", "")]
    [InlineData(".env", "utf-16BE", "")]
    [InlineData(".env", "utf-8", "")]
    public void Reads_texts_in_their_encoding_or_says_which_line_is_none(string file, string name, string error)
    {
        Encoding encoding = Encoding.GetEncoding(name);
        _directory.Bytes["/srv/app/" + file] = [.. encoding.GetPreamble(), .. encoding.GetBytes("\r\nPASSWORD=grün\r\n")];
        ComposeResult result = _directory.Read(ComposeDirectory.Around(file == ".env" ? "environment: {PASSWORD: $PASSWORD}" : "env_file: a.env"));
        Assert.Equal(error.Length == 0, result.Stack is not null);
        if (result.Stack is { } stack) Assert.Equal(["PASSWORD=grün"], stack.Services[0].Container.Env);
        else Assert.StartsWith(error, Assert.Single(result.Errors).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Reads_a_network_with_ipv6()
    {
        NetworkSpec network = _directory.Stack(
            "services: {a: {image: i}}\nnetworks: {default: {enable_ipv6: true, ipam: {config: [{subnet: 'fd00:1::/64'}, {subnet: 10.5.0.0/16}]}}}")
            .Networks[0];
        Assert.Equal((true, "10.5.0.0/16", "fd00:1::/64"), (network.IsDualStack, network.Subnet.ToString(), network.Ipv6Subnet.ToString()));
    }

    [Theory]
    [InlineData("network_mode: host", NetworkMode.Host)]
    [InlineData("network_mode: none", NetworkMode.None)]
    [InlineData("networks: [hostnet]", NetworkMode.Host)]
    public void Uses_the_network_of_the_node_when_that_is_asked_for(string keys, NetworkMode mode)
    {
        StackSpec stack = _directory.Stack(ComposeDirectory.Around(keys) + "\nnetworks: {hostnet: {external: {name: host}}}");
        Assert.Equal((mode, 0, 0), (stack.Services[0].Network, stack.Services[0].Networks.Count, stack.Networks.Count));
    }

    [Fact]
    public void Reads_two_names_for_what_is_there_already()
    {
        StackSpec stack = _directory.Stack("""
            services:
              web:
                image: lab/web:1
                networks: {default: {aliases: [www]}, proxy: {aliases: [front]}}
                secrets: [one, two]
                volumes: ['a:/a', 'b:/b']
            networks: {default: {external: true, name: proxy}, proxy: {external: true}}
            secrets: {one: {external: true, name: token}, two: {external: true, name: token}}
            volumes: {a: {external: true, name: data}, b: {external: true, name: data}}
            """);
        ServiceSpec web = stack.Services[0];
        Assert.Equal([new NetworkAttachment("proxy", default, ["front", "web", "www"])], web.Networks);
        Assert.Equal(["token one", "token two"], web.Container.Secrets.Select(file => $"{file.Name} {file.Target}"));
        Assert.Equal(
            [("data", "/a", true), ("data", "/b", true)], web.Container.Mounts.Select(mount => (mount.Source, mount.Target, mount.IsExternal)));
        Assert.Empty(stack.Networks);
    }

    [Fact]
    public void Reads_what_a_file_says_of_a_network()
    {
        NetworkSpec network = _directory.Stack(ComposeDirectory.Around("networks: [back]") +
            """

            networks:
              back:
                internal: true
                attachable: true
                driver_opts: {com.docker.network.driver.mtu: 1400}
                ipam:
                  config:
                    - subnet: 10.20.0.0/24
                      gateway: 10.20.0.254
                      ip_range: 10.20.0.128/25
                      aux_addresses: {router: 10.20.0.253, nas: 10.20.0.252}
            """).Networks.Single();
        Assert.Equal(
            new NetworkSpec
            {
                Name = "app_back",
                Labels = network.Labels,
                Subnet = Subnet.Parse("10.20.0.0/24"),
                Gateway = NetworkAddress.Parse("10.20.0.254"),
                IpRange = Subnet.Parse("10.20.0.128/25"),
                AuxiliaryAddresses =
                [
                    new AuxiliaryAddress("nas", NetworkAddress.Parse("10.20.0.252")),
                    new AuxiliaryAddress("router", NetworkAddress.Parse("10.20.0.253")),
                ],
                Mtu = 1400,
                IsInternal = true,
                IsAttachable = true,
            },
            network);
    }

    [Fact]
    public void Reads_every_other_key_of_a_container()
    {
        ContainerSpec container = _directory.Service(
            """
            entrypoint: /bin/sh -c
            command: ["echo $$HOME", "x"]
            hostname: web-{{.Task.Slot}}
            user: "1000:1000"
            working_dir: /srv
            group_add: [audio]
            stop_grace_period: 1m30s
            stop_signal: SIGQUIT
            x-cluster-drain: 30s
            cap_add: [NET_ADMIN]
            cap_drop: [ALL]
            dns: 192.0.2.53
            dns_search: [example.org]
            dns_opt: ["ndots:1"]
            extra_hosts: ["db:192.0.2.9", "six=[2001:db8::1]"]
            init: true
            tty: yes
            stdin_open: true
            read_only: true
            sysctls: {net.core.somaxconn: 1024}
            ulimits: {nproc: 65535, nofile: {soft: 100, hard: 200}}
            tmpfs: /run
            oom_score_adj: 5
            labels: [a=1, b]
            expose: ["80"]
            logging: {options: {max-size: 10m}}
            """).Container;
        Assert.Equal(
            new ContainerSpec
            {
                Image = "lab/web:1",
                Command = ["/bin/sh", "-c"],
                Args = ["echo $HOME", "x"],
                Hostname = "web-{{.Task.Slot}}",
                User = "1000:1000",
                WorkingDirectory = "/srv",
                Groups = ["audio"],
                StopGracePeriod = TimeSpan.FromSeconds(90),
                StopSignal = "SIGQUIT",
                DrainPeriod = TimeSpan.FromSeconds(30),
                CapabilityAdd = ["NET_ADMIN"],
                CapabilityDrop = ["ALL"],
                Dns = new DnsSpec { Servers = ["192.0.2.53"], Search = ["example.org"], Options = ["ndots:1"] },
                Hosts = ["db:192.0.2.9", "six:2001:db8::1"],
                Init = true,
                Tty = true,
                OpenStdin = true,
                ReadOnlyRoot = true,
                Sysctls = Labels.From([new("net.core.somaxconn", "1024")]),
                Ulimits = [new Ulimit("nofile", 100, 200), new Ulimit("nproc", 65535, 65535)],
                Mounts = [new Mount { Type = MountType.Tmpfs, Target = "/run" }],
                OomScoreAdj = 5,
                Labels = Labels.From([new("a", "1"), new("b", ""), new(StackRecord.Label, "app")]),
            },
            container);
    }

    [Theory]
    [InlineData("\"no\"", RestartCondition.None, 0)]
    [InlineData("unless-stopped", RestartCondition.Any, 0)]
    [InlineData("on-failure:4", RestartCondition.OnFailure, 4)]
    public void Reads_restart_when_there_is_no_policy(string restart, RestartCondition condition, int attempts)
    {
        RestartPolicy policy = _directory.Service($"restart: {restart}").Restart;
        Assert.Equal((condition, attempts), (policy.Condition, policy.MaxAttempts));
    }

    [Theory]
    [InlineData("80", "*:->80/tcp")]
    [InlineData("\"53:53/udp\"", "*:53->53/udp")]
    [InlineData("8080-8081:80-81", "*:8080->80/tcp *:8081->81/tcp")]
    [InlineData("{target: 80, published: \"8080\", protocol: tcp}", "*:8080->80/tcp")]
    [InlineData("8080-8082:80", "*:8080->80/tcp *:8081->80/tcp *:8082->80/tcp")]
    [InlineData("{target: 80, published: \"8080-8081\"}", "*:8080->80/tcp *:8081->80/tcp")]
    public void Reads_ports_in_all_forms(string port, string expected)
    {
        ValueList<PortSpec> ports = _directory.Service($"ports: [{port}]").Ports;
        Assert.Equal(expected, string.Join(' ', ports.Select(PortSyntax.Format)));
        Assert.All(ports, p => Assert.Equal(PublishMode.Ingress, p.Mode));
    }

    [Fact]
    public void Reads_how_connections_to_a_port_are_spread() => Assert.Equal(
        [new PortSpec(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress, KeepsClients: true, IsLocalOnly: true)],
        _directory.Service("ports: [{target: 80, published: 8080, x-cluster-affinity: client, x-cluster-policy: local, x-other: 1}]").Ports);

    [Theory]
    [InlineData("{test: curl -f localhost}", "CMD-SHELL|curl -f localhost")]
    [InlineData("{disable: true}", "NONE")]
    [InlineData("{interval: 5s}", "")]
    public void Reads_health_checks(string check, string test) =>
        Assert.Equal(test, string.Join('|', _directory.Service($"healthcheck: {check}").Container.HealthCheck!.Test));

    [Theory]
    [InlineData("/data", MountType.Volume, "", "/data")]
    [InlineData("~/x:/data:rw", MountType.Bind, "/home/me/x", "/data")]
    [InlineData("../x:/data", MountType.Bind, "/srv/x", "/data")]
    public void Reads_volumes_in_short_form(string volume, MountType type, string source, string target) =>
        Assert.Equal(
            [new Mount { Type = type, Source = source, Target = target, CreatesSource = type == MountType.Bind }],
            _directory.Service($"volumes: ['{volume}']").Container.Mounts);

    [Fact]
    public void Has_no_directory_made_in_the_place_of_a_file()
    {
        _directory.Files["/srv/app/nginx.conf"] = "worker_processes 1;";
        ComposeResult result = _directory.Read(ComposeDirectory.Around("volumes: ['./nginx.conf:/etc/nginx/nginx.conf']"));
        Assert.False(result.Stack!.Services[0].Container.Mounts[0].CreatesSource);
        Assert.Contains("/srv/app/nginx.conf must exist on the nodes", Assert.Single(result.Warnings).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/var/run/docker.sock:/var/run/docker.sock:ro")]
    [InlineData("{type: bind, source: /var/run/docker.sock, target: /var/run/docker.sock, bind: {create_host_path: true}}")]
    public void Has_no_directory_made_in_the_place_of_a_socket(string volume)
    {
        string text = ComposeDirectory.Around($"volumes: [{volume}]");
        ComposeResult result = _directory.Read(text);
        Assert.False(result.Stack!.Services[0].Container.Mounts[0].CreatesSource);
        Assert.Contains("clusterd --docker-socket /var/run/docker.sock", Assert.Single(result.Warnings).Message, StringComparison.Ordinal);
        _directory.Files["/var/run/docker.sock"] = "";
        Assert.Empty(_directory.Read(text).Warnings);
    }

    private static string Example(string name) => Sources.Read($"tests/Cluster.UnitTests/Compose/Examples/{name}.yml");
}
