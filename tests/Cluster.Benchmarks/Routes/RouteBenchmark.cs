using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Proxy.Hosting;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Benchmarks.Routes;

/// <summary>
/// The node's proxy beside Traefik and Caddy, in front of the same two tasks, in a network namespace of their own. Each
/// checks an address list, sets a header, balances with retries, logs to a file, and counts for Prometheus. They take turns in every
/// round, and the medians are printed.
/// </summary>
internal static class RouteBenchmark
{
    public const string Verb = "measure-routes", Host = "shop.test";

    private const int Connections = 64, TaskPort = 9000;

    private static readonly int[] BodySizes = [30, 100_000];

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        if (Environment.GetEnvironmentVariable("CLUSTER_PROGRAMS") is null)
        {
            await output.WriteLineAsync(
                "routes: needs CLUSTER_PROGRAMS=DIRECTORY with a native clusterd, and traefik and caddy in PATH");
            return;
        }

        using Process inner = Process.Start(
            "unshare", ["--net", "sh", "-c", $"ip link set lo up && exec \"$0\" {Verb}", Environment.ProcessPath!]);
        await inner.WaitForExitAsync(ct);
    }

    public static async Task<int> MeasureAsync()
    {
        string directory = Directory.CreateTempSubdirectory("routes").FullName;
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(TimeSpan.Zero);
        builder.WebHost.UseSockets(static sockets => sockets.UnsafePreferInlineScheduling = true)
            .ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Any, TaskPort));
        await using WebApplication tasks = builder.Build();
        byte[] body = RouteLoad.BodyOf(BodySizes[0]);
        tasks.Run(context =>
        {
            context.Response.ContentLength = body.Length;
            return context.Response.Body.WriteAsync(body, 0, body.Length);
        });
        await tasks.StartAsync();

        string clusterd = Path.Combine(Environment.GetEnvironmentVariable("CLUSTER_PROGRAMS")!, "clusterd");
        ProxySupervisor own = new(Path.Combine(directory, "proxy"), clusterd, TimeProvider.System, NullLogger.Instance);
        using CancellationTokenSource ending = new();
        Task supervising = own.RunAsync(ending.Token);
        Configure(own, directory);
        using Process traefik =
            Start(directory, "traefik", "--entrypoints.web.address=:81", "--entrypoints.websecure.address=:444",
            $"--providers.file.filename={directory}/routers.yml", "--metrics.prometheus=true",
            $"--accesslog.filepath={directory}/traefik-access.log", "--accesslog.bufferingsize=100", "--global.checknewversion=false");
        using Process caddy = Start(directory, "caddy", "run", "--config", $"{directory}/Caddyfile");
        try
        {
            foreach (int port in (int[])[80, 81, 82]) await RouteLoad.WaitAsync(port);
            using Process proxy = Process.GetProcessById(
                int.Parse(File.ReadAllText($"{directory}/proxy/owner"), CultureInfo.InvariantCulture));
            foreach (Process one in (Process[])[proxy, traefik, caddy]) await SharePriorityAsync(one);
            foreach (int size in BodySizes)
            {
                body = RouteLoad.BodyOf(size);
                await CompareAsync($"HTTP/1.1, responses of {size} bytes", 80, [proxy, traefik, caddy]);
                await CompareAsync($"HTTP/1.1 over TLS 1.3, responses of {size} bytes", 443, [proxy, traefik, caddy]);
            }

            return 0;
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAny(supervising);
            traefik.Kill();
            caddy.Kill();
            Directory.Delete(directory, recursive: true); // which ends the proxy
        }
    }

    /// <summary>The kernel shares processors among sessions, and each proxy has its own.</summary>
    private static async Task SharePriorityAsync(Process proxy)
    {
        if (!File.Exists("/proc/self/autogroup")) return;
        string nice = (await File.ReadAllTextAsync("/proc/self/autogroup")).Split(' ')[^1];
        using Process setting = Process.Start("sh", ["-c", $"echo {nice.Trim()} >/proc/{proxy.Id}/autogroup"]);
        await setting.WaitForExitAsync();
    }

    /// <param name="port">The port of the first proxy; those of the others follow it.</param>
    private static async Task CompareAsync(string title, int port, Process[] proxies)
    {
        int rounds = int.Parse(Environment.GetEnvironmentVariable("ROUTE_ROUNDS") ?? "5", CultureInfo.InvariantCulture);
        List<(double Rate, double PerCpu, double P99)>[] results = [[], [], []];
        for (int round = -1; round < rounds; round++)
        {
            foreach ((int i, Process proxy) in proxies.Index())
            {
                TimeSpan before = proxy.TotalProcessorTime, length = TimeSpan.FromSeconds(round < 0 ? 1 : 4);
                double[] times = await RouteLoad.RunAsync(port + i, port == 443, Connections, length);
                proxy.Refresh();
                double used = (proxy.TotalProcessorTime - before).TotalSeconds;
                if (round >= 0)
                    results[i].Add(
                        (times.Length / length.TotalSeconds, times.Length / used, times[times.Length * 99 / 100]));
            }
        }

        (double Rate, double PerCpu, double P99)[] medians = [.. results.Select(static all =>
            (Median(all.Select(static one => one.Rate)), Median(all.Select(static one => one.PerCpu)),
                Median(all.Select(static one => one.P99))))];
        Console.WriteLine($"{title}, {Connections} connections");
        foreach ((int i, (double rate, double perCpu, double p99)) in medians.Index())
        {
            Console.WriteLine($"  {proxies[i].ProcessName,-9}{rate,7:0} requests/s {perCpu,7:0} per processor second  "
                + $"99th percentile {p99,5:0.0} ms {proxies[i].WorkingSet64 >> 20,4} MB");
        }

        Console.WriteLine(
            $"  beside the better one: {medians[0].PerCpu / Math.Max(medians[1].PerCpu, medians[2].PerCpu):0.00} times the requests "
            + $"per processor second, {medians[0].P99 / Math.Min(medians[1].P99, medians[2].P99):0.00} times the 99th percentile");

        static double Median(IEnumerable<double> values) => values.Order().ElementAt(values.Count() / 2);
    }

    private static Process Start(string directory, string program, params string[] arguments) => Process.Start(
        new ProcessStartInfo("sh", ["-c", "exec setsid \"$0\" \"$@\" >\"$0.log\" 2>&1", program, .. arguments])
        {
            WorkingDirectory = directory,
            Environment = { ["HOME"] = directory },
        })!;

    private static void Configure(ProxySupervisor own, string directory)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"CN={Host}", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName(Host);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(30));
        string pem = $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n",
            file = $"{directory}/site.pem";
        File.WriteAllText(file, pem);

        RouteSpec route =
            RouteSyntax.Parse($"{Host},port={TaskPort},allow=127.0.0.0/8,response-header=X-Frame-Options:DENY").Value;
        own.UseSecrets(
            [new SecretContent([.. Encoding.ASCII.GetBytes(pem)], null) { SiteName = SiteFile.NameOf(Host) }]);
        own.UseRoutes([new RoutedService(
            new(new ServiceId(1), "shop", [route]),
            [(new TaskId(1), NetworkAddress.Parse("127.0.0.1")), (new TaskId(2), NetworkAddress.Parse("127.0.0.2"))])]);
        File.WriteAllText($"{directory}/routers.yml", $$"""
            http:
              routers:
                plain: { rule: "Host(`{{Host}}`)", entryPoints: [web], service: shop, middlewares: [allow, header, retry] }
                secure: { rule: "Host(`{{Host}}`)", entryPoints: [websecure], service: shop, middlewares: [allow, header, retry], tls: {} }
              middlewares:
                allow: { ipAllowList: { sourceRange: [127.0.0.0/8] } }
                header: { headers: { frameDeny: true } }
                retry: { retry: { attempts: 3 } }
              services:
                shop: { loadBalancer: { servers: [{ url: "http://127.0.0.1:{{TaskPort}}" }, { url: "http://127.0.0.2:{{TaskPort}}" }] } }
            tls: { certificates: [{ certFile: {{file}}, keyFile: {{file}} }] }
            """);
        File.WriteAllText($"{directory}/Caddyfile", $$"""
            {
                admin off
                auto_https off
                metrics
            }
            (shop) {
                log {
                    output file {{directory}}/caddy-access.log {
                        roll_disabled
                    }
                }
                @others not remote_ip 127.0.0.0/8
                respond @others 403
                header X-Frame-Options DENY
                reverse_proxy 127.0.0.1:{{TaskPort}} 127.0.0.2:{{TaskPort}} {
                    lb_retries 2
                    transport http {
                        keepalive_idle_conns_per_host {{Connections}}
                    }
                }
            }
            http://{{Host}}:82 {
                import shop
            }
            https://{{Host}}:445 {
                tls {{file}} {{file}}
                import shop
            }
            """);
    }
}
