using Cluster.Compose;
using Xunit;

namespace Cluster.UnitTests.Compose;

public sealed class ComposeErrorTests
{
    private readonly ComposeDirectory _directory = new();

    [Theory]
    [InlineData("prots: [80]", "services.web.prots: unknown key 'prots': did you mean ports?; you can use blkio_config, build, cap_add, ")]
    [InlineData("devices: [fuse]", "services.web.devices[0]: device 'fuse' is not allowed: write PATH")]
    [InlineData("security_opt: ['seccomp:mine.json']", "services.web.security_opt[0]: no such file /srv/app/mine.json")]
    [InlineData("security_opt: ['seccomp:{}']", "services.web.security_opt[0]: seccomp profile: defaultAction: it is missing: one of SCMP_ACT_ALLOW")]
    [InlineData(
        "deploy: {resources: {reservations: {devices: [{capabilities: [tpu]}]}}}",
        "services.web.deploy.resources.reservations.devices[0]: only GPUs")]
    [InlineData(
        "deploy: {resources: {reservations: {generic_resources: [{discrete_resource_spec: {kind: gpu}}]}}}",
        "services.web.deploy.resources.reservations.generic_resources[0]: this must be discrete_resource_spec: {kind: KIND, value: NUMBER}")]
    [InlineData("cap_add: [NET_ADMIN, null]", "services.web.cap_add[1]: this item has no value: write one, or remove it")]
    [InlineData("pull_policy: seldom", "services.web.pull_policy: 'seldom' is not allowed: always, missing, ")]
    [InlineData("links: ['web:%']", "services.web.links[0]: '%' is not a host name")]
    [InlineData("platform: arm64", "services.web.platform: 'arm64' is not a platform")]
    [InlineData("gpus: some", "services.web.gpus: 'some' is not allowed: all")]
    [InlineData("deploy: {replicas: many}", "services.web.deploy.replicas: 'many' is not a whole number from 0")]
    [InlineData("deploy: {mode: global, replicas: 2}", "services.web.deploy.replicas: a global service runs one task on each node")]
    [InlineData("depends_on: [wib]", "services.web.depends_on[0]: there is no service wib, or its profile is not enabled: did you mean web?")]
    [InlineData("depends_on: {web: {condition: ready}}", "services.web.depends_on.web.condition: unknown condition 'ready': you can use ")]
    [InlineData("depends_on: [web]", "services.web: service app_web cannot wait for itself")]
    [InlineData("shm_size: 999999999999999999p", "services.web.shm_size: '999999999999999999p' is too large a size")]
    [InlineData("depends_on: [web, web]", "services.web.depends_on[1]: service web is given twice")]
    [InlineData("env_file: \"a\\0b\"", "services.web.env_file: a path cannot have the character \\0 in it")]
    [InlineData("deploy: {mode: globl}", "services.web.deploy.mode: unknown mode 'globl': you can use replicated, global, ")]
    [InlineData("deploy: {mode: replicated-job, x-cluster-schedule: {timezone: UTC}}", "services.web.deploy.x-cluster-schedule: cron is required")]
    [InlineData(
        "deploy: {update_config: {order: start_first}}",
        "services.web.deploy.update_config.order: unknown order 'start_first': you can use stop-first and start-first")]
    [InlineData("deploy: {resources: {limits: {memory: lots}}}", "services.web.deploy.resources.limits.memory: 'lots' is not a size")]
    [InlineData("deploy: {placement: {constraints: [node.rol==x]}}", "services.web: ")]
    [InlineData(
        "networks: [frnt]",
        "services.web.networks[0]: network 'frnt' is not declared under 'networks' at the top of the file: "
            + "did you mean front? Declared: default, front")]
    [InlineData(
        "configs: [x]",
        "services.web.configs[0]: config 'x' is not declared under 'configs' at the top of the file: 'configs' is empty")]
    [InlineData("x-cluster-drian: 1s", "services.web.x-cluster-drian: unknown key 'x-cluster-drian': did you mean x-cluster-drain?")]
    [InlineData("configs: [{target: /x}]", "services.web.configs[0]: source is missing")]
    [InlineData(
        "volumes: ['dat:/data']", "services.web.volumes[0]: volume 'dat' is not declared under 'volumes' at the top of the file: did you mean data?")]
    [InlineData("volumes: ['data:/data:sometimes']", "services.web.volumes[0]: unknown option 'sometimes': you can use ro, rw,")]
    [InlineData("volumes: [{type: nfs, target: /x}]", "services.web.volumes[0].type: 'nfs' is not allowed: volume, bind, tmpfs")]
    [InlineData("volumes: [{type: npipe, source: x, target: /x}]", "services.web.volumes[0].type: npipe is for Windows containers: write")]
    [InlineData("volumes: [{type: cluster, source: none, target: /x}]", "services.web.volumes[0].source: volume 'none' is not declared")]
    [InlineData(
        "volumes: [{type: bind, source: /x, target: /x, bind: {recursive: disabled}}]",
        "services.web.volumes[0].bind.recursive: submounts are always included: bind directories that have no submounts")]
    [InlineData(
        "volumes: [{type: bind, source: /x, target: /x, read_only: true, bind: {recursive: writable}}]",
        "services.web.volumes[0].bind.recursive: the submounts of a read-only mount are read-only: bind the writable ones separately")]
    [InlineData("volumes: [{type: volume, source: data, target: data}]", "services.web: mount target 'data' is not an absolute path")]
    [InlineData("ports: ['80x']", "services.web.ports[0]: '80x' is not a port")]
    [InlineData("ports: [{published: 80}]", "services.web.ports[0]: target is missing")]
    [InlineData("environment: [=x]", "services.web.environment[0]: environment variable '=x': the name is empty")]
    [InlineData("env_file: no.env", "services.web.env_file: no such file /srv/app/no.env")]
    [InlineData("command: echo 'x", "services.web.command: 'echo 'x' has a quote that is not closed")]
    [InlineData("healthcheck: {test: [curl, x]}", "services.web.healthcheck.test: a list begins with CMD")]
    [InlineData("healthcheck: {interval: 5}", "services.web.healthcheck.interval: '5' is not a duration")]
    [InlineData("labels: text", "services.web.labels: this must be a map, but is a single value")]
    [InlineData("hostname: [a]", "services.web.hostname: this must be a single value, but is a list")]
    [InlineData("tty: perhaps", "services.web.tty: 'perhaps' is not allowed: true or false")]
    [InlineData("user: ${WHO:?say who}", "services.web.user: the variable WHO is not set: say who")]
    [InlineData("user: costs ${5}",
        "services.web.user: no variable name follows the $ in '${5}': write $$ for a dollar sign")]
    [InlineData(
        "secrets: [{source: token, mode: 440}]",
        "services.web.secrets[0].mode: '440' is not a file mode: write it in octal digits with a leading zero, such as 0440")]
    [InlineData("links: ['db:database']", "services.web.links[0]: there is no service db, or its profile is not enabled")]
    public void Names_the_key_and_what_is_allowed(string keys, string expected)
    {
        string text = ComposeDirectory.Around(keys) + "\nnetworks: {front: }\nvolumes: {data: }\nsecrets: {token: {content: x}}";
        ComposeProblem error = _directory.Read(text).Errors[0];
        Assert.StartsWith(expected, $"{error.Key}: {error.Message}", StringComparison.Ordinal);
        Assert.True(error is { File: "stack.yml", Line: 2 or 4, Column: > 0 }, error.ToString());
    }

