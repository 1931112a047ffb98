using System.Runtime.InteropServices;
using Cluster.Containers;
using Cluster.Volumes.Pool;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class PoolBudgetTests
{
    private const long GiB = 1L << 30;

    /// <summary>An image that holds 10 GiB, on a disk of 1 TiB that has 100 GiB free.</summary>
    private static readonly ImageUsage Usual = new()
    {
        Size = 1024 * GiB,
        GroupSize = 256 * GiB,
        Free = 1014 * GiB,
        Allocated = 10 * GiB,
        DiskSize = 1024 * GiB,
        DiskFree = 100 * GiB,
    };

    [Theory]
    [InlineData(10, 0, 99)] // the disk's free space without the reserve
    [InlineData(4, 0, 93)] // 6 GiB are preallocated, or still in the page cache
    [InlineData(15, 0, 104)] // 5 GiB were deleted, and the next trim returns them
    [InlineData(15, -5, 99)] // a trim has left them in the image
    public void Offers_what_the_disk_can_hold(long allocated, long settled, long offered)
    {
        ImageUsage usage = Usual with { Allocated = allocated * GiB };

        Assert.Equal(offered * GiB, usage.Free - PoolBudget.WithheldFromSparse(usage, settled * GiB));
    }

    [Fact]
    public void Offers_the_reserve_only_during_a_loan()
    {
        ImageUsage usage = Usual with { DiskFree = GiB / 2 };

        Assert.Equal(usage.Free, PoolBudget.WithheldFromSparse(usage, settled: 0));
        Assert.InRange(usage.Free - PoolBudget.WithheldDuringLoan(usage), GiB / 4, (GiB / 2) - 1);
    }

    [Theory]
    [InlineData(512, 1024)]
    [InlineData(4096, 4096)]
    public void Follows_a_disk_that_has_grown_and_never_shrinks(long diskSize, long size) =>
        Assert.Equal(size * GiB, PoolBudget.SparseSize(Usual with { DiskSize = diskSize * GiB }, coming: 0));

    [Theory]
    [InlineData(0, 64)]
    [InlineData(100, 160)]
    public void Adds_few_groups_to_an_image_that_began_small(long coming, long groups)
    {
        ImageUsage usage = Usual with { Size = 2 * GiB, GroupSize = GiB, Free = GiB };

        Assert.Equal(groups * GiB, PoolBudget.SparseSize(usage, coming * GiB));
    }

    [Fact]
    public void Geometry_has_the_size_of_the_kernels_struct() => Assert.Equal(112, Marshal.SizeOf<XfsGeometry>());
}
