using Cluster.Backups.Volumes;
using Cluster.Client.CommandLine;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

public sealed class BackupChoiceTests
{
    private static readonly VolumeIdentity Lost = new(1, 1);
    private static readonly VolumeIdentity Empty = new(2, 1);

    private readonly VolumeBackup[] _backups = [Of("aa1", Lost), Of("aa2", Lost), Of("bb1", Empty)];

    [Fact]
    public void Takes_the_newest_backup_of_the_expected_volume() =>
        Assert.Equal("aa2", BackupChoice.Of(_backups, "db", null, Lost.IdText).Id);

    [Fact]
    public void Takes_the_newest_backup_if_there_was_only_one_volume() =>
        Assert.Equal("aa2", BackupChoice.Of(_backups[..2], "db", null, Empty.IdText).Id);

    [Fact]
    public void Asks_if_no_volume_is_expected() =>
        Assert.Matches("--backup.* aa2 .* bb1 ", Refusal(_backups, wanted: null));

    [Fact]
    public void Asks_if_backups_without_an_id_may_be_of_another_volume() =>
        Assert.Contains(
            "2 volumes named db",
            Refusal([Of("old", default), Of("new", Empty)], null),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("aa1", "aa1")]
    [InlineData("b", "bb1")]
    [InlineData("latest", "bb1")]
    public void Takes_the_backup_that_the_user_names(string wanted, string id) =>
        Assert.Equal(id, BackupChoice.Of(_backups, "db", wanted, Lost.IdText).Id);

    [Theory]
    [InlineData("aa", "give more of the id")]
    [InlineData("cc", "has no backup 'cc'")]
    [InlineData("", "has no backup ''")]
    public void Refuses_an_unclear_id(string wanted, string reason) =>
        Assert.Contains(reason, Refusal(_backups, wanted), StringComparison.Ordinal);

    private static string Refusal(VolumeBackup[] backups, string? wanted) =>
        Assert.Throws<CliException>(() => BackupChoice.Of(backups, "db", wanted, expectedId: "")).Message;

    private static VolumeBackup Of(string id, VolumeIdentity identity) =>
        new(id, "db", DateTimeOffset.UnixEpoch, [.. new BackupTags(identity, 0, Labels.Empty).Format()]);
}