    [Theory]
    [InlineData("", "stack.yml:1:1: the file is empty")]
    [InlineData("a: b: c", "stack.yml:1:5: invalid YAML: ")]
    [InlineData("services:\n\tweb:", "stack.yml:2:1: invalid YAML: a tab cannot indent a line")]
    [InlineData("a: [1, 2\nb: 3\n", "stack.yml:1:6: invalid YAML from here on: is a bracket, a brace or a quote not closed?")]
    [InlineData("version: '3'", "stack.yml:1:1: services: there are no services")]
    [InlineData("include: [x.yml]\nservices: {a: {image: i}}", "stack.yml:1:11: include[0]: no such file /srv/app/x.yml")]
    [InlineData("services: {a: {}}", "stack.yml:1:12: services.a: image is missing")]
    [InlineData("services: {a: {image: i}}\nnetworks: {n: {driver: macvlan}}", "stack.yml:2:16: networks.n.driver: 'macvlan' is not allowed")]
    [InlineData(
        "services: {a: {image: i}}\nnetworks: {n: {driver_opts: {x: 1}}}", "stack.yml:2:30: networks.n.driver_opts.x: unknown option 'x'")]
    [InlineData(
        "services: {a: {image: i}}\nnetworks: {n: {ipam: {config: [{gateway: 10.0.1.1}]}}}",
        "stack.yml:2:12: networks.n: gateway 10.0.1.1 needs a subnet")]
    [InlineData(
        "services: {a: {image: i}}\nvolumes: {v: {driver_opts: {mode: 1}}}",
        "stack.yml:2:29: volumes.v.driver_opts.mode: 'mode' is not an option for local volumes: you can use type, o, device and size")]
    [InlineData(
        "services: {a: {image: i}}\nvolumes: {v: {driver_opts: {size: 1}}}",
        "stack.yml:2:29: volumes.v.driver_opts.size: volume size: '1' is too small: use at least 1m, or 0 for no limit")]
    [InlineData(
        "services: {a: {image: i}}\nnetworks: {x: {external: true, name: n}, y: {name: n}}",
        "stack.yml:2:42: networks.y: network n is declared twice: give one of them another name")]
    [InlineData("services: {a: {image: i}}\nsecrets: {s: {}}", "stack.yml:2:11: secrets.s: give its content with file, environment or content")]
    [InlineData("services: {a: {image: i}}\nsecrets: {s: {file: s.txt}}", "stack.yml:2:15: secrets.s.file: no such file /srv/app/s.txt")]
    [InlineData(
        "services: {a: {image: i}}\nsecrets: {s: {environment: TOKEN}}", "stack.yml:2:15: secrets.s.environment: the variable TOKEN is not set")]
    [InlineData(
        "services: {a: {image: i}}\nsecrets: {s: {external: true, file: x}}",
        "stack.yml:2:31: secrets.s.file: unknown key 'file'; you can use external, name")]
    [InlineData("services: {a: {image: i}, a: {image: j}}", "stack.yml:1:27: the key 'a' is given twice, first in line 1")]
    [InlineData("services: {a: {image: i}, a.b: {image: j}}", "stack.yml:1:27: services.a.b: service name 'app_a.b' is not allowed")]
    public void Names_the_place_in_the_file(string text, string expected) =>
        Assert.StartsWith(expected, _directory.Read(text).Errors[0].ToString(), StringComparison.Ordinal);

    [Fact]
    public void Finds_all_errors_at_once_in_the_order_of_the_file()
    {
        ComposeResult result = _directory.Read(ComposeDirectory.Around("user: ${\ntty: x\nports: [0, 1:2:3, '99999']"));
        Assert.Null(result.Stack);
        Assert.Equal([4, 5, 6, 6, 6], result.Errors.Select(error => error.Line));
    }

    [Theory]
    [InlineData("user: $NOBODY", "services.web.user: the variable NOBODY is not set: using an empty string")]
    [InlineData("container_name: x", "services.web.container_name: it becomes a network alias")]
    [InlineData(
        "restart: always\ndeploy: {restart_policy: {condition: any}}",
        "services.web.restart: this has no effect: deploy.restart_policy takes precedence")]
    public void Warns_of_what_has_no_effect(string keys, string expected)
    {
        ComposeResult result = _directory.Read(ComposeDirectory.Around(keys));
        Assert.Empty(result.Errors);
        Assert.StartsWith($"stack.yml:4:5: {expected}", Assert.Single(result.Warnings).ToString(), StringComparison.Ordinal);
    }
}
