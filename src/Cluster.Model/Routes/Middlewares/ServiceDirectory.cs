namespace Cluster.Model.Routes.Middlewares;

/// <summary>Looks up the host of a middleware's URL among the services.</summary>
internal sealed class ServiceDirectory(IEnumerable<ServiceRecord> all)
{
    private readonly ILookup<string, ServiceRecord> _byName = all.Where(static service => !service.Removing)
        .ToLookup(static service => service.Spec.Name, StringComparer.OrdinalIgnoreCase);

    public ServiceRecord? Named(string name) => _byName[name].FirstOrDefault(service => service.Spec.Name == name);

    /// <summary>Returns the full name. Guessing between two services could let the wrong one admit clients.</summary>
    /// <param name="upstream">Has a URL.</param>
    /// <param name="owner">The service that has the route.</param>
    public Result<string> Find(Upstream upstream, string owner) =>
        Candidates(upstream, owner) switch
        {
            [] => ClusterError.Invalid(
                $"no service is named {upstream.Host}; one of another stack needs its full name"
            ),
            [{ Spec.Network: NetworkMode.Bridge } only] => only.Spec.Name,
            [var only] => ClusterError.Invalid($"service {only.Spec.Name} is on the host's network, or has none"),
            _ => ClusterError.Invalid($"several services are named {upstream.Host}: use the full name"),
        };

    private static bool HasAlias(ServiceSpec service, string alias, ServiceSpec caller) =>
        service
            .Networks.Where(network => caller.Networks.Any(own => own.Name == network.Name))
            .SelectMany(network => network.Aliases.Append(service.Container.Hostname ?? ""))
            .Contains(alias, StringComparer.OrdinalIgnoreCase);

    private ServiceRecord[] Candidates(Upstream upstream, string owner)
    {
        if (upstream.Service.Length > 0)
        {
            return [.. _byName[upstream.Service]];
        }

        bool isTraefik = upstream.Caller.Length > 0;
        string host = upstream.Host;
        if (Named(isTraefik ? upstream.Caller : owner)?.Spec is not { } caller || (upstream.IsExternal && !isTraefik))
        {
            return [];
        }

        if (caller.Labels.Get(StackRecord.Label) is { } stack && _byName.Contains($"{stack}_{host}"))
        {
            return [.. _byName[$"{stack}_{host}"]];
        }

        if (_byName.Contains(host) || !isTraefik)
        {
            return [.. _byName[host]];
        }

        return [.. _byName.SelectMany(static named => named).Where(service => HasAlias(service.Spec, host, caller))];
    }
}
