using Cluster.Compose;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Compose;

/// <summary>Stacks that are written in several files.</summary>
public sealed class DocumentTests
{
    private const string Base = """
        services:
          web:
            image: lab/web:1
            command: [serve, --quick]
            environment: [COLOUR=blue, SIZE=1]
            ports: ["8080:80"]
            volumes: ["data:/data", "./site:/www:ro"]
            networks: [front]
            deploy: {replicas: 2, labels: {team: a}}
        networks: {front: , back: }
        volumes: {data: , more: }
        """;

    private readonly ComposeDirectory _directory = new();

    [Fact]
    public void Puts_later_files_over_the_first()
    {
        ServiceSpec web = _directory.Stack(Base, """
            services:
              web:
                image: lab/web:2
                command: [serve]
                environment: {COLOUR: red, SHAPE: round}
                ports: ["8443:443"]
                volumes: ["more:/data"]
                networks: {back: {aliases: [inner]}}
                deploy: {labels: [team=b]}
            """).Services.Single();
        Assert.Equal(("lab/web:2", 2, "b"), (web.Container.Image, web.Replicas, web.Labels.Get("team")));
        Assert.Equal(["serve"], web.Container.Args);
        Assert.Equal(["COLOUR=red", "SHAPE=round", "SIZE=1"], web.Container.Env);
        Assert.Equal([80, 443], web.Ports.Select(port => port.TargetPort));
        Assert.Equal(["app_more:/data", "/srv/app/site:/www"], web.Container.Mounts.Select(mount => $"{mount.Source}:{mount.Target}"));
        Assert.Equal(["app_back", "app_front"], web.Networks.Select(network => network.Name));
    }

    /// <summary>What the first file says stays beside what the second one adds, whether each has a map, a list or a single value.</summary>
    [Theory]
    [InlineData("{db: 10.0.0.1}", "['cache:10.0.0.2', 'six=[::1]']")]
    [InlineData("['db=10.0.0.1']", "{cache: 10.0.0.2, six: '::1'}")]
    public void Joins_hosts_in_different_forms(string lower, string upper) => Assert.Equal(
        ["cache:10.0.0.2", "db:10.0.0.1", "six:::1"],
        _directory.Stack(Base, $"services: {{web: {{extra_hosts: {lower}}}}}", $"services: {{web: {{extra_hosts: {upper}}}}}")
            .Services[0].Container.Hosts);

    [Theory]
    [InlineData("{a: 1, b: 1}", "[b=2, c=3]")]
    [InlineData("[a=1, b=1]", "{b: 2, c: 3}")]
    public void Joins_labels_in_different_forms(string lower, string upper)
    {
        StackSpec stack = _directory.Stack(Base, With(lower), With(upper));
        Labels[] all = [stack.Networks[0].Labels, stack.Services[0].Container.Mounts[0].VolumeLabels, .. stack.Secrets.Select(file => file.Labels)];
        Assert.Equal(4, all.Length);
        Assert.All(all, labels => Assert.Equal(("1", "2", "3"), (labels.Get("a"), labels.Get("b"), labels.Get("c"))));

        static string With(string labels) => $"networks: {{front: {{labels: {labels}}}}}\nvolumes: {{data: {{labels: {labels}}}}}\n"
            + $"secrets: {{s: {{content: x, labels: {labels}}}}}\nconfigs: {{c: {{content: x, labels: {labels}}}}}";
    }

    [Fact]
    public void Joins_one_file_of_labels_and_several()
    {
        _directory.Files["/srv/app/a"] = "a=1";
        _directory.Files["/srv/app/b"] = "b=2";
        Labels labels = _directory.Stack(Base, "services: {web: {label_file: a}}", "services: {web: {label_file: [b]}}").Services[0].Container.Labels;
        Assert.Equal(("1", "2"), (labels.Get("a"), labels.Get("b")));
    }

