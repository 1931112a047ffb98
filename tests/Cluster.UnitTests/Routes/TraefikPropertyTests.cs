using Cluster.Model.Specs;
using Cluster.Traefik;
using Xunit;
using static Cluster.UnitTests.Routes.TraefikCluster;

namespace Cluster.UnitTests.Routes;

/// <summary>Compares random stacks with a small model of how Traefik chooses a router.</summary>
public sealed class TraefikPropertyTests
{
    private const int Seeds = 1500;

    private static readonly string[] Middlewares =
    [
        "",
        "",
        "",
        "",
        "",
        "",
        "login",
        "sso",
        "up",
        "up,login",
        "login,up",
        "sso,login",
    ];

    private static readonly Uri[] Requests =
    [
        .. from scheme in (string[])["http", "https"]
        from host in (string[])["a.org", "b.org", "c.org"]
        from path in (string[])["/", "/admin", "/admin/api", "/shop"]
        select new Uri($"{scheme}://{host}{path}"),
    ];

    private static readonly Rule[] Rules =
    [
        new("Host(`a.org`)", static url => url.Host == "a.org"),
        new("Host(`a.org`) || Host(`b.org`)", static url => url.Host != "c.org"),
        new("PathPrefix(`/`)", static _ => true),
        new("PathPrefix(`/admin`)", IsAdmin),
        new("Host(`a.org`) && PathPrefix(`/admin`)", static url => url.Host == "a.org" && IsAdmin(url)),
        new("Host(`b.org`) && Path(`/admin/api`)", static url => url is { Host: "b.org", AbsolutePath: "/admin/api" }),
        new("Host(`a.org`) && !PathPrefix(`/admin`)", static url => url.Host == "a.org" && !IsAdmin(url)),
        new("PathRegexp(`^/admin`)", IsAdmin),
        new("HostRegexp(`^[ab]`)", static url => url.Host != "c.org"),
        new("!(Host(`a.org`) || Path(`/`))", static url => url is { Host: not "a.org", AbsolutePath: not "/" }),
        new("PathPrefix(`/a`) && PathPrefix(`/admin/`)", static url => url.AbsolutePath == "/admin/api"),
        new("Host(`b.org`) && Method(`GET`) || Method(`PUT`)", static url => url.Host == "b.org"),
    ];

    [Theory]
    [InlineData(false, 35)]
    [InlineData(true, 60)]
    public void No_request_reaches_a_task_that_traefik_would_stop(bool isExtended, int minPercentServed)
    {
        int passedByTraefik = 0;
        int passedByBoth = 0;
        for (int seed = 0; seed < Seeds; seed++)
        {
            Random random = new(seed);
            EntryPoint[] entries = RandomEntryPoints(random);
            Router[] routers = [.. Enumerable.Range(0, random.Next(1, 6)).Select(index => RandomRouter(random, index))];
            ServiceSpec traefik = TraefikCluster.Traefik(
                "80:8080 443:8443",
                string.Join(' ', entries.SelectMany(ArgumentsOf))
            );
            TraefikCluster cluster = new(isExtended, [TraefikService.Stop(traefik), .. routers.Select(ServiceOf)]);
            TraefikCluster older = cluster.OnOlderWorker();
            foreach (Uri url in Requests)
            {
                bool isOpen = cluster.Visit(url.AbsoluteUri).StartsWith("app", StringComparison.Ordinal);
                bool isOpenOnOlder = older.Visit(url.AbsoluteUri).StartsWith("app", StringComparison.Ordinal);
                bool mayBeOpen = TraefikPasses(url, entries, routers);
                if ((isOpen || isOpenOnOlder) && !mayBeOpen)
                {
                    Assert.Fail($"seed {seed}: {url} is open\n{string.Join<object>('\n', [.. entries, .. routers])}");
                }

                passedByTraefik += mayBeOpen ? 1 : 0;
                passedByBoth += isOpen ? 1 : 0;
            }
        }

        // Closing everything would be safe too.
        Assert.InRange(passedByBoth, Math.Max(Seeds, passedByTraefik * minPercentServed / 100), passedByTraefik);
    }

