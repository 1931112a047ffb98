using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

/// <summary>A site with forward auth behind HAProxy, which runs beside the hosts with the manual's configuration.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class BalancerTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    /// <summary>The nodes can learn this address only from the balancer.</summary>
    private const string Client = "127.0.0.77";

    private const string Served = $"site={Client} auth={Client} 200";
    private const string Closed = "500 Internal Server Error";

    /// <summary>Both services run this. The auth service's header reaches the site.</summary>
    private const string Server = """
        cat >/www/cgi-bin/who.cgi <<'END'
        #!/bin/sh
        printf 'Content-Type: text/plain\r\nSeen: %s\r\n\r\n' "$HTTP_X_FORWARDED_FOR"
        printf 'site=%s auth=%s' "$HTTP_X_FORWARDED_FOR" "$HTTP_SEEN"
        END
        chmod +x /www/cgi-bin/who.cgi
        exec /usr/bin/serve
        """;

    [Fact]
    public async Task A_guarded_site_behind_haproxy_sees_its_clients_and_a_drained_node_gets_none() =>
        await fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        await ClusterAsync($"route config --proxy-protocol-from {Lab.LanAddress} --health-port 8081");
        await CreateAsync("auth", "--constraint node.hostname==m2");
        await CreateAsync(
            "balanced",
            $"--constraint node.hostname==m1 --route balanced.test,allow={Client},"
                + "forward-auth=http://auth:80/cgi-bin/who.cgi,forward-auth-header=Seen"
        );
        using NamespaceThread lan = await NamespaceThread.StartAsync("balancer", lab.LanNamespace);
        await using (await StartBalancerAsync(lab, lan, "send-proxy", ct))
        {
            await EveryNodeRespondsAsync(lab, Served, ct);
        }

        await using RunningProgram balancer = await StartBalancerAsync(lab, lan, "send-proxy-v2", ct);
        await EveryNodeRespondsAsync(lab, Served, ct);
        await ChecksAreAsync(lab, "UP 200, UP 200, UP 200", ct);

        await ClusterAsync("node update --availability drain m3");
        await ChecksAreAsync(lab, "UP 200, UP 200, DOWN 503", ct);
        await EveryNodeRespondsAsync(lab, Served, ct);
        await ClusterAsync("node update --availability active m3");
        await ChecksAreAsync(lab, "UP 200, UP 200, UP 200", ct);

        await ClusterAsync("service scale auth=0");
        await EveryNodeRespondsAsync(lab, Closed, ct);
        await ClusterAsync("service scale auth=1");
        await EveryNodeRespondsAsync(lab, Served, ct);
        await ClusterAsync("service rm --wait auth");
        await EveryNodeRespondsAsync(lab, "403 Forbidden", ct);

        await ClusterAsync("service rm --wait balanced");
        await ClusterAsync("route config --proxy-protocol-from off --health-port off");

        async Task ClusterAsync(string command, params string[] more) =>
            (await lab.ClusterAsync([.. command.Split(' '), .. more], ct)).OrThrow();

        Task CreateAsync(string name, string flags) =>
            ClusterAsync($"service create --name {name} {flags} --entrypoint sh lab/web:1 -c", Server);
    }

    private static async Task<RunningProgram> StartBalancerAsync(
        Lab lab,
        NamespaceThread lan,
        string sendOption,
        CancellationToken ct
    )
    {
        string program = Environment.GetEnvironmentVariable("CLUSTER_TEST_HAPROXY")
            ?? throw new InvalidOperationException("CLUSTER_TEST_HAPROXY is not set: run deploy/test");
        string manual = await File.ReadAllTextAsync(
            Path.Combine(Path.GetDirectoryName(Lab.Script)!, "..", "docs", "load-balancers.md"),
            ct
        );
        string config = manual
            .Split("```haproxy")[1]
            .Split("```")[0]
            .Replace("send-proxy-v2", sendOption, StringComparison.Ordinal)
            .Replace("inter 2s", "inter 300ms", StringComparison.Ordinal);
        foreach ((int index, string host) in lab.Hosts.Index())
        {
            config = config.Replace($"10.0.0.{11 + index}", Lab.AddressOf(host), StringComparison.Ordinal);
        }

        string file = Path.Combine(lab.RunDirectory, "haproxy.cfg");
        await File.WriteAllTextAsync(
            file,
            $"{config}\nfrontend stats\n mode http\n bind 127.0.0.1:8404\n stats uri /\nglobal\n maxconn 100\n",
            ct
        );
        return await RunningProgram.StartAsync(
            lan,
            "sh",
            ["-c", """ "$0" -c -f "$1" && echo started && exec "$0" -q -db -f "$1" """, program, file],
            "started",
            ct
        );
    }

    /// <summary>HAProxy takes turns, so each scheme goes through every node that is up.</summary>
    private static Task EveryNodeRespondsAsync(Lab lab, string expected, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"the site responds with '{expected}'",
            TimeSpan.FromMinutes(1),
            async token =>
            {
                foreach (string scheme in (string[])["http", "http", "http", "https", "https", "https"])
                {
                    string options =
                        $"-sSk -m 10 --noproxy * --interface {Client} --connect-to ::127.0.0.1: -H X-Forwarded-For:192.0.2.1";
                    string[] curl =
                    [
                        "curl",
                        .. options.Split(' '),
                        "-w",
                        " %{http_code}",
                        $"{scheme}://balanced.test/cgi-bin/who.cgi",
                    ];
                    CommandResult got = await lab.ExecuteAsync("lan", curl, token);
                    if (!got.Output.StartsWith(expected, StringComparison.Ordinal))
                    {
                        return $"{scheme}: {got.Output} {got.Errors}";
                    }
                }

                return null;
            },
            ct
        );

    private static Task ChecksAreAsync(Lab lab, string expected, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"HAProxy reports {expected}",
            TimeSpan.FromMinutes(1),
            async token =>
            {
                CommandResult stats = await lab.ExecuteAsync(
                    "lan",
                    ["curl", "-sS", "--noproxy", "*", "http://127.0.0.1:8404/;csv"],
                    token
                );
                string[][] rows = [.. stats.OrThrow().Output.Trim().Split('\n').Select(static line => line.Split(','))];
                int status = Array.IndexOf(rows[0], "status");
                int code = Array.IndexOf(rows[0], "check_code");
                IEnumerable<string[]> nodes = rows.Where(static row =>
                    row[1].StartsWith("node", StringComparison.Ordinal)
                );
                string reported = string.Join(", ", nodes.Select(row => $"{row[status]} {row[code]}"));
                return reported == expected ? null : reported;
            },
            ct
        );
}
