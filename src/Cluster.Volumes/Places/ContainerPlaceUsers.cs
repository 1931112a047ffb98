using Cluster.Containers.Containerd;
using Cluster.Containers.Spec;
using Cluster.Containers.Wire.Containers;
using Cluster.Volumes.Snapshots;
using Grpc.Core;

namespace Cluster.Volumes.Places;

/// <summary>Finds the users of volumes and host paths in containerd, with one listing for any number of places.</summary>
internal sealed class ContainerPlaceUsers(EngineParts parts) : IPlaceUsers
{
    public async Task<IReadOnlyList<IReadOnlyList<string>>> FindAsync(
        IReadOnlyList<string> places,
        CancellationToken ct
    )
    {
        IReadOnlyList<Container> containers = await ListAsync(ct);
        List<Bind> binds = places.Any(Path.IsPathRooted) ? await BlockingWork.RunAsync(() => BindsOf(containers)) : [];
        return [.. places.Select(place => FreezersOf(UsersOf(place)))];

        IEnumerable<string> UsersOf(string place) =>
            Path.IsPathRooted(place)
                ? WritersOf(place, binds)
                : NamedVolumes.UsersOf(parts.Volumes.PathOf(place), containers, []);
    }

    public async Task<bool> IsMountedAsync(string path, CancellationToken ct)
    {
        IReadOnlyList<Container> containers = await ListAsync(ct);
        List<Bind> binds = await BlockingWork.RunAsync(() => BindsOf(containers));
        return FreezersOf(
                binds.Where(bind => HostPath.Contains(path, bind.Source)).Select(static bind => bind.Container)
            ).Length > 0;
    }

    public async Task<IReadOnlyList<string>> FindReplacedAsync(IReadOnlyList<string> sources, CancellationToken ct)
    {
        if (sources.Count == 0)
        {
            return [];
        }

        IReadOnlyList<Container> containers = await ListAsync(ct);
        return await BlockingWork.RunAsync(() =>
        {
            ILookup<string, Bind> writers = BindsOf(containers)
                .Where(static bind => bind.IsWritable)
                .ToLookup(static bind => bind.GivenSource.TrimEnd('/'));
            return sources
                .Where(source => writers[source.TrimEnd('/')].Any(bind => IsReplaced(bind, RootsOf(bind.Container))))
                .ToArray();
        });
    }

    /// <summary>
    /// A mount stays with its directory when that is renamed, or a link or another mount takes its place. Editors replace
    /// single files all the time, so such a file counts only if the container has written to the old one since.
    /// </summary>
    /// <param name="bind">A mount of a container.</param>
    /// <param name="roots">The root directories of its processes, of which some may have changed theirs.</param>
    internal static bool IsReplaced(Bind bind, IEnumerable<string> roots)
    {
        if (FindReachable(bind.GivenSource) is not { } present)
        {
            return false;
        }

        IEnumerable<HostPath> seen = roots.Select(root => FindReachable(bind.Target, root)).OfType<HostPath>();
        return !seen.Any(present.IsSameInode)
            && seen.Any(old => old.IsDirectory || IsLater(old.Status.Modified, present.Status.Changed));

        static bool IsLater(FileTime one, FileTime other) =>
            (one.Seconds, one.Nanoseconds).CompareTo((other.Seconds, other.Nanoseconds)) > 0;
    }

    /// <summary>Returns the containers with a writable bind mount of the path, or of one above or below it.</summary>
    internal static IEnumerable<string> WritersOf(string path, IEnumerable<Bind> binds) =>
        binds
            .Where(bind => bind.IsWritable && HostPath.Overlap(path, bind.Source))
            .Select(static bind => bind.Container);

    /// <summary>Reads the bind mounts from the OCI specs. Resolving their links blocks on the disk.</summary>
    internal static List<Bind> BindsOf(IEnumerable<Container> containers) =>
        [
            .. from container in containers
            from mount in StoredMounts.Of(container)
            where mount.Options.Contains("rbind") || mount.Options.Contains("bind")
            let resolved = FindReachable(mount.Source)?.Path ?? mount.Source
            select new Bind(container.Id, mount.Source, resolved, mount.Destination, !mount.Options.Contains("ro")),
        ];

    /// <summary>A broken mount of one container, or a process that has ended, must not fail the snapshots of others.</summary>
    private static HostPath? FindReachable(string path, string root = "/")
    {
        try
        {
            return HostPath.Find(path, root);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private string[] RootsOf(string container)
    {
        try
        {
            return TaskId.TryParse(container, out TaskId task)
                ? [.. parts.Cgroups.Processes(task).Select(static pid => $"/proc/{pid}/root")]
                : [];
        }
        catch (IOException) when (parts.Cgroups.FreezerOf(container) is null)
        {
            return [];
        }
    }

    private string[] FreezersOf(IEnumerable<string> containers) =>
        [.. containers.Distinct().Select(parts.Cgroups.FreezerOf).OfType<string>()];

    private async Task<IReadOnlyList<Container>> ListAsync(CancellationToken ct)
    {
        try
        {
            return await parts.Client.ListContainersAsync(ct);
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("list the users of volumes", e);
        }
    }

    /// <summary>A bind mount. <c>Source</c> is <c>GivenSource</c> with the links resolved as they are now.</summary>
    internal sealed record Bind(string Container, string GivenSource, string Source, string Target, bool IsWritable);
}