    private static bool TraefikPasses(Uri url, EntryPoint[] entries, Router[] routers)
    {
        bool isSecure = url.Scheme == "https";
        EntryPoint entry = entries[isSecure ? 1 : 0];
        bool isDefault = entry.IsDefault || !entries.Any(static other => other.IsDefault);
        IEnumerable<Router>? best = routers
            .Where(router =>
                router.EntryPoints.Length == 0 ? isDefault : router.EntryPoints.Split(',').Contains(entry.Name)
            )
            .Where(router => (router.HasTls || entry.HasTls) == isSecure)
            .Where(router => router.Rule.Matches(url))
            .GroupBy(static router => router.Priority == 0 ? router.Rule.Text.Length : router.Priority)
            .MaxBy(static group => group.Key);

        // Traefik may use any of the routers with the highest priority.
        return best is not null
            && !entry.Redirects
            && Passes(entry.Middlewares)
            && best.All(router => Passes(router.Middlewares));

        bool Passes(string middlewares) => middlewares.Length == 0 || (middlewares == "up" && isSecure);
    }

    private static EntryPoint[] RandomEntryPoints(Random random)
    {
        string[] names = ["web", "websecure", "public"];
        random.Shuffle(names);
        return
        [
            Create(names[0], 8080) with
            {
                Redirects = random.Next(5) == 0,
            },
            Create(names[1], 8443) with
            {
                HasTls = random.Next(2) == 0,
            },
            Create(names[2], 80),
        ];

        EntryPoint Create(string name, int port) =>
            new(name, port, random.Next(3) == 0 ? Pick(random, Middlewares) : "", IsDefault: random.Next(8) == 0);
    }

    private static Router RandomRouter(Random random, int index) =>
        new(
            $"app{index}",
            Pick(random, Rules),
            Pick(random, ["", "", "web", "websecure", "public", "web,public"]),
            Pick(random, Middlewares),
            Pick(random, [0, 0, 0, -5, 1, 13, 1000]),
            HasTls: random.Next(3) == 0,
            HasEnableLabel: random.Next(8) > 0
        );

    private static IEnumerable<string> ArgumentsOf(EntryPoint entry)
    {
        string prefix = $"--entrypoints.{entry.Name}";
        yield return $"{prefix}.address=:{entry.Port}";
        yield return $"{prefix}.asDefault={entry.IsDefault}";
        yield return $"{prefix}.http.tls={entry.HasTls}";
        yield return $"{prefix}.http.middlewares={entry.Middlewares}";
        if (entry.Redirects)
        {
            yield return $"{prefix}.http.redirections.entrypoint.to=:443";
        }
    }

    private static ServiceSpec ServiceOf(Router router)
    {
        string prefix = $"http.routers.{router.Name}";
        ServiceSpec service = Service(
            router.Name,
            $"{prefix}.rule={router.Rule.Text}",
            $"{prefix}.entrypoints={router.EntryPoints}",
            $"{prefix}.middlewares={router.Middlewares}",
            $"{prefix}.priority={router.Priority}",
            $"{prefix}.tls={router.HasTls}"
        );
        return router.HasEnableLabel ? service : service with { Labels = service.Labels.Without("traefik.enable") };
    }

    private static T Pick<T>(Random random, T[] choices) => choices[random.Next(choices.Length)];

    private static bool IsAdmin(Uri url) => url.AbsolutePath.StartsWith("/admin", StringComparison.Ordinal);

    private sealed record Rule(string Text, Func<Uri, bool> Matches);

    private sealed record EntryPoint(
        string Name,
        int Port,
        string Middlewares,
        bool IsDefault,
        bool HasTls = false,
        bool Redirects = false
    );

    private sealed record Router(
        string Name,
        Rule Rule,
        string EntryPoints,
        string Middlewares,
        int Priority,
        bool HasTls,
        bool HasEnableLabel
    );
}
