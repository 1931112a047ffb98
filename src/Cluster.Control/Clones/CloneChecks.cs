using Cluster.Control.Api;
using Cluster.Control.Volumes;
using Cluster.Model.Clones;
using Cluster.Model.Validation;

namespace Cluster.Control.Clones;

/// <summary>Checks the request for a clone against the state of the cluster.</summary>
internal static class CloneChecks
{
    private const int MaxOptions = 100;

    private static readonly TimeSpan MinTtl = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxTtl = TimeSpan.FromDays(365);

    public static ClusterError? Request(StoreView view, CloneRequest request)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return FeatureLevels.TooLow("stacks cannot be cloned");
        }

        if (request.Routes.Count + request.Allowances.Networks.Count + request.Allowances.Binds.Count > MaxOptions)
        {
            return ClusterError.Invalid(
                $"a clone has at most {MaxOptions} routes, allowed networks and allowed bind mounts"
            );
        }

        return StackSpecValidator.Name(request.Name)
            ?? (request.Source.Length == 0 ? null : StackSpecValidator.Name(request.Source))
            ?? Ttl(request.Ttl)
            ?? Name(view, request.Name)
            ?? Networks(view, request.Allowances);
    }

    public static ClusterError? Ttl(TimeSpan ttl)
    {
        bool isInRange = ttl >= MinTtl && ttl <= MaxTtl;
        return isInRange || ttl == TimeSpan.Zero ? null : ClusterError.Invalid("ttl: use 1s to 8760h");
    }

    /// <summary>Refuses an option that has no effect, such as a misspelled path.</summary>
    public static ClusterError? OptionsAreUsed(CloneInfo info, IReadOnlyList<ServiceSpec> services)
    {
        IEnumerable<string> networks = services
            .SelectMany(static one => one.Networks)
            .Select(static network => network.Name);
        IEnumerable<string> binds = services
            .SelectMany(static one => one.Container.Mounts)
            .Select(static mount => mount.Source);
        IEnumerable<string> hosts = services.SelectMany(static one => one.Routes).Select(static route => route.Host);
        return Unused("--allow-network", info.Allowances.Networks.Except(networks))
            ?? Unused("--allow-bind", info.Allowances.Binds.Except(binds))
            ?? Unused("--route", info.Routes.Select(static own => own.Route.Host).Except(hosts));

        static ClusterError? Unused(string flag, IEnumerable<string> values) =>
            values.FirstOrDefault() is { } value
                ? ClusterError.Invalid($"{flag} {value}: no service of the clone uses it")
                : null;
    }

    /// <summary>Whatever has the clone's prefix or label later is its own, because nothing has them now.</summary>
    private static ClusterError? Name(StoreView view, string name)
    {
        if (view.FindStackByName(name) is { CloneInfo.IsStarted: false, Lock: not null })
        {
            return ClusterError.AlreadyExists(
                $"stack {name} already exists as an incomplete clone. If its command has ended, the managers still complete "
                    + $"it, or they remove it if the leader changes: see 'cluster explain {name}', or use another name"
            );
        }

        bool hasMembers = StackMembers.NetworksOf(view, name).Any() || StackMembers.SecretsOf(view, name).Any();
        if (hasMembers || view.FindStackByName(name) is not null)
        {
            return ClusterError.AlreadyExists(
                $"stack {name} already exists: remove it, or give the clone another name"
            );
        }

        IEnumerable<string> volumes =
        [
            .. view
                .Nodes.Where(static node => node.IsMember())
                .SelectMany(static node => node.Description.Inventory.Names),
            .. view.VolumeClaims.Where(static claim => !claim.NodeId.IsNone).Select(static claim => claim.Key.Volume),
            .. view
                .Services.SelectMany(static service => service.Spec.Container.Mounts)
                .Select(static mount => mount.Source),
        ];
        return Taken("volume", volumes)
            ?? Taken("service", view.Services.Select(static service => service.Spec.Name))
            ?? Taken("network", view.Networks.Select(static network => network.Spec.Name))
            ?? Taken("secret or config", view.Secrets.Select(static file => file.Name));

        ClusterError? Taken(string noun, IEnumerable<string> names) =>
            names.FirstOrDefault(one => one.StartsWith($"{name}_", StringComparison.OrdinalIgnoreCase)) is { } taken
                ? ClusterError.AlreadyExists(
                    $"{noun} {taken} already exists, and a clone needs all names that begin with {name}_: choose another name"
                )
                : null;
    }

    private static ClusterError? Networks(StoreView view, CloneAllowances allowances)
    {
        foreach (string name in allowances.Networks)
        {
            if (view.FindNetworkByName(name) is not { } network)
            {
                return ClusterError.NotFound($"--allow-network {name}: no network has this name");
            }

            if (!network.Spec.IsInternal && !allowances.Outbound)
            {
                return ClusterError.Invalid(
                    $"--allow-network {name}: the network is not internal, so it also needs --allow-outbound"
                );
            }
        }

        return null;
    }
}
