using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Objects;

namespace Cluster.Containers.Registries;

/// <summary>
/// The HTTP clients for registries. A registry for which the cluster has CA certificates is also trusted through those.
/// Thread-safe.
/// </summary>
/// <param name="open">Creates a client that trusts the machine's CAs, or the given certificates instead.</param>
internal sealed class RegistryConnections(Func<X509Certificate2Collection?, HttpClient> open) : IDisposable
{
    private readonly HttpClient _usual = open(null);
    private readonly ConcurrentDictionary<string, (string Roots, HttpClient Client)> _special = new(StringComparer.Ordinal);

    public HttpClient Of(string registry) => _special.TryGetValue(registry, out var special) ? special.Client : _usual;

    /// <summary>
    /// Adds the registry's CA certificates after a TLS failure. Returns false if there are no others to try.
    /// </summary>
    /// <param name="registry">The cluster's record for the registry.</param>
    /// <param name="distrusting">The client whose connection failed.</param>
    public bool TryTrust(Registry registry, HttpClient distrusting)
    {
        if (registry.Roots.Length == 0) return false;
        if (_special.TryGetValue(registry.Name, out var present) && present.Roots == registry.Roots) return present.Client != distrusting;
        X509Certificate2Collection roots = [];
        roots.ImportFromPem(registry.Roots);

        // The registry may redirect to other hosts for content or tokens.
        using X509Store machine = new(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        roots.AddRange(machine.Certificates);

        // The previous client may still be in use; it ends with its connections.
        _special[registry.Name] = (registry.Roots, open(roots));
        return true;
    }

    public void Dispose()
    {
        _usual.Dispose();
        foreach ((_, HttpClient client) in _special.Values) client.Dispose();
    }
}
