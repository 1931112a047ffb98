using System.Globalization;
using Cluster.Model.Routes.Edge;
using Cluster.Proxy.Http;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Cluster.Proxy.Edge;

/// <summary>
/// Who sent a request, and to which URL, as far as trusted proxies report it. ASP.NET Core's middleware for this has one
/// list for all routes, and takes the last proxy for the client when a header is malformed.
/// </summary>
internal readonly record struct RequestOrigin(IPAddress Client, bool IsHttps)
{
    /// <summary>Whether the peer is a trusted proxy.</summary>
    public bool IsForwarded { get; private init; }

    /// <summary>Null if no trusted proxy has reported it.</summary>
    public string? Host { get; private init; }

    /// <summary>Null if no trusted proxy has reported it.</summary>
    public string? Port { get; private init; }

    /// <summary>Why the request must be refused, or null.</summary>
    public string? Problem { get; private init; }

    /// <summary>Follows the headers back from this origin, which is the connection's peer.</summary>
    public RequestOrigin Follow(IHeaderDictionary headers, Subnets trusted)
    {
        if (!trusted.Contains(Client))
        {
            return this;
        }

        if (FindClient(headers["X-Forwarded-For"], trusted, out int hops) is not { } client)
        {
            return Malformed("X-Forwarded-For");
        }

        string? scheme = EntryOf(headers["X-Forwarded-Proto"], hops)?.ToUpperInvariant();
        if (scheme is not (null or "HTTP" or "HTTPS" or "WS" or "WSS"))
        {
            return Malformed("X-Forwarded-Proto");
        }

        string? port = EntryOf(headers["X-Forwarded-Port"], hops);
        if (port is not null && !IsPort(port))
        {
            return Malformed("X-Forwarded-Port");
        }

        string? host = EntryOf(headers["X-Forwarded-Host"], hops);
        if (host is not null && !host.All(IsHostCharacter))
        {
            return Malformed("X-Forwarded-Host");
        }

        bool isHttps = scheme is null ? IsHttps : scheme is "HTTPS" or "WSS";
        port ??= new HostString(host ?? headers.Host.ToString()).Port?.ToString(CultureInfo.InvariantCulture);
        return new(client, isHttps)
        {
            IsForwarded = true,
            Host = host,
            Port = port,
        };
    }

    /// <summary>If every proxy appends to the header, returns the entry of the one that the client connected to.</summary>
    private static string? EntryOf(StringValues header, int hops)
    {
        if (StringValues.IsNullOrEmpty(header))
        {
            return null;
        }

        string[] entries = header
            .ToString()
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return entries.Length == 0 ? null : entries[^Math.Clamp(hops, 1, entries.Length)];
    }

    /// <summary>Some balancers add the client's port: 192.0.2.1:4711 or [2001:db8::1]:4711.</summary>
    private static IPAddress? ParseHop(ReadOnlySpan<char> text)
    {
        int colon = text.LastIndexOf(':');
        bool mayHavePort = text.Count(':') == 1 || text.Contains("]:", StringComparison.Ordinal);
        if (mayHavePort && IsPort(text[(colon + 1)..]))
        {
            text = text[..colon];
        }

        IPAddress? address = PeerList.ParseAddress(text is ['[', .. var inside, ']'] ? inside : text);
        return address is null ? null : RequestHandler.Unmapped(address);
    }

    private static bool IsPort(ReadOnlySpan<char> text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private static bool IsHostCharacter(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_' or ':' or '[' or ']';

    /// <summary>Returns the rightmost untrusted address, or null for a malformed one. The client wrote all that is left of it.</summary>
    private IPAddress? FindClient(StringValues header, Subnets trusted, out int hops)
    {
        const int MaxHops = 16;
        hops = 0;
        if (header.Count == 0)
        {
            return Client;
        }

        // StringValues.ToString would skip an empty line, and so promote the line before it.
        ReadOnlySpan<char> rest = header.Count == 1 ? header[0] : string.Join(',', header.ToArray());
        while (hops++ < MaxHops)
        {
            int comma = rest.LastIndexOf(',');
            IPAddress? hop = ParseHop(rest[(comma + 1)..].Trim(" \t"));
            if (hop is null || comma < 0 || !trusted.Contains(hop))
            {
                return hop;
            }

            rest = rest[..comma];
        }

        return null;
    }

    private RequestOrigin Malformed(string header) =>
        this with
        {
            Problem = $"a trusted proxy sent a malformed {header} header",
        };
}
