using System.Net;
using System.Text;

namespace Cluster.Containers.Registries;

/// <summary>Keeps requests away from the node's HTTP proxy if their host has no ASCII form.</summary>
/// <remarks>
/// <see cref="Uri"/> accepts some malformed international names and leaves them unencoded. In a request to a proxy,
/// .NET then sends bytes of the connection's previous request in their place. A server can redirect to such a name,
/// and choosing the proxy is the only step at which we see the redirects that .NET follows. Without a proxy,
/// .NET rejects the name.
/// </remarks>
internal sealed class AsciiHostProxy(IWebProxy inner) : IWebProxy
{
    public ICredentials? Credentials
    {
        get => inner.Credentials;
        set => inner.Credentials = value;
    }

    public Uri? GetProxy(Uri destination) => inner.GetProxy(destination);

    public bool IsBypassed(Uri host) => !Ascii.IsValid(host.IdnHost) || inner.IsBypassed(host);
}
