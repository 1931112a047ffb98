using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Model.States;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>What volumes get of images. To look into an image needs root, but no engine.</summary>
[Trait("Suite", "hosts")]
public sealed class VolumeFillTests : IDisposable
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupRead;

    private static readonly VolumeUse Use = new("app", "/html", IsReadOnly: false, Copies: true);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("volume-fill-");
    private readonly OverlayMount _web, _php;
    private readonly string _mountPoint;
    private readonly VolumeStore _volumes;

    public VolumeFillTests()
    {
        _mountPoint = _directory.CreateSubdirectory("root").FullName;
        _volumes = new VolumeStore(Path.Combine(_directory.FullName, "volumes"));
        _web = new OverlayMount("/", [_directory.CreateSubdirectory("web").FullName]);
        _php = new OverlayMount("/", [_directory.CreateSubdirectory("php").FullName]);
        string html = Directory.CreateDirectory(Path.Combine(_php.Topmost, "html", "deep")).Parent!.FullName;
        File.WriteAllText(Path.Combine(html, "deep", "file"), "inside");
        File.WriteAllText(Path.Combine(html, "index.php"), "<?php");
        File.SetUnixFileMode(html, Mode);
    }

    public void Dispose()
    {
        _volumes.Dispose();
        _directory.Delete(recursive: true);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Come_from_the_first_image_that_has_some_into_a_directory_that_others_may_have(bool isMadeByHand)
    {
        if (isMadeByHand) await _volumes.CreateAsync(Use.Name, VolumeSettings.None, EngineFixture.Ct);
        string path = await EnsureAsync(_web);
        Assert.Empty(Directory.GetFileSystemEntries(path));
        using FileSystemWatcher mounted = new(path) { EnableRaisingEvents = true }; // hears nothing of a directory that takes its place
        TaskCompletionSource arrived = new();
        mounted.Created += (_, _) => arrived.TrySetResult();
        await EnsureAsync(_php);
        await arrived.Task.WaitAsync(EngineFixture.Ct);
        Assert.Equal((Mode, "inside"), (File.GetUnixFileMode(path), await File.ReadAllTextAsync(Path.Combine(path, "deep", "file"))));

        File.Delete(Path.Combine(path, "index.php"));
        await EnsureAsync(_php);
        Assert.False(File.Exists(Path.Combine(path, "index.php")), "only an empty volume gets something");
    }

    [Fact]
    public async Task Come_with_the_next_attempt_when_one_has_failed()
    {
        await _volumes.CreateAsync(Use.Name, VolumeSettings.None, EngineFixture.Ct);
        await Assert.ThrowsAsync<RuntimeException>(() => EnsureAsync(new OverlayMount("/", ["/no/such/layer"])));
        string path = await EnsureAsync(_php);
        Assert.Equal(2, Directory.GetFileSystemEntries(path).Length);

        // As if the machine had failed while they came in, and a container had gone on.
        string coming = Directory.CreateDirectory(Path.Combine(path, "..", ".coming-" + Use.Name)).FullName;
        File.Move(Path.Combine(path, "index.php"), Path.Combine(coming, "index.php"));
        await File.WriteAllTextAsync(Path.Combine(path, "own"), "");
        await EnsureAsync(_web);
        Assert.Equal(["deep", "index.php", "own"], Directory.GetFileSystemEntries(path).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.False(Directory.Exists(coming));
    }

    private Task<string> EnsureAsync(OverlayMount image) => _volumes.EnsureAsync(Use, image, _mountPoint, EngineFixture.Ct);
}
