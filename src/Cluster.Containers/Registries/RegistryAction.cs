namespace Cluster.Containers.Registries;

/// <summary>The operation that a request belongs to. It decides which access a token must grant.</summary>
internal enum RegistryAction
{
    /// <summary>Only verifies a login, and needs no access to a repository.</summary>
    Login,

    Pull,

    /// <summary>Includes the HEAD requests with which a push starts.</summary>
    Push,
}
