using System.Net;

namespace Cluster.Model.Routes;

/// <summary>Tells what the host in the URL of a middleware or a Traefik service means.</summary>
internal static class ServerUrls
{
    /// <summary>Returns the host without the prefix with which DNS lists a service's tasks.</summary>
    public static string HostOf(Uri url) => url.Host.Split('.') is ["tasks", var service] ? service : url.Host;

    /// <summary>A name without a dot always means a service.</summary>
    public static bool MayBeExternal(string host) => host.AsSpan().ContainsAny('.', ':');

    /// <summary>Such a host meant Traefik's own container, and would lead the proxy to its node.</summary>
    public static bool IsLocal(Uri url)
    {
        string host = url.Host.TrimEnd('.');
        if (!IPAddress.TryParse(host, out IPAddress? given))
        {
            return host.Split('.') is [.., "localhost"] or ["localhost", "localdomain"];
        }

        IPAddress address = given.IsIPv4MappedToIPv6 ? given.MapToIPv4() : given;
        return IPAddress.IsLoopback(address) || address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
    }
}
