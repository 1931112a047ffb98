using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Containers.Mounts;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>The syntax of size limits, and nodes without quotas. VolumeQuotaTests of the lab enforces them.</summary>
public sealed class SizeLimitTests : IDisposable
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly Labels Limited = Labels.Empty.With(SizeLimit.Label, "10G");

    private readonly SnapshotNode _one = new();
    private readonly SnapshotNode _other = new();

    public void Dispose()
    {
        _one.Dispose();
        _other.Dispose();
    }

    [Fact]
    public void The_option_of_a_mount_becomes_a_label()
    {
        Mount mount = MountSyntax.Parse("src=db,dst=/data,volume-opt=size=10G").Value;

        Assert.Equal(Limited, mount.VolumeLabels);
        Assert.Null(mount.Storage);
        Assert.Equal(10L << 30, SizeLimit.Of(mount.VolumeLabels));
    }

    [Theory]
    [InlineData("", "'' is not a size")]
    [InlineData("-1G", "'-1G' is not a size")]
    [InlineData("10%", "'10%' is not a size")]
    [InlineData("10", "'10' is too small: use at least 1m, or 0 for no limit")]
    [InlineData("0.5", "'0.5' is too small")]
    [InlineData("99999999p", "too large")]
    public void Refuses_a_value_that_is_no_usable_size(string size, string message) =>
        Assert.Contains(message, LocalVolumeOptions.Parse(Labels.Empty, [$"size={size}"]).Error?.Message);

    [Fact]
    public void Refuses_a_limit_for_other_storage()
    {
        VolumeStorage share = new() { FileSystem = "nfs", Device = ":/export" };

        Assert.Contains("cannot be combined", VolumeValidator.Validate(Limited, share)?.Message);
    }

    [Theory]
    [InlineData("1G", 1L << 30)]
    [InlineData("0", 0)]
    [InlineData(SizeLimit.Default, 10L << 30)]
    public void An_update_takes_precedence_until_it_is_reset(string size, long bytes) =>
        Assert.Equal(bytes, SizeLimit.Of(SizeLimit.Override(SizeLimit.Override(Limited, "5G"), size)));

    [Fact]
    public async Task A_node_without_quotas_refuses_a_mount_and_an_update()
    {
        VolumeUse use = new("new", "/data", IsReadOnly: false, Copies: true) { Labels = Limited };
        _one.Run("echo kept >file");

        await AssertRefusedAsync(_one.Snapshots.Limits.AdmitAsync(use, None));
        await AssertRefusedAsync(_one.Snapshots.LimitAsync("db", "1G", None));

        Assert.Equal(VolumeSettings.None, _one.Store.SettingsOf("db"));
        Assert.Equal("kept\n", _one.Run("cat file"));
    }

    [Fact]
    public async Task A_node_without_quotas_receives_a_volume_only_once_its_limit_is_lifted()
    {
        await _one.Store.CreateAsync("db", new VolumeSettings(Limited, null), None);
        await _one.Snapshots.TakeAsync("db", "limited", None);
        await _one.Snapshots.LimitAsync("db", "0", None);
        await _one.Snapshots.TakeAsync("db", "lifted", None);

        await AssertRefusedAsync(_other.FetchAsync(_one, "limited"));
        await _other.FetchAsync(_one, "lifted");

        Assert.Equal("lifted", Assert.Single(await _other.Snapshots.ListAsync(None)).Name);
    }

    [Fact]
    public async Task Sends_no_limited_volume_to_an_older_version()
    {
        await _one.Store.CreateAsync("db", new VolumeSettings(Limited, null), None);
        await _one.Snapshots.TakeAsync("db", "limited", None);

        await AssertRefusedAsync(_one.Snapshots.SendAsync("db", "limited", bases: [], Stream.Null, None));
    }

    private static async Task AssertRefusedAsync(Task work) =>
        Assert.Contains("cannot be enforced", (await Assert.ThrowsAsync<RuntimeException>(() => work)).Message);
}
