using Cluster.Containers.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Volumes.Places;

/// <summary>Finds the places of one request on the disk, on which it blocks.</summary>
internal sealed class PlaceFinder(VolumeStore store)
{
    private Dictionary<string, string>? _anonymous;

    /// <summary>Returns null if the node has no such volume or path.</summary>
    /// <exception cref="NoFilesException">The place is something else than files of this node.</exception>
    public DataPlace? Find(string place) => Path.IsPathRooted(place) ? FindPath(place) : FindVolume(place);

    private static DataPlace? FindPath(string path)
    {
        if (HostPath.Find(path) is not { } root)
        {
            return null;
        }

        return root.IsDirectory || root.IsFile
            ? new DataPlace(root.Path, root)
            : throw new NoFilesException("it is neither a directory nor a regular file");
    }

    private DataPlace? FindVolume(string name)
    {
        if (!VolumeStore.IsName(name))
        {
            return null;
        }

        store.RequireReachable(name);
        if (HostPath.Find(store.PathOf(name)) is not { } root)
        {
            return FindAnonymous(name);
        }

        VolumeSettings settings = store.SettingsOf(name);
        if (settings.Storage is not null)
        {
            throw new NoFilesException(
                "it mounts a network share or another directory, so this node does not store its files"
            );
        }

        return new DataPlace(name, root) { Identity = store.IdentityOf(name).Identity, Labels = settings.Labels };
    }

    private DataPlace? FindAnonymous(string name)
    {
        _anonymous ??= store
            .OfTasks()
            .Select(static volume => volume.Name)
            .ToDictionary(AnonymousVolume.NameOf, StringComparer.Ordinal);
        return _anonymous.TryGetValue(name, out string? directory) && HostPath.Find(store.PathOf(directory)) is { } root
            ? new DataPlace(directory, root) { Labels = AnonymousVolume.Labels }
            : null;
    }
}
