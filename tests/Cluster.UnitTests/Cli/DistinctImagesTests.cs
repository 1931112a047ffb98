using Cluster.Api.V1;
using Cluster.Client.Images;
using Xunit;

namespace Cluster.UnitTests.Cli;

/// <summary>In the references, # stands for the digest of the image.</summary>
public sealed class DistinctImagesTests
{
    private static readonly string Digest = "sha256:" + new string('a', 64);

    [Theory]
    [InlineData("app:1@# app:1", "app:1")]
    [InlineData("app:1 app:2 app@# #", "app:1 app:2")]
    [InlineData("app:1@# app@#", "app@#")]
    [InlineData("app:1@# #", "app:1@#")]
    [InlineData("app:1 other:1@#", "app:1 other:1@#")]
    [InlineData("#", "#")]
    public void Lists_an_image_once_for_each_tag(string records, string expected)
    {
        IEnumerable<Image> images = WithDigest(records)
            .Select(static reference => new Image { Reference = reference, Digest = Digest });
        Assert.Equal(WithDigest(expected), DistinctImages.Of(images).Select(static image => image.Reference));
    }

    [Fact]
    public void Keeps_the_copy_of_an_image_whose_tag_has_moved()
    {
        Image[] images =
        [
            new() { Reference = "app:1", Digest = "sha256:" + new string('b', 64) },
            new() { Reference = $"app:1@{Digest}", Digest = Digest },
        ];
        Assert.Equal(images, DistinctImages.Of(images));
    }

    private static string[] WithDigest(string references) =>
        references.Replace("#", Digest, StringComparison.Ordinal).Split(' ');
}
