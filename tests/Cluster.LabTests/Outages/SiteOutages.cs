using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Outages.Site;
using Xunit;

namespace Cluster.LabTests.Outages;

/// <summary>
/// Takes a site through five faults. Its store runs on the only manager, and each of two workers runs a task of web
/// and one of api. The benchmark <c>outages</c> measures how long requests fail.
/// </summary>
internal sealed class SiteOutages(Lab lab, SiteClient client, CancellationToken ct)
{
    /// <summary>For each node and port. If a dead task kept its half of the traffic, no such series would succeed.</summary>
    private const int RequestsInRow = 8;

    /// <summary>api waits for the store, so a frozen store keeps a restarted api from becoming ready.</summary>
    private static readonly string StackFile = $$$"""
        x-tier: &tier
          image: lab/nginx:1
          hostname: "{{.Node.Hostname}}"
          deploy: { replicas: 2, placement: { constraints: [node.role==worker] } }
        services:
          web:
            <<: *tier
            entrypoint: {{{SiteTiers.Web()}}}
            ports: ["{{{SiteClient.PublishedPort}}}:80"]
            x-cluster-routes: ["{{{SiteClient.Hostname}}},tls=off"]
          api:
            <<: *tier
            entrypoint: {{{SiteTiers.Api("until wget -qO/dev/null http://store; do busybox sleep 1; done")}}}
            healthcheck:
              test: [CMD, wget, -qO/dev/null, "http://127.0.0.1{{{SiteTiers.HostnamePage}}}"]
              start_period: 10m
              start_interval: 1s
          store:
            image: lab/nginx:1
            entrypoint: {{{SiteTiers.Store()}}}
            deploy: { placement: { constraints: [node.role==manager] } }
        """;

    public static async Task RunAsync(Lab lab, bool isEncrypted, CancellationToken ct)
    {
        using SiteClient client = await SiteClient.StartAsync(lab.LanNamespace);
        SiteOutages site = new(lab, client, ct);
        if (isEncrypted)
            await site.ClusterAsync("node update --encrypt-traffic=true --timeout 5m");
        await site.ClusterAsync($"route config --health-port {SiteClient.HealthPort}");
        (await new LabStack(lab, "outage", ct).DeployAsync(StackFile)).OrThrow();
        await site.ServesAsync(SiteTiers.Page, lab.Hosts);

        await site.BlockPathAsync(isEncrypted ? "4790-4792" : "4789");
        await site.CloseFirewallAsync();
        await site.FreezeTaskAsync();
        await site.CrashWithoutQuorumAsync();
        await site.CutPowerAsync();

        await site.ClusterAsync("stack rm outage");
        await site.ClusterAsync("route config --health-port off");
        if (isEncrypted)
            await site.ClusterAsync("node update --encrypt-traffic=false --timeout 5m");
    }

    private async Task BlockPathAsync(string ports)
    {
        (await lab.RunAsync(SwitchFilter.Drop($"oifname w2 udp dport {ports}"), ct)).OrThrow();
        await ServesAsync(SiteTiers.Page, ["m1", "w1"]);
        await HasHealthAsync("w2", "503");
        await HasHealthAsync("m1", "200");
        await HasHealthAsync("w1", "200");
        await ReportsAsync("broken-path", "w2", ports.Split('-')[0]);

        (await lab.RunAsync(SwitchFilter.Removal, ct)).OrThrow();
        await HasHealthAsync("w2", "200");
        await ServesAsync(SiteTiers.Page, lab.Hosts);
        await ReachesAsync("m1", "w2");
    }

    private async Task CloseFirewallAsync()
    {
        const string rules = "table inet closed { chain pass { type filter hook forward priority 0; policy drop; }; }";
        (await lab.ExecuteAsync("w1", ["nft", rules], ct)).OrThrow();
        await ServesAsync(SiteTiers.Page, ["m1", "w2"]);
        await HasHealthAsync("w1", "503");
        await ReportsAsync("broken-path", "w1", "table inet closed");

        (await lab.ExecuteAsync("w1", ["nft", "delete table inet closed"], ct)).OrThrow();
        await HasHealthAsync("w1", "200");
        await ServesAsync(SiteTiers.Page, lab.Hosts);
    }

    /// <summary>Only the proxies can notice this, because web has no check. The published port must follow them.</summary>
    private async Task FreezeTaskAsync()
    {
        ContainerRow frozen = await FindContainerAsync("web", "w2");
        await SignalAsync(frozen, "STOP");
        await ServesAsync(SiteTiers.Page, lab.Hosts);
        await ReportsAsync("failing-task", frozen.Id);

        await SignalAsync(frozen, "CONT");
        foreach (string host in lab.Hosts)
            await ReachesAsync(host, "w2");
    }

