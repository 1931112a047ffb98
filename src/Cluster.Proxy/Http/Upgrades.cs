using System.Net.Http.Headers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Proxy.Http;

/// <summary>Forwards upgrades to the protocols that YARP does not offer to a task. It carries any that a task accepts.</summary>
internal static class Upgrades
{
    private const string Header = "Upgrade";

    /// <summary>After these, the client could send further requests to the task that pass no guard.</summary>
    private static readonly string[] HttpProtocols = ["h2", "HTTP/", "TLS"];

    public static void Offer(HttpContext context, HttpRequestMessage outgoing)
    {
        string protocols = context.Request.Headers.Upgrade.ToString();
        if (protocols.Length == 0 || context.Features.Get<IHttpUpgradeFeature>()?.IsUpgradableRequest != true)
        {
            return;
        }

        bool isOfferedByYarp =
            protocols.Equals("websocket", StringComparison.OrdinalIgnoreCase)
            || protocols.StartsWith("SPDY/", StringComparison.OrdinalIgnoreCase);
        if (!isOfferedByYarp && !NamesHttp(protocols))
        {
            outgoing.Headers.TryAddWithoutValidation("Connection", Header);
            outgoing.Headers.TryAddWithoutValidation(Header, protocols);
        }
    }

    /// <exception cref="InvalidDataException">The task switches to a protocol that it must not.</exception>
    public static void Check(HttpResponseMessage response, HttpRequestMessage sent)
    {
        if (response.StatusCode != HttpStatusCode.SwitchingProtocols)
        {
            return;
        }

        response.Headers.NonValidated.TryGetValues(Header, out HeaderStringValues chosen);
        if (!sent.Headers.NonValidated.Contains(Header) || NamesHttp(chosen.ToString()))
        {
            throw new InvalidDataException("it switches to a protocol that was not offered");
        }
    }

    private static bool NamesHttp(string protocols) =>
        protocols
            .Split(',', StringSplitOptions.TrimEntries)
            .Any(static name => HttpProtocols.Any(http => name.StartsWith(http, StringComparison.OrdinalIgnoreCase)));
}
