using System.Net;

namespace Cluster.Traefik.Rules;

/// <summary>What a <see cref="RouteCondition"/> can ask about a request.</summary>
public interface IRuleRequest
{
    /// <summary>In lower case, without a port or a final dot.</summary>
    string Host { get; }

    /// <summary>Decoded.</summary>
    string Path { get; }

    string Method { get; }

    IPAddress Client { get; }

    IEnumerable<string> HeaderValues(string name);

    /// <summary>Returns the decoded values of a query parameter.</summary>
    IEnumerable<string> QueryValues(string name);
}
