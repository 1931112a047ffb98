using Cluster.Control.Clones;
using Cluster.Control.Import;

namespace Cluster.Control.Production;

/// <summary>
/// With <see cref="ClusterSpec.Production"/>, each new writable mount must say what its files are. Rollbacks and
/// imports restore what has run before, and are not checked. Pure.
/// </summary>
public static class DataDeclarations
{
    /// <summary>Returns the writable mounts that may hold data and have no <c>x-cluster-data</c>.</summary>
    public static IEnumerable<Mount> FindUndeclared(ServiceSpec service) =>
        DataInventory.MayHaveData(service) ? service.Container.Mounts.Where(IsUndeclared) : [];

    internal static ClusterError? Check(StoreView view, StackSpec stack)
    {
        // A clone has the mounts of its source.
        if (view.FindStackByName(stack.Name) is { CloneInfo: not null })
        {
            return null;
        }

        ClusterError? error = Check(view, stack.Services);
        return error is null ? null : error with { Message = $"stack {stack.Name} was not deployed: {error.Message}" };
    }

    internal static ClusterError? Check(StoreView view, ServiceSpec service) =>
        CloneGuard.CloneOf(view, service.Labels) is null ? Check(view, services: [service]) : null;

    private static ClusterError? Check(StoreView view, IEnumerable<ServiceSpec> services)
    {
        if (!ProductionDefaults.AreOn(view))
        {
            return null;
        }

        string[] places =
        [
            .. from service in services
            from mount in FindUndeclared(service)
            where !IsInUse(view, service, mount)
            select $"{mount.Target} of service {service.Name}",
        ];
        if (places.Length == 0)
        {
            return null;
        }

        return ClusterError.Invalid(
            $"a production cluster must be told what each writable mount holds: {string.Join(", ", places)}. Add "
                + "x-cluster-data to the mount or its volume, or data= to --mount: exclusive for a named volume or "
                + "directory with one writer, such as a database; shared for files that all replicas use; scratch for "
                + "files that can be lost"
        );
    }

    /// <summary>A service from before the switch can still be scaled, updated and deployed again.</summary>
    private static bool IsInUse(StoreView view, ServiceSpec service, Mount mount) =>
        view.FindServiceByName(service.Name) is { } present
        && FindUndeclared(present.Spec).Any(known => IsSame(known, mount));

    /// <summary>The file of an imported stack still names the source that the import has replaced.</summary>
    private static bool IsSame(Mount known, Mount mount) =>
        known.Target == mount.Target && (known.Source == mount.Source || ImportedMounts.IsImported(known));

    private static bool IsUndeclared(Mount mount) => mount.Data == DataUse.Unspecified && mount.MayHoldData();
}
