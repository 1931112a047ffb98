using System.Text;
using Cluster.Compose.Export;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Compose;

/// <summary>What is written gives the same stack when it is read.</summary>
public sealed class ComposeWriterTests
{
    internal const string Everything = """
        services:
          web:
            image: lab/web:1
            entrypoint: ["sh", "-c"]
            command: ["echo $$HOME: 'a' # b"]
            environment: {A: "1", B: "x=y", EMPTY: "", PRICE: "$$5", YES: "yes", OCTAL: "010"}
            hostname: "{{.Node.Hostname}}"
            working_dir: /srv
            user: "1000:1000"
            group_add: [audio, "27"]
            labels: {tier: front, quoted: "a: b"}
            volumes:
              - data:/data:ro,nocopy
              - share:/share
              - /srv/www:/www:rshared
              - /anonymous
              - {type: tmpfs, target: /run, tmpfs: {size: 64m, mode: 01777}}
              - {type: image, source: "lab/tools:1", target: /tools, image: {subpath: bin}}
              - {type: volume, source: data, target: /part, volume: {subpath: a/b, labels: {own: x}}}
            read_only: true
            init: false
            tty: true
            stdin_open: true
            stop_signal: SIGINT
            stop_grace_period: 1m30s
            x-cluster-drain: 5s
            x-cluster-routes:
              - shop.example.org,sticky
              - { route: example.org/api, port: 8080, strip: true, allow: [10.0.0.0/8, "::1"], auth: "a:$$apr1$$s$$0123456789012345678901" }
            cap_add: [NET_ADMIN]
            cap_drop: [ALL]
            privileged: true
            devices: [/dev/fuse]
            security_opt: [no-new-privileges, 'seccomp:{"defaultAction": "SCMP_ACT_ALLOW"}', "apparmor:web"]
            gpus: all
            extra_hosts: ["db:192.0.2.9", "six:2001:db8::1"]
            dns: [192.0.2.53]
            dns_search: [lab.test]
            dns_opt: [ndots:2]
            sysctls: {net.core.somaxconn: 1024}
            ulimits: {nofile: {soft: 100, hard: 200}, nproc: 65535}
            oom_score_adj: 5
            mem_limit: 64m
            memswap_limit: 96m
            secrets: [token, {source: token, target: /etc/token, uid: "5", gid: "6", mode: 0400}]
            configs: [{source: site, target: /etc/site.conf}]
            healthcheck: {test: curl -f http://localhost/, interval: 5s, timeout: 1s, retries: 2, start_period: 1m, start_interval: 1s}
            networks: {front: {aliases: [page]}, outside: }
            ports: ["8080:80", "53:53/udp", {target: 443, published: 8443, mode: host}, {target: 81, x-cluster-policy: local}]
            logging: {driver: json-file, options: {max-size: 10m}}
            depends_on: {db: {condition: service_healthy}}
            deploy:
              replicas: 3
              labels: {team: web}
              resources:
                limits: {cpus: "0.5", pids: 9}
                reservations: {cpus: "0.25", memory: 32m, generic_resources: [{discrete_resource_spec: {kind: gpu, value: 2}}]}
              restart_policy: {condition: on-failure, delay: 1s, max_attempts: 3, window: 1m}
              placement:
                constraints: [node.role==worker, node.service==db]
                preferences: [{spread: node.labels.rack}]
                max_replicas_per_node: 2
              update_config: {parallelism: 2, delay: 1s, failure_action: rollback, monitor: 10s, max_failure_ratio: 0.25, order: start-first}
              rollback_config: {parallelism: 0, x-cluster-progress-deadline: 90s}
          db: {image: "postgres:16", network_mode: host}
          job:
            image: a
            deploy: {mode: replicated-job, replicas: 9, x-cluster-max-concurrent: 3, x-cluster-schedule: {cron: "0 3 * * *", timezone: Europe/Berlin}}
          agent: {image: a, deploy: {mode: global, endpoint_mode: dnsrr}, healthcheck: {disable: true}}
        networks:
          front: {driver_opts: {encrypted: "", com.docker.network.driver.mtu: 1400}, enable_ipv6: true, internal: true, labels: {a: b}}
          outside: {external: true, name: shared}
          default: {ipam: {config: [{subnet: 10.9.0.0/24, gateway: 10.9.0.254, aux_addresses: {host1: 10.9.0.5}}]}}
        volumes: {data: {labels: {team: web}}, share: {driver_opts: {type: nfs, o: "addr=10.0.0.1,rw", device: ":/a"}}}
        secrets: {token: {content: x}}
        configs:
          site: {content: "listen 80;\n  root /srv;\n", labels: {c: d}, template_driver: golang}
        """;