    [Fact]
    public void Takes_keys_away_and_replaces_lists_where_a_tag_says_so()
    {
        ServiceSpec web = _directory.Stack(Base, """
            services:
              web:
                environment: !reset null
                ports: !override ["9090:90"]
                deploy: {replicas: !reset null}
            """).Services.Single();
        Assert.Equal((1, [90], []), (web.Replicas, web.Ports.Select(port => port.TargetPort).ToValueList(), web.Container.Env));
    }

    [Fact]
    public void Takes_keys_away_from_what_is_extended_or_included()
    {
        _directory.Files["/srv/app/common.yml"] = "services: {web: {image: lab/web:1, ports: ['80:80'], environment: [TOKEN=none]}}";
        _directory.Environment["TOKEN"] = "mine";
        ServiceSpec extending = _directory.Stack(
            "services: {web: {extends: {file: common.yml, service: web}, ports: !reset [], environment: [TOKEN]}}").Services.Single();
        Assert.Equal((0, ["TOKEN=mine"]), (extending.Ports.Count, extending.Container.Env));
        ServiceSpec included = _directory.Stack("include: common.yml", "services: {web: {ports: !reset []}}").Services.Single();
        Assert.Equal((0, "lab/web:1"), (included.Ports.Count, included.Container.Image));
    }

    [Fact]
    public void Extends_a_service_by_the_name_of_its_own_file()
    {
        _directory.Files["/srv/app/b.yml"] = "services: {base: {image: i, user: me}, web: {extends: {file: b.yml, service: base}}}";
        Assert.Equal("me", _directory.Stack("services: {x: {extends: {file: b.yml, service: web}}}").Services.Single().Container.User);
    }

