using System.Diagnostics;
using Cluster.Containers.Volumes;
using Xunit;

namespace Cluster.UnitTests.Containers.Pressure;

public sealed class TreeUsageTests : IDisposable
{
    private readonly string _tree = Directory.CreateTempSubdirectory("tree-").FullName;

    public void Dispose() => Directory.Delete(_tree, recursive: true);

    [Fact]
    public async Task A_file_with_two_names_takes_its_space_once()
    {
        await File.WriteAllBytesAsync($"{_tree}/one", [.. Enumerable.Repeat((byte)1, 1 << 20)]);
        using Process link = Process.Start("ln", [$"{_tree}/one", $"{_tree}/two"]);
        await link.WaitForExitAsync();

        TreeUsage usage = TreeUsage.Of(_tree);

        Assert.Equal(2, usage.Entries);
        Assert.InRange(usage.SizeBytes, 1, (2 << 20) - 1);
    }
}
