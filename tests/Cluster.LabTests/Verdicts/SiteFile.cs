namespace Cluster.LabTests.Verdicts;

/// <summary>A Compose file with a site that serves its version. Its tasks are ready while they have that file.</summary>
internal sealed record SiteFile(string Version)
{
    public const string VersionPath = "/www/version";

    /// <summary>A <see cref="Start"/> after which the task runs, and is not ready.</summary>
    public const string NeverReady = "true";

    /// <summary>The command before the web server.</summary>
    public string Start { get; init; } = $"echo {Version} >{VersionPath}";

    public string Order { get; init; } = "start-first";

    public string Node { get; init; } = "m1";

    public int Replicas { get; init; } = 1;

    /// <summary>The command of a job that the site waits for, or null.</summary>
    public string? Migration { get; init; }

    /// <summary>Adds a service with a volume, which is the same in all versions.</summary>
    public bool HasWorker { get; init; }

    public string TextFor(string stack)
    {
        string web = $$"""
            services:
              web:
                image: lab/web:1
                entrypoint: [sh, -c, "{{Start}}; exec serve"]
                x-cluster-routes: ["{{stack}}.test,tls=off"]
                x-cluster-readiness: { http: 80/version, interval: 1s }
                deploy:
                  replicas: {{Replicas}}
                  placement: { constraints: [node.hostname=={{Node}}] }
                  update_config: { order: {{Order}}, failure_action: rollback }
            """;
        string migration = $$"""
                depends_on: { migrate: { condition: service_completed_successfully } }
              migrate:
                image: lab/web:1
                entrypoint: [sh, -c, "{{Migration}}"]
                deploy: { mode: replicated-job }
            """;
        string worker = $$"""
              worker:
                image: lab/web:1
                volumes: ["data:/data"]
                x-cluster-readiness: { test: "test ! -e /broken", interval: 2s, timeout: 1m, retries: 1 }
                deploy: { placement: { constraints: [node.hostname=={{Node}}] } }
            volumes:
              data:
            """;
        return string.Join('\n', web, Migration is null ? "" : migration, HasWorker ? worker : "");
    }
}
