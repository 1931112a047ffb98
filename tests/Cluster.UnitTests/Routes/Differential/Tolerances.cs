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

    /// <summary>Returns the part of a field that is compared, or null for none.</summary>
    public static string? Compared(Outcome outcome, string field)
    {
        string? value = outcome.Fields.GetValueOrDefault(field);
        return field switch
        {
            "response date" or "response content-length" or "response transfer-encoding" or "response connection" =>
                null,
            "response content-type" when outcome.Server is null => null,
            "response x-content-type-options" when outcome.HasNoRoute => null,
            "request x-forwarded-server" or "request accept-encoding" or "request content-length" => null,
            "response www-authenticate" => value?.Split(' ')[0],
"response set-cookie" => value?.Split('=')[0],
_ => value,
        };
    }
}
