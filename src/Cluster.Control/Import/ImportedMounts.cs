using Cluster.Control.Api;
using Cluster.Model.Import;
using Cluster.Model.Parsing;
using Cluster.Model.Volumes;

namespace Cluster.Control.Import;

/// <summary>
/// An import gives names to anonymous volumes and turns bind mounts into volumes, which the user's Compose file does not
/// know. Deploying that file keeps them mounted, so that a database does not start empty. Pure.
/// </summary>
internal static class ImportedMounts
{
    public static StackSpec Keep(StoreView view, StackSpec stack) =>
        stack with
        {
            Services = [.. stack.Services.Select(service => Keep(view, stack.Name, service))],
        };

    public static ServiceSpec Keep(StoreView view, string stack, ServiceSpec service)
    {
        if (view.FindServiceByName(service.Name) is not { } present || !StackMembers.IsOf(stack, present.Spec.Labels))
        {
            return service;
        }

        foreach (Mount imported in present.Spec.Container.Mounts.Where(IsImported))
        {
            Mount? given = service.Container.Mounts.FirstOrDefault(mount =>
                SlashPath.Clean(mount.Target) == SlashPath.Clean(imported.Target)
            );
            if (StandsFor(imported, given))
            {
                DataUse use = given is { Data: DataUse.Exclusive or DataUse.Shared } ? given.Data : imported.Data;
                IEnumerable<Mount> mounts = service
                    .Container.Mounts.Where(mount => mount != given)
                    .Append(imported with { ReadOnly = (given ?? imported).ReadOnly, Data = use })
                    .OrderBy(static mount => mount.Target, StringComparer.Ordinal);
                service = service with { Container = service.Container with { Mounts = [.. mounts] } };
            }
        }

        return service;
    }

    public static bool IsImported(Mount mount) =>
        mount.VolumeLabels.Get(AnonymousVolume.ImportedLabel) is not null || ImportedBind.Is(mount);

    /// <summary>The source of a bind mount is not compared, because a relative one depends on where the file is deployed from.</summary>
    private static bool StandsFor(Mount imported, Mount? given) =>
        ImportedBind.Is(imported)
            ? given is { Type: MountType.Bind }
            : given is null or { Type: MountType.Volume, Source: "", Storage: null };
}
