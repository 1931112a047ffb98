using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>
/// Commands on the cluster's registry settings. There are few registries, so they are part of the cluster record.
/// </summary>
public static class RegistryCommands
{
    /// <summary>Every change of the cluster record writes all logins again, so their number and size are limited.</summary>
    public const int MaxLogins = 500, MaxPasswordCharacters = 1 << 20;

    private const int MaxRegistries = 50;

    public static readonly RequestKind<ClusterRecord> SetRequest = ClusterCommands.UpdateRequest with { Operation = "registry.set" };

    public static readonly RequestKind<ClusterRecord> RemoveRequest = ClusterCommands.UpdateRequest with { Operation = "registry.remove" };

    private static ClusterError TooMany =>
        ClusterError.FailedPrecondition($"the cluster already has the maximum of {MaxRegistries} registries: remove one first");

    /// <summary>Fills in the fields that the caller omitted from the stored settings, and keeps the logins that it does not replace.</summary>
    public static Registry Complete(ClusterRecord? cluster, Registry registry)
    {
        if (Find(cluster, registry.Name) is not { } known) return registry;
        bool keepsUser = registry.User.Length == 0 && registry.Password.Length == 0 && !registry.Logins.Any(IsForWholeRegistry);
        return registry with
        {
            User = keepsUser ? known.User : registry.User,
            Password = keepsUser ? known.Password : registry.Password,
            Roots = registry.Roots.Length > 0 ? registry.Roots : known.Roots,
            Mirrors = registry.Mirrors.IsEmpty ? known.Mirrors : registry.Mirrors,
            IsInsecure = registry.IsInsecure || known.IsInsecure,
            Logins = MergeLogins(known, registry),
        };
    }

    /// <param name="transaction">Receives the change.</param>
    /// <param name="registry">Only what is to change.</param>
    public static Result<ClusterRecord> Set(WorkingTransaction transaction, Registry registry)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        if (RegistryName.Parse(registry.Name) is { Error: { } nameless }) return nameless;
        if (cluster.FeatureLevel < FeatureLevels.Third && registry.Logins is [{ Service.Length: > 0 } ofService])
        {
            // Older managers know one login for each registry. A service may add it or renew it, but not take another user's place.
            if (Find(cluster, registry.Name) is { User.Length: > 0 } known && known.User != ofService.User)
                return FeatureLevels.TooLow($"the cluster keeps only the login of {known.User} for {known.Name}");
            registry = registry with { User = ofService.User, Password = ofService.Password, Logins = [] };
        }

        Registry complete = Complete(cluster, registry);
        if ((RegistryValidator.Validate(complete) ?? CheckLevel(cluster.FeatureLevel, complete)) is { } error) return error;
        ValueList<Registry> registries = Without(cluster, registry.Name).Append(complete)
            .OrderBy(other => other.Name, StringComparer.Ordinal).ToValueList();
        if (IsOverLimit(registries))
        {
            // A service's login is stored before the service, so one whose creation failed leaves it behind.
            registries = WithoutLogins(registries, login =>
                login.Service.Length > 0 && transaction.FindServiceByName(login.Service) is null && !registry.Logins.Contains(login));
        }

        if (IsOverLimit(registries))
        {
            return ClusterError.FailedPrecondition(
                $"the cluster already has the maximum of {MaxLogins} registry logins, or {MaxPasswordCharacters} characters of passwords: "
                    + "remove some with 'cluster registry logout'");
        }

