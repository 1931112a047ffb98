using System.Runtime.InteropServices;
using Cluster.Containers.Spec;
using Cluster.Model.Backups;
using Cluster.Model.Volumes;

namespace Cluster.Containers.Backups;

/// <summary>
/// Gives the job of a cluster backup this node's <c>cluster</c> binary and socket. Their paths differ between nodes,
/// so the job's spec cannot name them. They are mounted rather than packed, so that the job follows upgrades.
/// </summary>
/// <param name="runDirectory">The directory of the daemon's socket.</param>
internal sealed class CliMounts(string runDirectory)
{
    private const string SocketName = "clusterd.sock";

    /// <summary>Where a .NET program looks for its runtime when nothing tells it.</summary>
    private const string DefaultRuntime = "/usr/share/dotnet";

    /// <summary>The binary loads OpenSSL at run time, so its libraries cannot be listed.</summary>
    private static readonly string[] LibraryDirectories = ["/lib", "/lib64", "/usr/lib", "/usr/lib64"];

    /// <summary>Returns no mounts for any other container.</summary>
    public IEnumerable<OciMount> Of(ContainerSpec container)
    {
        // The image counts too, because a label can come from an image that nobody trusts.
        if (container.Image != VolumeSnapshotNames.ResticImage || container.Labels.Get(BackupLabels.Cli) is null)
        {
            return [];
        }

        string binary = Path.Combine(AppContext.BaseDirectory, Path.GetFileName(BackupLabels.CliPath));
        if (!File.Exists(binary))
        {
            throw new RuntimeException($"cluster backups need {binary}, which this node lacks", IsTemporary: false);
        }

        List<OciMount> mounts = [.. LibraryDirectories.Where(Directory.Exists).Select(static path => Bind(path, path))];
        mounts.Add(Bind(Path.Combine(runDirectory, SocketName), $"/run/cluster/{SocketName}"));
        if (!File.Exists(binary + ".dll"))
        {
            mounts.Add(Bind(binary, BackupLabels.CliPath));
            return mounts;
        }

        // A build that is not native also needs its assemblies and the runtime, in ROOT/shared/NAME/VERSION.
        string runtime = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        mounts.Add(Bind(AppContext.BaseDirectory, Path.GetDirectoryName(BackupLabels.CliPath)!));
        mounts.Add(Bind(runtime, DefaultRuntime));
        return mounts;
    }

    private static OciMount Bind(string source, string target) =>
        new(target, "bind", source, ["rbind", "rprivate", "ro"]);
}
