using System.Security.Cryptography;
using Cluster.Agent.Volumes;
using Cluster.Containers.Mounts;

namespace Cluster.Containers.Volumes;

/// <summary>
/// Replaces the whole content of volumes. A volume is a directory, or a link to its tree in the pool, so one rename
/// swaps it. A spare is a tree that is being filled, or has been swapped out; whatever a crash leaves of it is garbage.
/// </summary>
internal sealed partial class VolumeStore
{
    /// <summary>The directory of the pool, next to the volumes.</summary>
    public const string PoolName = ".pool";

    private const string SparePrefix = ".spare-";

    private readonly Dictionary<string, int> _uses = new(StringComparer.Ordinal);

    public string PathOf(string name) => Path.Combine(directory, name);

    public bool IsLinked(string name) => TreeOf(PathOf(name)) is not null;

    /// <summary>Counts how often a volume was held, as for each new container. Negative while it is held.</summary>
    public int UsesOf(string name)
    {
        lock (_held) return _held.ContainsKey(name) ? -1 : _uses.GetValueOrDefault(name);
    }

    /// <summary>Creates an empty tree beside the volumes, or a link to one in the pool's directory of trees.</summary>
    public string CreateSpare(string? trees)
    {
        string id = RandomNumberGenerator.GetHexString(32, lowercase: true), spare = PathOf(SparePrefix + id), tree = trees is null
            ? spare
            : Path.Combine(trees, id);
        if (trees is not null) File.CreateSymbolicLink(spare, Path.GetRelativePath(directory, tree));
        Directory.CreateDirectory(tree);
        return spare;
    }

    /// <summary>Gives a spare the volume's name. The former content, if there is any, becomes the spare.</summary>
    /// <param name="name">The volume, which is created with the labels if it does not exist.</param>
    /// <param name="spare">A durable tree from <see cref="CreateSpare"/>.</param>
    /// <param name="labels">The labels of a new volume.</param>
    /// <param name="identity">The volume's identity from now on.</param>
    /// <param name="checkAsync">Throws if the volume must not be replaced.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task ReplaceAsync(
        string name, string spare, Labels labels, StoredIdentity identity, Func<Task> checkAsync, CancellationToken ct)
    {
        await _making.WaitAsync(ct);
        try
        {
            await checkAsync();
            FileTrees.Delete(PathOf(ComingPrefix + name));
            bool exists = Has(name);
            if (!exists)
            {
                MakeWayFor(name);
                _notes.Write(name, new VolumeSettings(labels, null));
            }

            _tombstones.Remove(name, identity.Identity);
            _identities.Replace(name, spare, identity, () =>
            {
                if (exists) Interop.Exchange(spare, PathOf(name));
                else Interop.Rename(spare, PathOf(name));
                Interop.Sync(directory);
            });
            Changed?.Invoke();
        }
        finally
        {
            _making.Release();
        }
    }

    /// <summary>Must be called before any spare is created.</summary>
    public void DeleteSpares()
    {
        foreach (string spare in Directory.GetFileSystemEntries(directory, SparePrefix + "*")) DeleteTree(spare);
    }

    /// <summary>Deletes a directory, or a link together with its tree in the pool.</summary>
    public static void DeleteTree(string path)
    {
        string? tree = TreeOf(path);
        FileTrees.Delete(tree ?? path);
        if (tree is not null) File.Delete(path);
    }

    /// <summary>Whether a link leads into a pool that is available, but lacks the tree.</summary>
    public static bool IsLostLink(string path) =>
        TreeOf(path) is { } tree && !Directory.Exists(tree) && Directory.Exists(Path.GetDirectoryName(tree));

    /// <summary>Null for a directory, and for a link that an administrator has made to some other place.</summary>
    public static string? TreeOf(string path) =>
        new FileInfo(path).LinkTarget is { } target
            && target.StartsWith(PoolName + "/", StringComparison.Ordinal)
            ? Path.Combine(Path.GetDirectoryName(path)!, target)
            : null;
}
