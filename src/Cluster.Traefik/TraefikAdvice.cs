namespace Cluster.Traefik;

/// <summary>Names the settings of a Traefik that clients would miss, and what replaces them.</summary>
internal static class TraefikAdvice
{
    public static IEnumerable<string> For(TraefikInstance traefik)
    {
        if (traefik.Arguments!.OverridingFile is { } path)
        {
            yield return $"its arguments and variables have no effect, because Traefik reads only {path}";
        }

        if (traefik.FileProvider.HasCertificates)
        {
            yield return "the certificates of its file provider are not used: add a route with cert=SECRET for their names";
        }

        if (traefik.FileProvider["tls.options"].Values.Any(static options => options["minversion"] == "VersionTLS13"))
        {
            yield return "minVersion of its tls.options has no effect: the proxy accepts TLS 1.2 too";
        }

        foreach ((_, TraefikEntryPoint entry) in traefik.EntryPoints.Published)
        {
            if (entry.ListOf("forwardedheaders.insecure").Any(TraefikLabels.IsTrue))
            {
                yield return $"forwardedHeaders.insecure of entry point {entry.Name} has no effect: set trustedIPs";
            }

            if (entry.ListOf("proxyprotocol.insecure").Any(TraefikLabels.IsTrue))
            {
                yield return $"proxyProtocol.insecure of entry point {entry.Name} has no effect: set trustedIPs";
            }

            IEnumerable<string> peers = entry
                .ListOf("forwardedheaders.trustedips")
                .Concat(entry.ListOf("proxyprotocol.trustedips"));
            foreach (string problem in peers.Select(Model.Routes.Edge.PeerList.FindProblem).OfType<string>())
            {
                yield return $"an entry in trustedIPs of entry point {entry.Name} has no effect: {problem}";
            }

            if (traefik.Arguments["ping.entrypoint"] == entry.Name)
            {
                yield return $"/ping of entry point {entry.Name} is not served: use 'cluster route config --health-port'";
            }
        }
    }
}
