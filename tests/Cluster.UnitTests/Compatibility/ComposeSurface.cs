using Cluster.Compose;
using Cluster.UnitTests.Compose;

namespace Cluster.UnitTests.Compatibility;

/// <summary>Keys of this program's own in Compose files, each in a form that stands in somebody's file.</summary>
internal static class ComposeSurface
{
    private const string Schedule = "{cron: '0 3 * * *', timezone: Europe/Berlin, overlap: replace, missed: skip}";

    private static readonly Dictionary<string, string> Keys = new(StringComparer.Ordinal)
    {
        ["services.*.x-cluster-drain"] = "x-cluster-drain: 5s",
        ["services.*.ports[].x-cluster-affinity"] = "ports: [{target: 80, published: 8080, x-cluster-affinity: client}]",
        ["services.*.ports[].x-cluster-policy"] = "ports: [{target: 80, published: 8080, x-cluster-policy: local}]",
        ["services.*.deploy.x-cluster-max-concurrent"] = "deploy: {mode: replicated-job, x-cluster-max-concurrent: 3}",
        ["services.*.deploy.x-cluster-schedule"] = "deploy: {mode: replicated-job, x-cluster-schedule: '@daily'}",
        ["services.*.deploy.x-cluster-schedule.cron,timezone,overlap,missed"] = $"deploy: {{mode: replicated-job, x-cluster-schedule: {Schedule}}}",
        ["services.*.deploy.update_config.x-cluster-progress-deadline"] = "deploy: {update_config: {x-cluster-progress-deadline: 90s}}",
        ["services.*.deploy.rollback_config.x-cluster-progress-deadline"] = "deploy: {rollback_config: {x-cluster-progress-deadline: 90s}}",
        ["services.*.deploy.update_config.x-cluster-strategy:blue-green"] = "deploy: {update_config: {x-cluster-strategy: blue-green}}",
        ["services.*.deploy.update_config.x-cluster-strategy:canary,x-cluster-steps,x-cluster-pause"] =
            "deploy: {update_config: {x-cluster-strategy: canary, x-cluster-steps: [5%, 100%], x-cluster-pause: 5m}}",
        ["services.*.deploy.x-cluster-scaling.replicas,targets,down_delay,idle"] =
            "x-cluster-routes: [a.test]\ndeploy: {x-cluster-scaling: {replicas: 0..9, targets: 'cpu=60%,requests=9', down_delay: 2m, idle: 1h}}",
        ["services.*.deploy.x-cluster-scaling.schedule,timezone"] =
            "deploy: {x-cluster-scaling: {replicas: 1..9, schedule: ['0 8 * * *=4'], timezone: Europe/Berlin}}",
        ["services.*.x-cluster-routes[].route,tls,allow"] = "x-cluster-routes: [{route: a.test/admin, tls: required, allow: [10.0.0.0/8]}]",
        ["services.*.ports[].x-cluster-address,x-cluster-allow"] =
            "ports: [{target: 80, published: 8080, x-cluster-address: eth1, x-cluster-allow: [10.0.0.0/8]}]",
        ["services.*.volumes[].x-cluster-data"] = "volumes: [{type: volume, target: /cache, x-cluster-data: scratch}]",
        ["services.*.healthcheck.x-cluster-http"] = "healthcheck: {x-cluster-http: /healthz}",
        ["services.*.healthcheck.x-cluster-tcp"] = "healthcheck: {x-cluster-tcp: 8080}",
        ["services.*.x-cluster-readiness"] = "x-cluster-readiness: {http: 8080/ready}",
        ["services.*.x-cluster-primary"] = "x-cluster-primary: {http: 8008/primary}",
        ["services.*.deploy.x-cluster-members.group,max_unavailable"] = "deploy: {x-cluster-members: {group: store, max_unavailable: 2}}",
        ["services.*.deploy.x-cluster-priority"] = "deploy: {x-cluster-priority: 10}",
    };

