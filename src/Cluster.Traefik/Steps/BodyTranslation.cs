using System.Globalization;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Traefik.Steps;

/// <summary>Translates the middlewares that change the body of a response.</summary>
internal static class BodyTranslation
{
    public static RouteMiddleware[] Compress(MiddlewareOptions options)
    {
        if (!TraefikLabels.EnablesSection(options.Text("") ?? ""))
        {
            options.Refuse("", "is not true, so Traefik rejects the middleware");
        }

        ValueList<string> included = MediaTypes(options, "includedcontenttypes");
        ValueList<string> excluded = MediaTypes(options, "excludedcontenttypes");
        if (!included.IsEmpty && !excluded.IsEmpty)
        {
            options.Refuse("", "both includes and excludes content types, which Traefik rejects");
        }

        ValueList<string> encodings = [.. options.List("encodings").Where(static name => name != "zstd")];
        long minBytes = options.Number("minresponsebodybytes") ?? 0;
        Compression compression = new()
        {
            Encodings = encodings.IsEmpty ? ["gzip", "br"] : encodings,
            MinBytes = minBytes > 0 ? minBytes : Compression.DefaultMinBytes,
            Types = included.IsEmpty ? ["*/*"] : included,
            ExcludedTypes = excluded,
        };
        return [compression];
    }

    public static RouteMiddleware[] Errors(MiddlewareOptions options, Func<string, Upstream?> findService)
    {
        string name = options.Required("service");
        if (findService(name) is not { } service)
        {
            options.Refuse("service", $"is {name}, which is not a Traefik service that the cluster can reach");
            return [];
        }

        Upstream source = service with { Address = $"{service.Address}/{options.Text("query")?.TrimStart('/')}" };
        List<ErrorPage> pages = [];
        foreach ((int status, int newStatus) in CaughtStatuses(options))
        {
            if (pages is [.., var last] && last.LastStatus == status - 1 && last.NewStatus == newStatus)
            {
                pages[^1] = last with { LastStatus = status };
            }
            else
            {
                pages.Add(
                    new()
                    {
                        Upstream = source,
                        FirstStatus = status,
                        LastStatus = status,
                        NewStatus = newStatus,
                    }
                );
            }
        }

        // A response passes the first page last, so the others do not catch a rewritten status again.
        return [.. pages.OrderBy(static page => page.NewStatus == 0)];
    }

    /// <summary>Maps each status that gets a page to its replacement, or to 0.</summary>
    private static SortedDictionary<int, int> CaughtStatuses(MiddlewareOptions options)
    {
        SortedDictionary<int, int> caught = [];
        foreach (int status in options.List("status").SelectMany(range => StatusesOf(options, "status", range)))
        {
            caught[status] = 0;
        }

        foreach (string range in options.NamesAfter("statusrewrites."))
        {
            int newStatus = int.CreateSaturating(options.Number("statusrewrites." + range) ?? 0);
            foreach (int status in StatusesOf(options, "statusrewrites", range).Where(caught.ContainsKey))
            {
                caught[status] = newStatus;
            }
        }

        return caught;
    }

    private static IEnumerable<int> StatusesOf(MiddlewareOptions options, string option, string range)
    {
        string[] bounds = range.Split('-', 2);
        if (
            !ushort.TryParse(bounds[0], CultureInfo.InvariantCulture, out ushort first)
            || !ushort.TryParse(bounds[^1], CultureInfo.InvariantCulture, out ushort last)
        )
        {
            options.Refuse(option, $"has '{range}', which is not a status or a range such as 500-599");
            return [];
        }

        return Enumerable
            .Sequence(ErrorPage.MinStatus, ErrorPage.MaxStatus, 1)
            .Where(status => status >= first && status <= last);
    }

    private static ValueList<string> MediaTypes(MiddlewareOptions options, string option) =>
        [.. options.List(option).Select(static type => type.Split(';')[0].Trim())];
}
