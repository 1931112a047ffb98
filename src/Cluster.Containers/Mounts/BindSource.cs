using System.Globalization;

namespace Cluster.Containers.Mounts;

/// <summary>Prepares and checks the host paths of a container's bind mounts.</summary>
internal static class BindSource
{
    /// <summary>Creates the missing source directories of mounts that ask for that.</summary>
    /// <param name="expected">The paths among them are expected to have data, and are never created.</param>
    public static void MakeMissing(IEnumerable<Mount> mounts, ValueList<Model.Volumes.ExpectedVolume> expected = default)
    {
        foreach (Mount mount in mounts.Where(static mount => mount.CreatesSource && !Path.Exists(mount.Source)))
        {
            if (expected.Any(one => one.Name == mount.Source.TrimEnd('/')))
            {
                throw new RuntimeException(
                    $"the directory {mount.Source} had the service's data, and is missing: restore it, or create it to start empty",
                    IsTemporary: false);
            }

            try
            {
                Directory.CreateDirectory(mount.Source);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new RuntimeException($"the directory {mount.Source} is missing, and cannot be created: {e.Message}", IsTemporary: false, e);
            }
        }
    }

    /// <summary>
    /// Mounts propagate between node and container only if the node's own mount is shared. Docker rejects other cases
    /// too.
    /// </summary>
    public static void CheckShared(IEnumerable<Mount> mounts)
    {
        foreach (string source in mounts.Where(static mount => mount.Propagation is "shared" or "rshared").Select(static mount => mount.Source))
        {
            if (!Path.Exists(source) || Interop.MountOf(source) is not { } number) continue;
            string[]? mount = File.ReadLines("/proc/self/mountinfo").Select(static line => line.Split(' '))
                .FirstOrDefault(fields => fields[0] == number.ToString(CultureInfo.InvariantCulture));
            if (mount is null || mount.TakeWhile(static field => field != "-").Any(IsPeer)) continue;
            throw new RuntimeException(
                $"path {source} is mounted on {mount[4]} but it is not a shared mount: 'mount --make-shared {mount[4]}' makes it one",
                IsTemporary: false);
        }
    }

    /// <summary>Returns whether the mountinfo field names a shared peer group.</summary>
    private static bool IsPeer(string field) => field.StartsWith("shared:", StringComparison.Ordinal);
}