    /// <summary>The options of routes, which <c>--route</c> shares.</summary>
    private static readonly string[] Routes =
    [
        "*", "*.a.test", "a.test/api*", "tcp:5432,proxy-protocol", "a.test,tls=passthrough", "a.test,tls=off", "a.test,port=8080,scheme=h2c",
        "a.test,scheme=https", "a.test/api,exact", "a.test/api,strip,prefix=/b", "a.test,strip=/a", "a.test,sticky", "a.test,sticky=name",
        "a.test,redirect=https://b.test,redirect-from=^http://a,permanent", "a.test,request-header=A:b,response-header=C:d",
        "a.test,timeout=5m,max-body=10m", "a.test,allow=10.0.0.0/8,deny=10.1.0.0/16", "a.test,cert=chain,key=key",
        "a.test,auth=user:$$2y$$05$$" + new string('e', 53),
        "tcp:5432,address=eth1", "a.test,cert-domain=*.a.test", "a.test,cache", "a.test,cache=1m", "a.test,compress",
        "a.test,compress=gzip,compress-min=1k,compress-type=text/*", "a.test,compress,compress-except=text/csv",
        "a.test,forward-auth=http://auth/,forward-auth-header=A,forward-auth-header-regex=^B,forward-auth-cookie=c",
        "a.test,forward-auth=http://auth/,forward-auth-send=A,forward-auth-keep-method",
        "a.test,rate-limit=20/m,rate-limit-burst=40,rate-limit-by=host", "a.test,max-requests=10,max-requests-by=client",
        "a.test,error-page=502-504:http://pages/", "a.test,maintenance,maintenance-allow=10.0.0.0/8",
        "a.test,cors=https://b.test,cors-method=PUT,cors-header=A,cors-expose=B,cors-credentials,cors-max-age=10m",
    ];

    private static readonly Dictionary<string, string> VolumeKeys = new(StringComparer.Ordinal)
    {
        ["x-cluster-copies,x-cluster-copies-every"] = "x-cluster-copies: 2, x-cluster-copies-every: 10s",
        ["x-cluster-spec.group,availability,secrets"] = Csi("group: g, availability: pause, secrets: [{key: k, secret: s}]"),
        ["x-cluster-spec.access_mode.scope,sharing,block_volume"] = Csi("access_mode: {scope: multi, sharing: all, block_volume: {}}"),
        ["x-cluster-spec.access_mode.mount_volume"] = Csi("access_mode: {mount_volume: {fs_type: xfs, mount_flags: [noatime]}}"),
        ["x-cluster-spec.capacity_range"] = Csi("capacity_range: {required_bytes: 1G, limit_bytes: 2G}"),
        ["x-cluster-spec.accessibility_requirements"] =
            Csi("accessibility_requirements: {requisite: [{segments: {zone: a}}], preferred: [{segments: {zone: a}}]}"),
    };

    public static void AddTo(Surface surface)
    {
        surface.Add("Compose files", Keys.Where(static key => IsRead(key.Value)).Select(static key => key.Key));
        surface.Add("Compose routes", Routes.Where(static route => IsRead($"x-cluster-routes: ['{route}']")));
        surface.Add("Compose volumes", VolumeKeys.Where(static key => IsVolumeRead(key.Value)).Select(static key => key.Key));
        if (IsRead("secrets: [{source: key, x-cluster-env: KEY}]", "\nsecrets: {key: {external: true}}"))
            surface.Add("Compose files", "services.*.secrets[].x-cluster-env");
        if (IsRead("secrets: [key]", "\nsecrets: {key: {file: key.age, x-cluster-encrypted: true}}"))
            surface.Add("Compose files", "secrets.*.x-cluster-encrypted");
    }

    private static string Csi(string keys) => $"driver: csi.test, x-cluster-spec: {{{keys}}}";

    private static bool IsVolumeRead(string keys) => IsRead("volumes: ['data:/data']", $"\nvolumes: {{data: {{{keys}}}}}");

    private static bool IsRead(string keys, string topLevel = "")
    {
        string encrypted = Architecture.Sources.Read("tests/Cluster.UnitTests/Compatibility/Stored/3f94be66/secret.age");
        ComposeDirectory directory = new() { Files = { [$"{ComposeDirectory.Path}/key.age"] = encrypted } };
        ComposeResult result = directory.Read(ComposeDirectory.Around(keys) + topLevel);
        return result.Errors.Count == 0 && result.Warnings.Count == 0;
    }
}