    private async Task CrashWithoutQuorumAsync()
    {
        ContainerRow crashing = await FindContainerAsync("api", "w2");
        ContainerRow other = await FindContainerAsync("api", "w1");
        ContainerRow store = await FindContainerAsync("store", "m1");
        await lab.KillDaemonAsync("m1", ct);
        await SignalAsync(store, "STOP");
        await SignalAsync(crashing, "KILL");
        await ServesAsync(SiteTiers.PageWithoutStore, lab.Workers);

        // With the other task frozen, only a restarted one can respond.
        await SignalAsync(store, "CONT");
        await SignalAsync(other, "STOP");
        await RespondsAsync("w1", SiteClient.PublishedPort, SiteTiers.Page, "200");
        await SignalAsync(other, "CONT");
        string log = (await lab.RunAsync(["logs", "w2", "-n+1"], ct)).OrThrow().Output;
        Assert.Contains($"task {crashing.Id} is restarted without a leader", log, StringComparison.Ordinal);

        await lab.StartAsync("m1", ct);
        await ServesAsync(SiteTiers.Page, lab.Hosts);
    }

    private async Task CutPowerAsync()
    {
        using Socket idle = await client.OpenSocketAsync();
        await idle.ConnectAsync(IPAddress.Parse(Lab.AddressOf("m1")), SiteClient.PublishedPort, ct);
        await idle.SendAsync(
            Encoding.ASCII.GetBytes($"GET {SiteTiers.HostnamePage} HTTP/1.1\r\nHost: web\r\n\r\n"),
            ct
        );
        string victim = (await Sockets.ReceiveAsync(idle)).Split("\r\n\r\n")[^1];
        Assert.Contains(victim, lab.Workers);

        // The cable goes first, or the kernel would close the connections of the killed processes.
        await lab.CutAsync(victim, ct);
        await lab.KillAllAsync(victim, ct);
        await ServesAsync(SiteTiers.Page, [.. lab.Hosts.Except([victim])]);
        SocketException failure = await Assert.ThrowsAsync<SocketException>(() =>
            idle.ReceiveAsync(new byte[1], ct).AsTask()
        );
        Assert.Equal(SocketError.ConnectionReset, failure.SocketErrorCode);

        await lab.RebootAsync(victim, ct);
        await lab.HealAsync(victim, ct);
        await ServesAsync(SiteTiers.Page, lab.Hosts);
    }

    private Task ServesAsync(string page, IReadOnlyList<string> hosts) =>
        UntilAsync($"all requests for {page} through {string.Join(", ", hosts)} succeed", async () =>
        {
            foreach (string host in hosts.SelectMany(static host => Enumerable.Repeat(host, RequestsInRow)))
            {
                foreach (int port in (int[])[SiteClient.RoutePort, SiteClient.PublishedPort])
                {
                    (string status, _) = await GetAsync(host, port, page);
                    if (status != "200")
                        return $"{host}:{port}: {status}";
                }
            }

            return null;
        });

    private Task ReachesAsync(string entry, string server) =>
        UntilAsync($"the published port of {entry} forwards to {server} again", async () =>
        {
            (string status, string host) = await GetAsync(entry, SiteClient.PublishedPort, SiteTiers.HostnamePage);
            return host == server ? null : $"{status} {host}";
        });

    private Task HasHealthAsync(string host, string expected) =>
        RespondsAsync(host, SiteClient.HealthPort, "/", expected);

    private Task RespondsAsync(string host, int port, string page, string expected) =>
        UntilAsync($"{host}:{port} responds with {expected}", async () =>
        {
            (string status, string body) = await GetAsync(host, port, page);
            return status == expected ? null : $"{status} {body}";
        });

    private Task ReportsAsync(string kind, params string[] words) =>
        UntilAsync($"status reports {kind} with {string.Join(" and ", words)}", async () =>
        {
            CommandResult status = await lab.ClusterAsync(["status", "--format", "json"], ct);
            JsonArray problems = status.Output.Length > 0 ? JsonNode.Parse(status.Output)!["Problems"]!.AsArray() : [];
            bool isReported = problems
                .Where(problem => (string?)problem!["Kind"] == kind)
                .Any(problem => words.All(word => problem!.ToJsonString().Contains(word, StringComparison.Ordinal)));
            return isReported ? null : status.Output + status.Errors;
        });

    private async Task<ContainerRow> FindContainerAsync(string tier, string host)
    {
        TaskRow task = (await lab.TasksAsync($"outage_{tier}", ct)).Single(task => task.IsRunning && task.Host == host);
        return (await lab.ContainersAsync(host, ct)).Single(container => container.Id == task.Id);
    }

    private async Task SignalAsync(ContainerRow container, string signal) =>
        (await lab.ExecuteAsync(container.Host, ["sh", "-c", $"kill -{signal} {container.ProcessId}"], ct)).OrThrow();

    private Task<(string Status, string Body)> GetAsync(string host, int port, string page) =>
        client.GetAsync(IPAddress.Parse(Lab.AddressOf(host)), port, page, ct);

    private async Task ClusterAsync(string line) => (await lab.ClusterAsync(line.Split(' '), ct)).OrThrow();

    private Task UntilAsync(string what, Func<Task<string?>> unmet) =>
        Eventually.HoldsAsync(what, Eventually.Patience, _ => unmet(), ct);
}
