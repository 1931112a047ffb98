using Cluster.Import.Source;
using Xunit;

namespace Cluster.UnitTests.Import;

public sealed class WritableLayerTests
{
    private static readonly string[] Ordinary =
    [
        "C /var",
        "C /var/cache",
        "A /var/cache/nginx",
        "C /run",
        "A /run/nginx.pid",
        "C /etc",
        "C /etc/nginx.conf",
        "C /app",
        "A /app/__pycache__",
        "A /app/__pycache__/a.pyc",
        "D /app/gone",
        "A /srv",
        "A /srv/mounted",
    ];

    [Theory]
    [InlineData(4096, false)]
    [InlineData(20_000_000, true)]
    public void Takes_temporary_files_and_mount_points_for_data_only_if_they_are_large(long sizeBytes, bool hasData) =>
        Assert.Equal(hasData, WritableLayer.Of(sizeBytes, Ordinary, ["/srv/mounted"]).HasData);

    [Fact]
    public void Names_a_small_database()
    {
        WritableLayer layer = WritableLayer.Of(8192, [.. Ordinary, "A /app/my db.sqlite"], ["/srv/mounted"]);

        Assert.True(layer.HasData);
        Assert.Equal(["/app/my db.sqlite"], layer.Paths);
    }

    [Fact]
    public void Does_not_trust_a_list_that_was_cut_off() =>
        Assert.True(
            WritableLayer.Of(5000, [.. Enumerable.Range(0, 5000).Select(number => $"A /tmp/{number}")], []).HasData
        );
}
