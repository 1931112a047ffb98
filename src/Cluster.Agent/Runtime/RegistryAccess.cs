namespace Cluster.Agent.Runtime;

/// <summary>What a node asks the cluster about a registry.</summary>
/// <param name="Registry">The registry as written in image names, such as <c>docker.io</c>.</param>
/// <param name="Repository">The repository for which logins are needed. Empty asks only for the settings.</param>
public sealed record RegistryQuery(string Registry, string Repository = "")
{
    /// <summary>The fingerprints of logins from credential helpers that the registry has refused.</summary>
    public ValueList<string> Refused { get; init; } = [];
}

/// <summary>The answer to a <see cref="RegistryQuery"/>.</summary>
/// <param name="Settings">Null if the cluster has none for the registry.</param>
/// <param name="Logins">In the order in which to try them, each with a user and password.</param>
/// <param name="Problem">Why logins may be missing. Empty if none are.</param>
public sealed record RegistryAccess(Registry? Settings, ValueList<RegistryLogin> Logins, string Problem = "")
{
    public static readonly RegistryAccess None = new(null, []);

    /// <summary>Returns the settings with all the logins that are in them.</summary>
    public static RegistryAccess Of(Registry? registry) =>
        registry is null ? None : new RegistryAccess(registry, registry.AllLogins().ToValueList());
}