    [Fact]
    public void Refuses_what_grows_beyond_measure()
    {
        string variables = string.Join(',', Enumerable.Range(0, 20_000).Select(i => $"V{i}"));
        string services = string.Join(',', Enumerable.Range(0, 2_000).Select(i => $"s{i}: {{extends: base, environment: [X=1]}}"));
        string same = string.Join(',', Enumerable.Range(0, 2_000).Select(i => $"s{i}: {{extends: base}}"));
        foreach (string more in (string[])[services, same])
        {
            ComposeResult result = _directory.Read($"services: {{base: {{image: i, environment: [{variables}]}}, {more}}}");
            Assert.Contains("repeat", Assert.Single(result.Errors).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Extends_services_of_this_file_and_of_another()
    {
        _directory.Files["/srv/common/base.yml"] = """
            services:
              base: {image: lab/web:1, env_file: base.env, environment: {LEVEL: low}, healthcheck: {interval: 5s, test: [CMD, "true"]}}
              web: {extends: base, user: "1000"}
            """;
        _directory.Files["/srv/common/base.env"] = "FROM=common\n";
        StackSpec stack = _directory.Stack("""
            services:
              api: {extends: {service: web, file: ../common/base.yml}, environment: {LEVEL: high}}
              worker: {extends: api, command: work, healthcheck: {test: [CMD, work]}}
            """);
        ServiceSpec api = stack.Services[0], worker = stack.Services[1];
        Assert.Equal(("1000", ["FROM=common", "LEVEL=high"]), (api.Container.User, api.Container.Env));
        Assert.Equal(("1000", ["work"], "lab/web:1"), (worker.Container.User, worker.Container.Args, worker.Container.Image));
        Assert.Equal((TimeSpan.FromSeconds(5), ["CMD", "work"]), (worker.Container.HealthCheck!.Interval, worker.Container.HealthCheck.Test));
    }

    [Fact]
    public void Includes_files_with_paths_of_their_own()
    {
        _directory.Files["/srv/app/db/compose.yml"] = "services: {db: {image: db:1, volumes: ['./init:/init']}}\nvolumes: {data: }";
        _directory.Files["/srv/app/db/debug.yml"] = "services: {db: {environment: {DEBUG: 1}}}";
        StackSpec stack = _directory.Stack("""
            include: [{path: [db/compose.yml, db/debug.yml]}]
            services: {web: {image: lab/web:1, volumes: ["data:/data"]}}
            """);
        Assert.Equal(["app_db", "app_web"], stack.Services.Select(service => service.Name));
        Assert.Equal(("/srv/app/db/init", ["DEBUG=1"]), (stack.Services[0].Container.Mounts[0].Source, stack.Services[0].Container.Env));
    }

    [Theory]
    [InlineData("", "web")]
    [InlineData("debug", "tools web")]
    [InlineData("*", "admin tools web")]
    public void Leaves_out_services_of_other_profiles(string active, string services)
    {
        _directory.Environment["COMPOSE_PROFILES"] = active;
        StackSpec stack = _directory.Stack(
            "services: {web: {image: i}, tools: {image: i, profiles: [debug, test]}, admin: {image: i, profiles: [admin]}}");
        Assert.Equal(services, string.Join(' ', stack.Services.Select(service => service.Name["app_".Length..])));
    }

    [Theory]
    [InlineData("services: {a: {extends: bb}, b: {image: i}}", "stack.yml:1:16: services.a.extends: there is no service 'bb' here: did you mean b?")]
    [InlineData("services: {a: {extends: {file: x.yml, service: a}}}", "stack.yml:1:26: services.a.extends.file: no such file /srv/app/x.yml")]
    [InlineData("include: bad.yml\nservices: {a: {image: i}}", "/srv/app/bad.yml:1:26: services.b.imag: unknown key 'imag'")]
    [InlineData("include: same.yml\nservices: {a: {image: i}}", "stack.yml:1:1: include: services.a is declared in /srv/app/same.yml, and here too")]
    [InlineData("include: [{path: same.yml, env_file: x}]", "stack.yml:1:28: include[0].env_file: no such file /srv/app/x")]
    [InlineData("include: text.yml\nservices: {a: {image: i}}", "/srv/app/text.yml:1:1: this is not a Compose file")]
    public void Names_the_file_that_is_wrong(string text, string error)
    {
        _directory.Files["/srv/app/bad.yml"] = "services: {b: {image: i, imag: i}}";
        _directory.Files["/srv/app/same.yml"] = "services: {a: {image: i}}";
        _directory.Files["/srv/app/text.yml"] = "text";
        Assert.StartsWith(error, _directory.Read(text).Errors[0].ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("services: {a: {extends: b}, b: {extends: a}}", "it extends itself, through other services")]
    [InlineData("include: [stack.yml]\nservices: {a: {image: i}}", "/srv/app/stack.yml refers back to itself")]
    [InlineData("include: [other.yml]\nservices: {a: {image: i}}", "/srv/app/stack.yml refers back to itself")]
    public void Refuses_files_and_services_that_go_in_a_circle(string text, string error)
    {
        _directory.Files["/srv/app/stack.yml"] = text;
        _directory.Files["/srv/app/other.yml"] = "include: stack.yml";
        Assert.Equal(error, _directory.Read(text).Errors[0].Message);
    }

    [Fact]
    public void Takes_what_older_files_say_of_resources()
    {
        ServiceSpec web = _directory.Service(
            "cpus: 0.5\nmem_limit: 64m\nmem_reservation: 32m\npids_limit: 100\nscale: 3\nplatform: linux/arm64\nshm_size: 1g\n"
                + "hostname: web\ndomainname: example.org");
        Assert.Equal(new Resources(500_000_000, 64 << 20), web.Resources.Limits);
        Assert.Equal((new Resources(0, 32 << 20), 100, 3), (web.Resources.Reservations, web.Resources.PidsLimit, web.Replicas));
        Assert.Equal(["node.platform.os==linux", "node.platform.arch==arm64"], web.Placement.Constraints);
        Assert.Equal([new Mount { Type = MountType.Tmpfs, Target = "/dev/shm", TmpfsSizeBytes = 1 << 30 }], web.Container.Mounts);
        Assert.Equal("web.example.org", web.Container.Hostname);
    }
}