        if (registries.Count > MaxRegistries) return TooMany;
        if (registries != cluster.Registries) transaction.Put(cluster with { Registries = registries });
        return transaction.Cluster!;
    }

    /// <summary>
    /// Removes the login for a path, with the logins of services at and below it. Without a path, the registry's settings go too.
    /// What <c>registry login</c> stored for other paths stays, since it may be another project's.
    /// </summary>
    public static Result<ClusterRecord> Remove(WorkingTransaction transaction, string name, string path = "")
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        string missing = $"the cluster has no login for {new RepositoryPrefix(name, path)}";
        if (Find(cluster, name) is not { } known) return ClusterError.NotFound(missing);
        ValueList<RegistryLogin> logins = known.Logins
            .Where(login => login.Service.Length > 0 ? !RepositoryPrefix.Covers(path, login.Repository) : login.Repository != path).ToValueList();
        Registry rest = (path.Length > 0 ? known : new Registry { Name = name }) with { Logins = logins };
        if (rest == known) return ClusterError.NotFound($"{missing}: 'cluster registry ls' shows those that it has for {name}");
        IEnumerable<Registry> registries = cluster.Registries.Select(other => other.Name == name ? rest : other);
        transaction.Put(cluster with { Registries = registries.Where(static other => !other.IsEmpty()).ToValueList() });
        return transaction.Cluster!;
    }

    /// <summary>Replaces a registry's mirrors, CA certificates and use of plain HTTP, also with none. Its logins stay.</summary>
    internal static ClusterError? ReplaceSettings(WorkingTransaction transaction, Registry settings)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        Registry known = Find(cluster, settings.Name) ?? new Registry { Name = settings.Name };
        Registry changed = known with { Roots = settings.Roots, Mirrors = settings.Mirrors, IsInsecure = settings.IsInsecure };
        if (!changed.IsEmpty() && (RegistryValidator.Validate(changed) ?? CheckLevel(cluster.FeatureLevel, changed)) is { } error) return error;
        ValueList<Registry> registries = Without(cluster, changed.Name).Append(changed).Where(static other => !other.IsEmpty())
            .OrderBy(static other => other.Name, StringComparer.Ordinal).ToValueList();
        if (registries.Count > MaxRegistries) return TooMany;
        if (registries != cluster.Registries) transaction.Put(cluster with { Registries = registries });
        return null;
    }

    /// <summary>Removes the logins that came with a service.</summary>
    internal static void ForgetService(StoreView view, string service, IRowWriter writer)
    {
        if (view.Cluster is not { } cluster) return;
        ValueList<Registry> rest = WithoutLogins(cluster.Registries, login => login.Service == service);
        if (rest != cluster.Registries) writer.Put(cluster, cluster with { Registries = rest });
    }

    private static ValueList<RegistryLogin> MergeLogins(Registry known, Registry given)
    {
        // A login that is sent again keeps its place, so that nothing is written.
        RegistryLogin[] added = [.. given.Logins.Where(login => !known.Logins.Contains(login))];
        IEnumerable<RegistryLogin> kept = known.Logins.Where(login => !added.Any(newer => newer.Replaces(login)));
        if (given.User.Length > 0) kept = kept.Where(static login => !IsForWholeRegistry(login));
        return added.Concat(kept).ToValueList();
    }

    private static ClusterError? CheckLevel(int level, Registry registry)
    {
        if (level < FeatureLevels.Second && (registry.IsInsecure || registry.User == Registry.IdentityTokenUser))
            return FeatureLevels.TooLow($"the cluster cannot store {(registry.IsInsecure ? "insecure registries" : "identity tokens")}");
        if (level >= FeatureLevels.Third) return null;
        if (!registry.Logins.IsEmpty) return FeatureLevels.TooLow("the cluster cannot store credential helpers or logins for a path");
        bool hasMirrorPath = registry.Mirrors.Any(static mirror => mirror.Contains('/', StringComparison.Ordinal));
        return hasMirrorPath ? FeatureLevels.TooLow("the cluster cannot store mirrors with a path") : null;
    }

    private static bool IsOverLimit(ValueList<Registry> registries)
    {
        RegistryLogin[] logins = [.. registries.SelectMany(static registry => registry.Logins)];
        return logins.Length > MaxLogins || logins.Sum(static login => login.Password.Length) > MaxPasswordCharacters;
    }

    private static ValueList<Registry> WithoutLogins(ValueList<Registry> registries, Func<RegistryLogin, bool> isUnwanted) => registries
        .Select(registry => registry with { Logins = registry.Logins.Where(login => !isUnwanted(login)).ToValueList() })
        .Where(static registry => !registry.IsEmpty()).ToValueList();

    private static bool IsForWholeRegistry(RegistryLogin login) => login.Repository.Length == 0;

    private static Registry? Find(ClusterRecord? cluster, string name) => cluster?.Registries.FirstOrDefault(registry => registry.Name == name);

    private static IEnumerable<Registry> Without(ClusterRecord cluster, string name) => cluster.Registries.Where(registry => registry.Name != name);
}
