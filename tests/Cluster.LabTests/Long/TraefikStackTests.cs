using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Routes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>
/// Deploys stacks that others wrote for Traefik. <c>TRAEFIK_STACKS</c> names a directory with one directory for each,
/// which has its unchanged <c>compose.yml</c> and, for its variables, a <c>.env</c>. A lab cannot pull their images, so
/// a second file puts the lab's web server in place of every program but Traefik, which gets no tasks.
/// </summary>
[Collection(RouteLabCollection.Name)]
public sealed partial class TraefikStackTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string StandIn = """
        { image: "lab/web:1", entrypoint: !reset null, command: !reset null, healthcheck: !reset null, volumes: !reset null,
              user: !reset null, secrets: !reset null, configs: !reset null, depends_on: !reset null, ports: !reset null,
              deploy: { mode: replicated, replicas: 0, placement: !reset null, resources: !reset null } }
        """;

    private static readonly string? Place = Environment.GetEnvironmentVariable("TRAEFIK_STACKS");

    [StacksFact]
    public async Task Each_answers_by_its_names() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        using var lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
        (await lab.ClusterAsync(["route", "config", "--traefik-labels"], ct)).OrThrow();
        string[] stacks = [.. Directory.GetDirectories(Place!).Order(StringComparer.Ordinal)];
        foreach (var stack in stacks) output.WriteLine((await DeployAsync(lab, stack, ct)).Errors);

        const string Format = "{{.Service}} {{.Port}} {{.Protocols}} {{.Route}} {{.Answer}}";
        string[][] routes =
            [.. (await lab.ClusterAsync(["route", "ls", "--no-resolve", "--format", Format], ct)).OrThrow().Lines
            .Select(line => line.Split(' '))];
        Assert.All(stacks, stack => Assert.Contains(
            routes, route => route[0].StartsWith($"{Path.GetFileName(stack)}_", StringComparison.Ordinal)));
        foreach (var route in routes.Where(route => route[4] == "0/0").DistinctBy(route => route[0]))
            (await lab.ClusterAsync(
                ["service", "update", "-d", "--replicas", "1", "--env-add", $"PORT={route[1]}", route[0]], ct))
                    .OrThrow();

        var root = (await lab.ClusterAsync(["route", "config", "--print-root"], ct)).OrThrow().Output;
        using var visitor = SiteVisitor.Create(lan, "m2", root);
        foreach (var route in routes.Where(route => !route[3].StartsWith('*')))
        {
            // The stand-in has no page at most paths, and says so in HTML; the proxy's own answers are plain text.
            var url = $"{route[2].Split(',')[^1]}://{route[3].TrimEnd('*')}";
            await visitor.GetsAsync(url, route[4] == "redirect" ? ["30"] : ["200", "404 <", "401", "30"], ct);
            output.WriteLine($"{url}: {(await visitor.VisitAsync(url, ct))[..3]}");
        }

        (await lab.ClusterAsync(["stack", "rm", .. stacks.Select(stack => Path.GetFileName(stack))], ct)).OrThrow();
    });

    private static async Task<CommandResult> DeployAsync(Lab lab, string stack, CancellationToken ct)
    {
        string name = Path.GetFileName(stack), file = $"{stack}/compose.yml";
        var services =
            Services().Match((await lab.ClusterAsync(["stack", "config", "-c", file], ct)).OrThrow().Output).Value;
        var second =
            "services:\n" + string.Concat(Names().Matches(services).Where(service => service.Value != "  traefik:")
                .Select(service => $"{service.Value} {StandIn}\n"));
        while (true)
        {
            string[] command = ["stack", "deploy", "-d", "--resolve-image", "never", "-c", file, "-c", "-", name];
            var result = await lab.ClusterWithInputAsync("m1", second, command, ct);
            if (MissingNetwork().Match(result.Errors) is not { Success: true } missing) return result.OrThrow();
            (await lab.ClusterAsync(["network", "create", missing.Groups[1].Value], ct)).OrThrow();
        }
    }

    [GeneratedRegex(@"^services:\n( .*\n|\n)*", RegexOptions.Multiline)]
    private static partial Regex Services();

    [GeneratedRegex(@"^  [\w.-]+:", RegexOptions.Multiline)]
    private static partial Regex Names();

    [GeneratedRegex(@"no such network: ([\w.-]+)")]
    private static partial Regex MissingNetwork();

    private sealed class StacksFactAttribute : FactAttribute
    {
        public StacksFactAttribute() => Skip = Place is null ? "TRAEFIK_STACKS is not set" : null;
    }
}
