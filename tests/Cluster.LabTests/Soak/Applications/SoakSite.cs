using System.Net;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Outages.Site;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Applications;

/// <summary>
/// The site that <see cref="SiteFaults"/> expects. It stores nothing, so a response counts as a write.
/// </summary>
internal sealed class SoakSite(Lab lab, Terminal terminal, Timeline timeline)
{
    public const string Stack = "site";
    public const string Secret = "token";
    public const string ServiceWithSecret = "site_web";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private static readonly string StackFile = $$"""
        x-tier: &tier
          image: lab/nginx:1
          deploy:
            replicas: 3
            placement: { constraints: [node.hostname!=m1] }
            update_config: { order: start-first }
        services:
          web:
            <<: *tier
            entrypoint: {{SiteTiers.Web()}}
            secrets: [{{Secret}}]
            ports: ["{{SiteClient.PublishedPort}}:80"]
            x-cluster-routes: ["{{SiteClient.Hostname}},tls=off"]
            healthcheck:
              test: [CMD, wget, -qO/dev/null, "http://127.0.0.1{{SiteTiers.HostnamePage}}"]
              interval: 5s
              start_period: 1m
          api:
            <<: *tier
            entrypoint: {{SiteTiers.Api()}}
          store:
            image: lab/nginx:1
            entrypoint: {{SiteTiers.Store()}}
            volumes: ["data:/data"]
            deploy: { placement: { constraints: [node.role==manager] } }
        secrets:
          {{Secret}}: { external: true }
        volumes:
          data: { x-cluster-copies: 2, x-cluster-copies-every: 10s }
        """;

    public async Task<DeployedStack> DeployAsync(CancellationToken ct)
    {
        string file = Path.Combine(lab.StateDirectory, "site.yml");
        await File.WriteAllTextAsync(file, StackFile, ct);
        (await terminal.RunAsync("m1", $"secret create {Secret} -", "first")).OrThrow();
        return await DeployedStack.DeployAsync(Stack, file, terminal);
    }

    /// <summary>Requests the page through the route and the published port in turn.</summary>
    public async Task VisitAsync(CancellationToken stop)
    {
        using SiteClient client = await SiteClient.StartAsync(lab.LanNamespace);
        int node = 0;
        for (long visit = 0; ; visit++)
        {
            IPAddress address = IPAddress.Parse(Lab.AddressOf(lab.Hosts[node % lab.Hosts.Count]));
            int port = visit % 2 == 0 ? SiteClient.RoutePort : SiteClient.PublishedPort;
            (string status, _) = await client.GetAsync(address, port, SiteTiers.Page, stop);

            // Like a browser, it stays with a node for as long as that works.
            if (status == "200")
                timeline.Add(new Write(Stack, $"{visit}"));
            else
                node++;
            await Task.Delay(Pause, TimeProvider.System, stop);
        }
    }

    /// <summary>Tasks do not return by themselves to a node that was down or drained.</summary>
    public async Task SpreadAsync()
    {
        IReadOnlyList<TaskRow> tasks = await terminal.ListTasksAsync("node ps w1");
        foreach (string service in (string[])["site_web", "site_api"])
        {
            if (tasks.Any(task => task.IsRunning && task.Name.StartsWith(service, StringComparison.Ordinal)))
                continue;

            timeline.Add(new Note($"$ cluster service rebalance {service}"));
            (await terminal.RunAsync("m1", $"service rebalance {service}")).OrThrow();
        }
    }
}
