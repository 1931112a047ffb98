using System.Diagnostics;
using Cluster.Containers;
using Cluster.Containers.Mounts;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>What an image names is not to reach the host: making a device node needs root.</summary>
[Trait("Suite", "hosts")]
public sealed class ImageRootTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Reads_files_of_an_image_and_opens_none_of_its_devices(int layers)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("image-root-");
        try
        {
            string[] names = [.. Enumerable.Range(0, layers).Select(i => $"layer{i}")];
            foreach (string name in names) directory.CreateSubdirectory(name);
            string top = Path.Combine(directory.FullName, names[0]), mountPoint = directory.CreateSubdirectory("root").FullName;
            await File.WriteAllTextAsync(Path.Combine(top, "file"), "text");
            using (Process maker = Process.Start("mknod", [Path.Combine(top, "device"), "c", "1", "3"])) await maker.WaitForExitAsync();
            Assert.True(File.Exists(Path.Combine(top, "device")));

            await ImageRoot.VisitAsync(new OverlayMount(directory.FullName, names), mountPoint, root =>
            {
                using SafeFileHandle? file = Interop.OpenInRoot(root, "file", Interop.OpenReadOnly);
                Assert.Equal(4, RandomAccess.GetLength(file!));
                Assert.Contains(
                    "denied",
                    Assert.Throws<IOException>(() => Interop.OpenInRoot(root, "device", Interop.OpenReadOnly)).Message,
                    StringComparison.Ordinal);
                return true;
            });
            Assert.Empty(Directory.GetFileSystemEntries(mountPoint));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
