using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Commands;

/// <summary>What the cluster knows of registries; a part of its row, since there are few.</summary>
public static class RegistryCommands
{
    private const int MaxRegistries = 50;

    public static readonly RequestKind<ClusterRecord> SetRequest = ClusterCommands.UpdateRequest with { Operation = "registry.set" };

    public static readonly RequestKind<ClusterRecord> RemoveRequest = ClusterCommands.UpdateRequest with { Operation = "registry.remove" };

    /// <summary>What is not said of a registry stays as it is known.</summary>
    public static Registry Complete(ClusterRecord? cluster, Registry registry)
    {
        if (cluster?.Registries.FirstOrDefault(other => other.Name == registry.Name) is not { } known) return registry;
        return registry with
        {
            User = registry.User.Length > 0 ? registry.User : known.User,
            Password = registry.User.Length > 0 || registry.Password.Length > 0 ? registry.Password : known.Password,
            Roots = registry.Roots.Length > 0 ? registry.Roots : known.Roots,
            Mirrors = registry.Mirrors.IsEmpty ? known.Mirrors : registry.Mirrors,
        };
    }

    public static Result<ClusterRecord> Set(WorkingTransaction transaction, Registry registry)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        if (RegistryName.Parse(registry.Name) is { Refusal: { } nameless }) return nameless;
        registry = Complete(cluster, registry);
        if (RegistryValidator.Validate(registry) is { } refusal) return refusal;
        ValueList<Registry> registries = Without(cluster, registry.Name).Append(registry)
            .OrderBy(other => other.Name, StringComparer.Ordinal).ToValueList();
        if (registries.Count > MaxRegistries)
            return Refusal.FailedPrecondition($"the cluster knows {MaxRegistries} registries, which is the most: remove one first");
        if (registries != cluster.Registries) transaction.Put(cluster with { Registries = registries });
        return transaction.Cluster!;
    }

    public static Result<ClusterRecord> Remove(WorkingTransaction transaction, string name)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        ValueList<Registry> rest = Without(cluster, name).ToValueList();
        if (rest.Count == cluster.Registries.Count) return Refusal.NotFound($"the cluster knows no login for {name}");
        transaction.Put(cluster with { Registries = rest });
        return transaction.Cluster!;
    }

    private static IEnumerable<Registry> Without(ClusterRecord cluster, string name) => cluster.Registries.Where(registry => registry.Name != name);
}
