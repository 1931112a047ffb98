using Cluster.Model;
using Cluster.Model.Objects;

namespace Cluster.Api.Roles;

/// <summary>
/// The manager's verdicts on the images that a build or an archive names, which are not known when the call begins. A
/// call of a scoped identity has one in its user state, under this type. Thread-safe.
/// </summary>
public interface IImageGate
{
    /// <summary>Hexadecimal digits that only callers with the same scope share. Caches are kept apart by them.</summary>
    string CacheKey { get; }

    /// <summary>Whether the caller may reach the node itself.</summary>
    bool AllowsHost { get; }

    /// <summary>Whether the caller's build steps are kept from the nodes' own ports and from link-local addresses.</summary>
    bool IsFirewalled { get; }

    /// <summary>Returns why the caller may not read an image, or null.</summary>
    /// <param name="logins">The caller's own registry logins.</param>
    Task<ClusterError?> CheckUseAsync(string reference, IReadOnlyList<Registry> logins, CancellationToken ct);

    /// <summary>Returns why the caller may not give an image this name, or null.</summary>
    ClusterError? CheckName(string name);
}
