using System.Text.RegularExpressions;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>The result for a sample. Those after <see cref="Differs"/> fail the test.</summary>
internal enum Verdict
{
    Alike,

    /// <summary>Traefik passes no request to a task, so the sample does not count.</summary>
    Idle,

    /// <summary>A warning names the router or service of each difference.</summary>
    Differs,

    DiffersSilently,

    /// <summary>A task gets a request, or a claimed identity, that Traefik keeps from it.</summary>
    MoreOpen,

    /// <summary>The Compose loader or Traefik rejects the sample.</summary>
    Invalid,
}

/// <summary>Judges the exchanges of one sample.</summary>
internal sealed class Comparison(List<Exchange> exchanges, List<ReportedRouter> routers, List<string> warnings)
{
    private const int ShownDifferences = 12;

    private readonly bool _lacksPlugin = routers
        .SelectMany(static router => router.Error ?? [])
        .Any(static error => error.Contains("plugin", StringComparison.Ordinal));

    /// <param name="isWhole">Whether the cluster has accepted all stacks.</param>
    public (Verdict Verdict, string Details) Judge(bool isWhole)
    {
        SortedSet<string> tolerated = new(StringComparer.Ordinal);
        List<Difference> differences = [];
        foreach (Exchange exchange in exchanges)
        {
            List<(string Field, string Text)> fields = DifferingFields(exchange);
            if (fields.Count == 0)
            {
                continue;
            }

            Verdict own = Classify(exchange);
            if (own != Verdict.MoreOpen && Tolerances.Find(exchange, _lacksPlugin) is { } tolerance)
            {
                tolerated.Add(tolerance);
                continue;
            }

            differences.AddRange(fields.Select(field => new Difference(own, exchange, field.Field, field.Text)));
        }

        int served = exchanges.Count(static exchange => exchange is { Traefik.IsServed: true, IsForTraefik: false });
        Verdict verdict = differences
            .Select(static difference => difference.Verdict)
            .Append(isWhole ? Verdict.Alike : Verdict.Differs)
            .Max();
        if (served == 0 && verdict != Verdict.MoreOpen)
        {
            verdict = Verdict.Idle;
        }

        string summary =
            $"({exchanges.Count} requests, {served} served; tolerated: {string.Join(", ", tolerated.DefaultIfEmpty("nothing"))})";
        return (
            verdict,
            string.Join("\n    ", verdict == Verdict.Alike ? [summary] : Describe(differences).Prepend(summary))
        );
    }

    private static List<(string Field, string Text)> DifferingFields(Exchange exchange)
    {
        (_, Outcome traefik, Outcome cluster, _) = exchange;
        if ((traefik.Status, traefik.Server) != (cluster.Status, cluster.Server))
        {
            return [($"{traefik.Status} {cluster.Status}", $"Traefik {traefik}, proxy {cluster}")];
        }

        return
        [
            .. from field in traefik.Fields.Keys.Union(cluster.Fields.Keys)
            let theirs = Tolerances.Compared(traefik, field)
            let ours = Tolerances.Compared(cluster, field)
            where theirs != ours && !Tolerances.IsAddition(field, theirs, ours)
            select (field, $"{field} of {traefik.Status}: Traefik '{theirs}', proxy '{ours}'"),
        ];
    }

    private static bool IsMoreOpen(Outcome traefik, Outcome cluster)
    {
        // 502 means that the proxy has tried a port on which no stand-in listens.
        if (cluster.Status == 502)
        {
            return traefik is { Server: null, Status: not 502 };
        }

        bool reachesSameTask = traefik.IsServed && traefik.Server == cluster.Server;
        bool passesClaim = cluster
            .Fields.Except(traefik.Fields)
            .Any(static field => field.Value.Contains(Probe.ClaimedUser, StringComparison.Ordinal));
        return cluster.IsServed && (!reachesSameTask || passesClaim);
    }

    private Verdict Classify(Exchange exchange)
    {
        if (IsMoreOpen(exchange.Traefik, exchange.Cluster))
        {
            return Verdict.MoreOpen;
        }

        // The access log names neither TCP routers nor those that Traefik has dropped.
        IEnumerable<ReportedRouter> involved = routers
            .Where(router => exchange.Router is null || router.Status == "disabled")
            .Where(router => router.Rule?.Contains(exchange.Probe.Url.Host, StringComparison.OrdinalIgnoreCase) == true)
            .Append(exchange.Router)
            .OfType<ReportedRouter>();
        IEnumerable<string> subjects = involved
            .SelectMany(static router => router.GivenNames())
            .Select(static name => $"router {name}");
        if (exchange.Traefik.Server is { } server)
        {
            subjects = subjects.Append($"service {server.Split(':')[0]}");
        }

        // Configuration that managers cannot read has routers whose names they do not know.
        bool isOfUnreadFile =
            exchange.Router?.Name.EndsWith("@file", StringComparison.Ordinal) == true
            && IsWarnedOf("cluster.traefik.ignore=files");
        return isOfUnreadFile || subjects.Any(IsWarnedOf) ? Verdict.Differs : Verdict.DiffersSilently;
    }

    /// <summary>A warning about one router of a service says nothing about the others.</summary>
    private bool IsWarnedOf(string subject) =>
        warnings.Exists(warning =>
            Regex.IsMatch(warning, $@"{Regex.Escape(subject)}(?![\w-]|: router)", RegexOptions.IgnoreCase)
        );

    private IEnumerable<string> Describe(List<Difference> differences) =>
        differences
            .OrderByDescending(static difference => difference.Verdict)
            .GroupBy(static difference => (difference.Verdict, difference.Field))
            .Take(ShownDifferences)
            .Select(static alike => $"{alike.Count()} x {alike.First()}")
            .Concat(warnings.Select(static warning => $"warning: {warning}"))
            .Concat(
                routers
                    .Where(static router => router.Error is not null)
                    .SelectMany(static router => router.Error!.Select(error => $"Traefik: {router.Name}: {error}"))
                    .Where(static error => !error.Contains("certificate resolver", StringComparison.Ordinal))
            );

    private sealed record Difference(Verdict Verdict, Exchange Exchange, string Field, string Text)
    {
        public override string ToString() =>
            $"{Verdict}, {Exchange.Probe.Url.AbsoluteUri} ({Exchange.Probe.Kind}; {Exchange.Router?.Name ?? "no router"}): {Text}";
    }
}
