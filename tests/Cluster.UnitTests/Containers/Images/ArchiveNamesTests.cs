using Cluster.Containers.Images;
using Xunit;

namespace Cluster.UnitTests.Containers.Images;

public sealed class ArchiveNamesTests
{
    private const string Digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    [Theory]
    [InlineData("web", "docker.io/library/web:latest")]
    [InlineData("index.docker.io/lab/web:1", "docker.io/lab/web:1")]
    [InlineData("web:1@" + Digest, "docker.io/library/web:1")]
    [InlineData("web@" + Digest, "docker.io/library/web@" + Digest)]
    public void Names_images_in_full(string name, string full) => Assert.Equal(full, Assert.Single(ArchiveNames.Of(Index(name))).Name);

    [Theory]
    [InlineData("../../etc")]
    [InlineData("sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")] // of another image
    public void Refuses_what_is_no_name(string name) => Assert.Throws<ImageFormatException>(() => ArchiveNames.Of(Index(name)));

    [Theory]
    [InlineData("V1.2")]
    [InlineData("1.2+build7")]
    public void Loads_an_image_whose_oci_reference_is_no_name_by_its_id(string reference)
    {
        Dictionary<string, string> annotations = new(StringComparer.Ordinal) { [ArchiveNames.OciRefName] = reference };
        ImageIndexDocument index =
            new() { Manifests = [new() { Digest = Digest, Size = 1, Annotations = annotations }] };
        Assert.EndsWith(Digest, Assert.Single(ArchiveNames.Of(index)).Name, StringComparison.Ordinal);
    }

    private static ImageIndexDocument Index(string name) => new()
    {
        Manifests = [new DescriptorDocument
        {
            Digest = Digest,
            Size = 1,
            Annotations = new Dictionary<string, string>(StringComparer.Ordinal) { ["io.containerd.image.name"] = name },
        }],
    };
}
