using System.Diagnostics;
using Cluster.Agent.Volumes;
using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.UnitTests.Containers;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>Volumes that nobody has named go with their task; those of people's containers stay.</summary>
public sealed class VolumeStoreTests : IDisposable
{
    private static readonly TaskId Db = new(5), Task = new(7);

    private readonly TemporaryDirectory _directory = new();
    private readonly VolumeStore _volumes;

    public VolumeStoreTests()
    {
        _volumes = new VolumeStore(_directory.Path);
        foreach (TaskId owner in new[] { Db, Task }) Directory.CreateDirectory(_directory.File(VolumeStore.Anonymous(owner, 0)));
    }

    public void Dispose()
    {
        _volumes.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void Reports_a_volume_whose_pool_is_not_mounted()
    {
        File.CreateSymbolicLink(_directory.File("data"), ".pool/trees/1");
        File.WriteAllText(_directory.File("stray"), "");
        Assert.Equal([("data", false)], _volumes.OfServices());
    }

    [Fact]
    public async Task Has_a_name_and_stays_when_it_is_kept()
    {
        string own = VolumeStore.Anonymous(Db, 0), name = AnonymousVolume.NameOf(own);
        File.WriteAllText(Path.Combine(_directory.File(own), "row"), "1");
        await _volumes.KeepAnonymousAsync(Db, CancellationToken.None);
        foreach (TaskId owner in new[] { Db, Task }) _volumes.RemoveAnonymous(owner);
        Assert.Equal([name], _volumes.Named().Select(static volume => volume.Name));
        Assert.True(File.Exists(Path.Combine(_directory.File(name), "row")));
        Assert.Empty(_volumes.OfServices()); // it is not theirs
        Assert.Empty(_volumes.OfTasks());
        Assert.Equal(name, await _volumes.KeepAsync(own, CancellationToken.None)); // whoever had it of that container finds it
    }

    /// <summary>Former versions marked it so, while the other one has it.</summary>
    [Fact]
    public void Takes_over_what_was_left_to_another_container()
    {
        File.WriteAllText(_directory.File(".left-" + VolumeStore.Anonymous(Db, 0)), "");
        _volumes.KeepLeft();
        Assert.Equal([Task.ToString()], _volumes.AnonymousOwners()); // nobody else's is taken away
        Assert.True(_volumes.Has(AnonymousVolume.NameOf(VolumeStore.Anonymous(Db, 0))));
        Assert.Empty(Directory.GetFiles(_directory.Path, ".left-*"));
    }

    [Fact]
    public async Task Has_the_labels_that_its_own_stack_gives_it_now()
    {
        Labels first = Labels.From([new(StackRecord.Label, "app"), new("keep", "yes")]), next = first.Without("keep").With("tier", "back");
        Assert.Equal([first, next, next, next], [await LabelsAfterAsync(first), await LabelsAfterAsync(next),
            await LabelsAfterAsync(Labels.Empty), await LabelsAfterAsync(first.With(StackRecord.Label, "other"))]);

        async Task<Labels> LabelsAfterAsync(Labels labels)
        {
            VolumeUse use = new("app_data", "/data", IsReadOnly: false, Copies: false) { Labels = labels };
            await _volumes.EnsureAsync(use, new OverlayMount("", []), "", CancellationToken.None);
            return _volumes.SettingsOf(use.Name).Labels;
        }
    }

    [Fact]
    public async Task Goes_with_files_whose_names_are_no_text()
    {
        await _volumes.CreateAsync("old", VolumeSettings.None, CancellationToken.None);
        const string script = "mkdir \"$0/$(printf '\\377')\" && touch \"$0/$(printf '\\377/\\376')\"";
        foreach (string name in new[] { "old", VolumeStore.Anonymous(Task, 0) })
        {
            using Process making = Process.Start("sh", ["-c", script, _directory.File(name)]);
            await making.WaitForExitAsync();
            Assert.NotEmpty(Directory.GetFileSystemEntries(_directory.File(name)));
        }

        Assert.Empty(await _volumes.RemoveAsync("old", static async _ => [], CancellationToken.None));
        _volumes.RemoveAnonymous(Task);
        Assert.Equal(
            [_directory.File(VolumeStore.Anonymous(Db, 0)), _directory.File(".tombstones")],
            Directory.GetFileSystemEntries(_directory.Path).Order(StringComparer.Ordinal));
    }
}
