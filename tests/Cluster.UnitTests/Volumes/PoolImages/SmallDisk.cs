using Cluster.Volumes.Pool;

namespace Cluster.UnitTests.Volumes.PoolImages;

/// <summary>A file system of 4 GiB in a sparse file. Tests fill it by preallocation, which writes nothing.</summary>
internal sealed class SmallDisk : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("disk-");

    public SmallDisk(string fileSystem)
    {
        string image = Path.Combine(_directory.FullName, "image");
        Root = _directory.CreateSubdirectory("mounted").FullName;
        SystemProgram.Run("truncate", "--size=4G", image);
        string[] options = fileSystem == "ext4" ? ["-m0", "-E", "lazy_journal_init=1"] : [];
        SystemProgram.Run($"mkfs.{fileSystem}", ["-q", .. options, image]);
        SystemProgram.Run("mount", "-o", fileSystem == "ext4" ? "loop,noinit_itable" : "loop", image, Root);
    }

    public string Root { get; }

    public long FreeMiB => new DriveInfo(Root).AvailableFreeSpace >> 20;

    private string Filler => Path.Combine(Root, "filler");

    /// <summary>Takes all free space, as another program would.</summary>
    public void Fill() => SystemProgram.Run("sh", "-c", "fallocate -l 4G \"$0\" || true", Filler);

    public void RemoveFiller()
    {
        File.Delete(Filler);
        SystemProgram.Run("sync", "--file-system", Root);
    }

    public void Dispose()
    {
        SystemProgram.Run("umount", "--lazy", Root);
        _directory.Delete(recursive: true);
    }
}
