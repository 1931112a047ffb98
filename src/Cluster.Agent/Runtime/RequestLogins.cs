using Cluster.Model.Objects;

namespace Cluster.Agent.Runtime;

/// <summary>
/// The registry credentials that a Docker client sent with a request. They are tried before the cluster's for all
/// work done for that request, and apply to nothing else: a client that has logged out sends none.
/// </summary>
public static class RequestLogins
{
    private static readonly AsyncLocal<IReadOnlyList<Registry>?> Present = new();
    private static readonly AsyncLocal<bool> Alone = new();

    /// <summary>Whether the cluster's own logins must not be tried.</summary>
    public static bool AreAlone => Alone.Value;

    /// <summary>Uses these credentials and no others until the calling method returns.</summary>
    public static void UseAlone(IEnumerable<Registry> logins)
    {
        Use(logins);
        Alone.Value = true;
    }

    /// <summary>Uses the credentials until the calling method returns.</summary>
    public static void Use(IEnumerable<Registry> logins) => Present.Value = [.. logins];

    /// <param name="registry">The registry as written in image names, such as <c>docker.io</c>.</param>
    public static Registry? Find(string registry) => Present.Value?.FirstOrDefault(login => login.Name == registry);
}