    private const string Plain = "services: {web: {image: a}}";

    private readonly ComposeDirectory _directory = new();

    [Theory]
    [InlineData(Everything)]
    [InlineData("services: {}")]
    [InlineData("services: {web: {image: a, mem_limit: 2222222222256m}}")]
    [InlineData("services: {web: {image: a, healthcheck: {}}}")]
    [InlineData("services: {web: {image: a}}")]
    [InlineData("services: {web: {image: a, network_mode: none}}\nconfigs: {c: {content: 'no newline'}, d: {content: \"\\n\\ntwo before\\n\\n\"}}")]
    public void Gives_the_same_stack_when_it_is_read(string text)
    {
        StackSpec stack = _directory.Stack(text);
        string written = ComposeWriter.Write(stack);
        StackSpec again = _directory.Stack(written);
        Assert.Equal(WithoutSecrets(stack), WithoutSecrets(again));
        Assert.Equal(written, ComposeWriter.Write(again));
    }

    [Theory]
    [InlineData("server {\n\tlisten 80;\n}\n")]
    [InlineData("\tfirst\nsecond\n")]
    [InlineData("a \nb\t\n c")]
    [InlineData("one\r\ntwo\r\n")]
    [InlineData("\uFEFF\u0001 \u0085\u2028\uFFFD \"quoted\" \\ \0")]
    public void Has_the_text_of_configs_as_it_is(string text)
    {
        StackSpec stack = _directory.Stack(Plain) with { Secrets = [Config(Encoding.UTF8.GetBytes(text))] };
        Assert.Equal(stack, _directory.Stack(ComposeWriter.Write(stack)));
    }

    [Fact]
    public void Leaves_configs_that_are_no_text_to_the_cluster()
    {
        StackSpec stack =
            _directory.Stack("services: {web: {image: a, configs: [c]}}\nconfigs: {c: {content: x}}") with { Secrets = [Config([0xFF])] };
        Assert.Contains("  c:\n    external: true\n    name: app_c\n", ComposeWriter.Write(stack), StringComparison.Ordinal);
    }

    /// <summary>Managers have said what their names stand for; a label has the names.</summary>
    [Fact]
    public void Gives_the_same_stack_when_images_have_digests()
    {
        string digest = "@sha256:" + new string('a', 64);
        StackSpec stack = _directory.Stack(
            $"services: {{web: {{image: nginx}}, db: {{image: 'docker.io/library/db:1'}}, own: {{image: 'own{digest}'}}}}");
        Dictionary<string, PinnedImage> pins = new(StringComparer.Ordinal)
        {
            ["nginx"] = new("nginx:latest" + digest, []),
            ["docker.io/library/db:1"] = new("db:1" + digest, []),
        };
        StackSpec running = stack with { Services = [.. stack.Services.Select(service => service.WithImages(pins))] };
        string written = ComposeWriter.Write(running);
        Assert.Equal(running, _directory.Stack(written));

        ServiceSpec changed = _directory.Stack(written.Replace("nginx:latest" + digest, "nginx:2", StringComparison.Ordinal)).Services[^1];
        Assert.Equal("nginx:2", changed.Labels.Get("com.docker.stack.image"));
    }

    [Fact]
    public void Gives_the_same_stack_when_a_built_image_has_got_its_default_tag()
    {
        StackSpec stack = _directory.Stack("services: {web: {image: shop-web}}");
        Dictionary<string, PinnedImage> built = new(StringComparer.Ordinal) { ["shop-web"] = new("shop-web:latest", []) };
        StackSpec running = stack with { Services = [stack.Services[0].WithImages(built)] };

        Assert.Equal(running, _directory.Stack(ComposeWriter.Write(running)));
    }

    [Fact]
    public void Says_no_more_than_is_needed() => Assert.Equal(
        "networks:\n  default: {}\nservices:\n  web:\n    image: a\n    networks:\n      default: {}\n",
        ComposeWriter.Write(_directory.Stack(Plain)));

    private static SecretSpec Config(byte[] content) =>
        new() { Kind = SecretKind.Config, Name = "app_c", Labels = Labels.From([new(StackRecord.Label, "app")]), Content = [.. content] };

    /// <summary>They are external in what is written.</summary>
    private static StackSpec WithoutSecrets(StackSpec stack) =>
        stack with { Secrets = stack.Secrets.Where(file => file.Kind == SecretKind.Config).ToValueList() };
}
