using Cluster.Agent.Images;
using Cluster.Agent.Runtime;
using Cluster.Containers.Images;
using Cluster.Containers.Wire.Images;
using Cluster.Containers.Wire.Types;
using Xunit;

namespace Cluster.UnitTests.Containers.Images;

public sealed class ImageNeedsTests
{
    private const string Name = "docker.io/library/app";

    private static readonly string Digest = "sha256:" + new string('a', 64);

    private static readonly Image Built = Record($"{Name}:1", ImageOrigin.Archive);
    private static readonly Image Untagged = Record($"{Name}@{Digest}", ImageOrigin.Node);
    private static readonly Image Pulled = Record($"{Name}:1@{Digest}", ImageOrigin.Registry);

    private static readonly ImageNeeds Needed = NeededAs(Digest);
    private static readonly ImageNeeds InDoubt = new() { Doubt = "the manager does not respond" };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Keeps_the_image_when_its_last_tag_is_removed(bool force)
    {
        Assert.Equal([Built], Needed.CheckRemoval([Built], [Built], force));
        Assert.Equal([Built], InDoubt.CheckRemoval([Built], [Built], force));
        Assert.Empty(new ImageNeeds().CheckRemoval([Built], [Built], force));
    }

    [Fact]
    public void Removes_any_record_of_a_needed_image_but_the_last() =>
        Assert.Empty(Needed.CheckRemoval([Built, Untagged], [Untagged], force: false));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Never_deletes_a_needed_image_that_is_in_no_registry(bool force) =>
        AssertRefused($"service web needs app@{Digest}, which is in no registry", Needed, Untagged, force);

    [Fact]
    public void Deletes_only_by_force_what_can_be_pulled_again_or_is_in_doubt_or_is_used_by_name()
    {
        ImageNeeds byName = NeededAs(Built.Name);
        AssertRefused("service web needs app:1@", Needed, Pulled, force: false);
        AssertRefused("the manager does not respond", InDoubt, Untagged, force: false);
        AssertRefused("service web uses app:1 by its name", byName, Built, force: false);

        Assert.Empty(Needed.CheckRemoval([Pulled], [Pulled], force: true));
        Assert.Empty(InDoubt.CheckRemoval([Untagged], [Untagged], force: true));
        Assert.Empty(byName.CheckRemoval([Built], [Built], force: true));
    }

    [Fact]
    public void Prunes_no_needed_image()
    {
        Assert.All([Built, Untagged, Pulled], image => Assert.False(Needed.MayDelete(image)));
        Assert.False(NeededAs(Built.Name).MayDelete(Built));
        Assert.True(new ImageNeeds().MayDelete(Built));
    }

    [Fact]
    public async Task Prunes_without_a_manager_only_what_was_unneeded_before_and_can_be_pulled_again()
    {
        Image[] images = [Built, Untagged, Pulled];
        NeededImageLookup lookup = new(TimeProvider.System) { IsInCluster = () => true };
        ImageNeedsReader reader = new(lookup);
        ImageNeeds afterRestart = await reader.ReadAsync(images, CancellationToken.None);
        Assert.DoesNotContain(images, afterRestart.MayDelete);

        ImageNeeds later = afterRestart with { UnneededBefore = new HashSet<string> { Digest } };
        Assert.Equal([Pulled], images.Where(later.MayDelete));

        lookup.IsInCluster = () => false;
        ImageNeeds alone = await reader.ReadAsync(images, CancellationToken.None);
        Assert.Equal(images, images.Where(alone.MayDelete));
    }

    private static ImageNeeds NeededAs(string key) =>
        new() { Users = new Dictionary<string, string> { [key] = "service web" } };

    private static void AssertRefused(string reason, ImageNeeds needs, Image image, bool force)
    {
        RuntimeException error = Assert.Throws<RuntimeException>(() => needs.CheckRemoval([image], [image], force));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static Image Record(string name, ImageOrigin origin) =>
        new()
        {
            Name = name,
            Target = new OciDescriptor { Digest = Digest },
            Labels = { [ImageInstaller.OriginLabel] = origin.ToString() },
        };
}
