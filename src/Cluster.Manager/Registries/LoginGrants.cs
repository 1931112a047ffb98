using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.States;
using Cluster.Store;

namespace Cluster.Manager.Registries;

/// <summary>
/// Decides which registry logins a node gets. A manager gets all, because it resolves image names for all nodes. A
/// worker gets those that apply to the images of its tasks.
/// </summary>
internal static class LoginGrants
{
    /// <summary>Each one that has expired costs a failed login, and many services may share a repository.</summary>
    private const int MaxServiceLogins = 8;

    /// <summary>Returns the logins that the node may use for a repository, in the order in which to try them.</summary>
    public static IReadOnlyList<RegistryLogin> For(StoreView view, NodeId node, Registry registry, string repository)
    {
        RegistryLogin[] granted = [.. All(view, node, registry).Where(login => login.AppliesTo(repository))];
        IEnumerable<RegistryLogin> ofServices = granted
            .Where(static login => login.Service.Length > 0)
            .DistinctBy(static login => login.Fingerprint())
            .Take(MaxServiceLogins);
        return [.. granted.Where(static login => login.Service.Length == 0), .. ofServices];
    }

    /// <summary>
    /// An older node names no repository and takes one login. It gets the closest match for the task that is most
    /// likely pulling.
    /// </summary>
    public static RegistryLogin? ForOlderNode(StoreView view, NodeId node, Registry registry)
    {
        IEnumerable<RegistryLogin> granted = All(view, node, registry);
        IEnumerable<RegistryLogin> matches = RepositoriesOf(view, node, registry.Name)
            .Append("")
            .SelectMany(repository =>
                granted.Where(login => login.AppliesTo(repository)).OrderByDescending(login => login.Repository.Length)
            );
        return matches.FirstOrDefault();
    }

    /// <summary>Returns whether the cluster has logins for the image, and the node gets none of them.</summary>
    public static bool IsDenied(StoreView view, NodeId node, ImageReference image)
    {
        Registry? registry = view.Cluster?.Registries.FirstOrDefault(registry => registry.Name == image.Domain);
        if (registry is null || !registry.AllLogins().Any(login => login.AppliesTo(image.Path)))
        {
            return false;
        }

        return For(view, node, registry, image.Path).Count == 0;
    }

    private static RegistryLogin[] All(StoreView view, NodeId node, Registry registry)
    {
        if (view.GetNode(node)?.Spec.Role == NodeRole.Manager)
        {
            return [.. registry.AllLogins()];
        }

        string[] needed = [.. RepositoriesOf(view, node, registry.Name)];
        return [.. registry.AllLogins().Where(login => needed.Any(login.AppliesTo))];
    }

    /// <summary>Returns the repositories in a registry that the node's tasks need; first those being prepared.</summary>
    private static IEnumerable<string> RepositoriesOf(StoreView view, NodeId node, string registry) =>
        view.TasksOfNode(node)
            .OrderBy(static task => task.Status.State >= TaskState.Ready)
            .Select(static task => task.Template)
            .Distinct()
            .SelectMany(template => view.GetTemplate(template)?.Container.Images() ?? [])
            .SelectMany(name => LocationsOf(view, name))
            .Where(image => image.Domain == registry)
            .Select(static image => image.Path)
            .Distinct();

    /// <summary>An image comes from its registry, or from a mirror of that.</summary>
    private static IEnumerable<ImageReference> LocationsOf(StoreView view, string name)
    {
        if (ImageReference.Parse(name) is not { IsOk: true, Value: var image })
        {
            return [];
        }

        Registry? origin = view.Cluster?.Registries.FirstOrDefault(registry => registry.Name == image.Domain);
        return origin is null ? [image] : [image, .. origin.Mirrors.Select(image.At)];
    }
}
