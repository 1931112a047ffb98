using System.Globalization;
using Cluster.Control.Volumes;
using Cluster.Model.Parsing;

namespace Cluster.Control.Images;

/// <summary>Derives from the state which images the cluster needs, and on which nodes. Pure.</summary>
public static class NeededImages
{
    /// <summary>
    /// Returns each needed image once, the most important first: those of services, of tasks, of previous specs, and
    /// of kept revisions.
    /// </summary>
    public static IReadOnlyList<NeededImage> Of(StoreView view)
    {
        List<NeededImage> needed = [];
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach (ServiceRecord service in view.Services)
        {
            Add(service.Spec.Container, () => $"service {service.Spec.Name}");
        }

        foreach (TaskTemplate template in view.Templates.Where(template => view.IsTemplateActive(template.Id)))
        {
            Add(template.Container, static () => "a task");
        }

        foreach (ServiceSpec previous in view.Services.Select(static one => one.PreviousSpec).OfType<ServiceSpec>())
        {
            Add(previous.Container, () => $"the previous revision of service {previous.Name}");
        }

        foreach (Revision revision in view.Revisions.Reverse())
        {
            foreach (ServiceSpec spec in revision.Services)
            {
                Add(spec.Container, () => Describe(view, revision, spec));
            }
        }

        return [.. needed.DistinctBy(static image => image.Key, StringComparer.Ordinal)];

        void Add(ContainerSpec container, Func<string> describeUser)
        {
            foreach (string image in container.Images().Where(seen.Add))
            {
                needed.Add(new NeededImage(image, ImageReference.KeyOf(image), describeUser()));
            }
        }
    }

    /// <summary>Returns the images that nodes with a volume replica would need after a failover.</summary>
    public static IEnumerable<(NodeId Node, string Image)> OfReplicas(StoreView view) =>
        from volume in view.Volumes
        where !volume.IsDeleted
        from holder in volume.Holders
        where VolumeDuties.Of(volume, holder.NodeId) is { Duty: not (VolumeDuty.Drop or VolumeDuty.Retire) }
        from image in volume.Images
        select (holder.NodeId, image);

    /// <summary>Whether a task of the node, or a failover to it, needs the image with this digest.</summary>
    public static bool IsNeededOn(StoreView view, NodeId node, string digest) =>
        HasTaskWith(view, node, digest)
        || OfReplicas(view).Any(replica => replica.Node == node && HasDigest(replica.Image, digest));

    internal static bool HasTaskWith(StoreView view, NodeId node, string digest) =>
        view.TasksOfNode(node).Any(task => Uses(view.GetTemplate(task.Template)?.Container, digest));

    internal static bool Uses(ContainerSpec? container, string digest) =>
        container is not null && container.Images().Any(image => HasDigest(image, digest));

    internal static bool HasDigest(string image, string digest) => image.EndsWith(digest, StringComparison.Ordinal);

    private static string Describe(StoreView view, Revision revision, ServiceSpec spec)
    {
        StackRecord? stack = view.GetStack(new StackId(revision.Key.Owner));
        string owner = stack is null ? $"service {spec.Name}" : $"stack {stack.Name}";
        return string.Create(CultureInfo.InvariantCulture, $"revision {revision.Key.Number} of {owner}");
    }
}
