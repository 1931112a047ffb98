namespace Cluster.UnitTests.Routes.Differential;

/// <summary>Every difference from Traefik that does not count. README.md gives the reasons.</summary>
internal static class Tolerances
{
    /// <summary>Returns the name of the tolerance that covers a whole exchange, or null.</summary>
    /// <param name="exchange">Has different outcomes.</param>
    /// <param name="lacksPlugin">Whether Traefik has dropped a router only because the test loads no plugins.</param>
    public static string? Find(Exchange exchange, bool lacksPlugin)
    {
        (Probe probe, Outcome traefik, Outcome cluster, _) = exchange;
        if (cluster.IsServed)
        {
            return null;
        }

        if (exchange.IsForTraefik)
        {
            return "dashboard";
        }

        if (!traefik.HasNoRoute)
        {
            return null;
        }

        if (cluster.Location == $"https://{probe.Url.Host}{probe.Url.PathAndQuery}")
        {
            return "redirect";
        }

        bool isClosed = cluster.Status == 403 && !lacksPlugin;
        return cluster.HasNoRoute || isClosed ? "refusal" : null;
    }

    /// <summary>Whether the proxy only adds a header that does no harm.</summary>
    public static bool IsAddition(string field, string? traefik, string? cluster) =>
        field switch
        {
            "response vary" => string.Join(',', (cluster ?? "").Split(',').Except(["Origin"])) == (traefik ?? ""),
            "response feature-policy" => traefik is null,
            _ => false,
        };

    /// <summary>Returns the part of a field that is compared, or null for none.</summary>
    public static string? Compared(Outcome outcome, string field)
    {
        string? value = outcome.Fields.GetValueOrDefault(field);
        bool mayBeErrorPage = outcome is { Status: >= 400, Server: not null };
        if (mayBeErrorPage && field.StartsWith(Outcome.RequestHeader, StringComparison.Ordinal))
        {
            return null;
        }

        return field switch
        {
            "response cache-control" when mayBeErrorPage => null,
            "request x-forwarded-for" => value?.Split(',')[0],
            "request x-traefik-router" or "response alt-svc" or "response x-retry-in" => null,
            "response retry-after" when value is not null => "some seconds",
            "response date" or "response content-length" or "response transfer-encoding" or "response connection" =>
                null,
            "response content-type" or "response vary" when outcome.Server is null => null,
            "response x-content-type-options" when outcome.HasNoRoute => null,
            "request x-forwarded-server" or "request accept-encoding" or "request content-length" => null,
            "response set-cookie" => value?.Split('=')[0],
            _ => value,
        };
    }
}
