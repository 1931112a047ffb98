using System.Text;
using Cluster.Import.Data;
using Xunit;

namespace Cluster.UnitTests.Import.Data;

public sealed class SourceListingTests
{
    /// <summary>A file is given as its device, inode and change time.</summary>
    [Theory]
    [InlineData(100, "1 7 90.5", "1 7 90.5", true)]
    [InlineData(100, "1 7 90.5", "1 7 90.5000000010", false)]
    [InlineData(100, "1 7 90.5", "1 7 80.0", false)]
    [InlineData(100, "1 7 90.5", "1 8 90.5", false)]
    [InlineData(100, "1 7 99.0", "1 7 99.0", false)]
    [InlineData(100, "2 7 90.5", "2 7 90.5", false)]
    [InlineData(0, "1 7 90.5", "1 7 90.5", false)]
    public async Task Settles_only_an_unchanged_file_that_was_old_and_flushed(
        int flushedAt,
        string before,
        string after,
        bool isSettled
    )
    {
        SourceListing first = await ListAsync(flushedAt, before);
        SourceListing second = await ListAsync(200, after);

        Assert.Equal(isSettled, Assert.Single(second.PlanAfter(first)).IsSettled);
        Assert.False(Assert.Single(second.PlanAfter(null)).IsSettled);
    }

    private static async Task<SourceListing> ListAsync(int flushedAt, string file)
    {
        using MemoryStream output = new(Encoding.ASCII.GetBytes($"{flushedAt}\0d 1 2 1.0 0 0 \0f {file} 5 8 a b\0"));
        return (await SourceListing.ReadAsync(output, CancellationToken.None))!;
    }
}
