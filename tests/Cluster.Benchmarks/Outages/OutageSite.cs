using Cluster.Benchmarks.Labs;
using Cluster.Benchmarks.Swarm;
using Cluster.LabTests.Outages.Site;

namespace Cluster.Benchmarks.Outages;

/// <summary>Deploys the site, with each task on the node that <see cref="SiteFaults"/> expects.</summary>
internal static class OutageSite
{
    public static async Task DeployAsync(FaultyLab lab, Fault fault, CancellationToken ct)
    {
        string state = lab.IsSwarm ? "{{.Status}}" : "{{.Status}}{{.TaskObstacle}}";
        await lab.UntilAsync("all nodes are ready", async () =>
            Lines(await lab.ManageAsync($"node ls --format {state}")).All(static node => node == "Ready")
        );
        if (!lab.IsSwarm)
            await lab.ManageAsync($"route config --health-port {SiteClient.HealthPort}");

        string file = $"/var/lib/cluster-lab/{BenchmarkLab.Name}/site.yml";
        await File.WriteAllTextAsync(file, StackFile(fault, lab.IsSwarm), ct);
        await lab.ManageAsync($"stack deploy {(lab.IsSwarm ? "--resolve-image never" : "-d")} -c {file} site");

        await lab.UntilAsync("the store runs", async () => await NodesOfAsync(lab, "store") != "");
        if (await NodesOfAsync(lab, "store") != "m1")
            await lab.ManageAsync("volume move site_data m1");
        string layout = fault.UsesOnlyWorker ? "w1 w1 w1" : "m2 m3 w1";
        foreach (string tier in (string[])["web", "api"])
            await lab.UntilAsync($"{tier} runs on {layout}", async () => await NodesOfAsync(lab, tier) == layout);
    }

    /// <summary>Swarm ignores the extensions, so it has no route, and its store cannot leave m1.</summary>
    private static string StackFile(Fault fault, bool isSwarm)
    {
        bool hasMesh = !isSwarm || SwarmOptions.KernelHasIpvs;
        string endpoints = hasMesh ? "vip" : "dnsrr";
        string boot = $"busybox sleep {fault.BootSeconds}";
        return $$"""
            version: "3.8"
            x-tier: &tier
              image: lab/nginx:1
              deploy:
                replicas: 3
                endpoint_mode: {{endpoints}}
                placement: { constraints: ["{{(fault.UsesOnlyWorker ? "node.role==worker" : "node.hostname!=m1")}}"] }
                update_config: { order: start-first }
            services:
              web:
                <<: *tier
                entrypoint: {{SiteTiers.Web(boot)}}
                ports: [{ published: {{SiteClient.PublishedPort}}, target: 80, mode: {{(
                hasMesh ? "ingress" : "host"
            )}} }]
                x-cluster-routes: ["{{SiteClient.Hostname}},tls=off"]
                healthcheck:
                  test: [CMD, wget, -qO/dev/null, "http://127.0.0.1{{fault.CheckedPage}}"]
                  interval: 5s
                  timeout: 3s
                  start_period: 20s
              api:
                <<: *tier
                entrypoint: {{SiteTiers.Api(boot)}}
              store:
                image: lab/nginx:1
                entrypoint: {{SiteTiers.Store()}}
                volumes: ["data:/data"]
                deploy:
                  endpoint_mode: {{endpoints}}
                  placement: { constraints: [{{(isSwarm ? "node.hostname==m1" : "node.role==manager")}}] }
            volumes:
              data: { x-cluster-copies: 2, x-cluster-copies-every: 10s }
            """;
    }

    private static async Task<string> NodesOfAsync(FaultyLab lab, string tier)
    {
        string tasks = await lab.ManageAsync(
            "service ps --filter desired-state=running --format {{.Node}}={{.CurrentState}} site_" + tier
        );
        IEnumerable<string> running = Lines(tasks)
            .Where(static task => task.Contains("=Running", StringComparison.Ordinal));
        return string.Join(' ', running.Select(static task => task.Split('=')[0]).Order(StringComparer.Ordinal));
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
