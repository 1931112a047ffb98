using Cluster.Agent.Runtime;
using Cluster.Containers.Images;
using Cluster.Containers.Wire.Containers;
using Cluster.Model.Ids;
using Cluster.Volumes;
using Xunit;

namespace Cluster.UnitTests.Containers;

public sealed class ContainerNeedsTests
{
    private static readonly string Digest = "sha256:" + new string('a', 64);
    private static readonly ContainerNeeds Needs = new(new TaskId(5), ["lab/web@" + Digest], ["data"]);

    [Fact]
    public void A_volume_has_users_that_were_never_made()
    {
        Assert.Equal([Needs.TaskId.ToString()], NamedVolumes.UsersOf("/volumes/data", [], [Needs]));
        Assert.Empty(NamedVolumes.UsersOf("/volumes/other", [], [Needs]));
    }

    [Fact]
    public void A_volume_may_have_users_of_which_nothing_is_known()
    {
        ContainerNeeds unknown = new(new TaskId(6), [], []) { IsUnknown = true };
        Assert.Contains(unknown.TaskId.ToString(), Assert.Single(NamedVolumes.PossibleUsers([], [Needs, unknown])), StringComparison.Ordinal);
        Assert.Empty(NamedVolumes.PossibleUsers([new Container { Id = unknown.TaskId.ToString() }], [Needs, unknown]));
    }

    [Fact]
    public void An_image_has_users_that_were_never_made() => Assert.Equal([Digest], ImageRemover.UsesOf([], [Needs]));
}
