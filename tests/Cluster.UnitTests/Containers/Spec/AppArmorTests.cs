using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Containers.Spec;
using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Containers.Spec;

/// <summary>Which profile a container gets. <c>LabTests/Machines/apparmor.sh</c> tests the profile in a real kernel.</summary>
public sealed class AppArmorTests : IDisposable
{
    private const string Enabled = "module/apparmor/parameters/enabled", Profiles = "kernel/security/apparmor/profiles";

    private readonly DirectoryInfo _system = Directory.CreateTempSubdirectory("apparmor-");
    private readonly ManualTime _time = new();
    private AppArmor _appArmor;
    private bool _isParserBroken;
    private int _loads;

    public AppArmorTests() => _appArmor = Create();

    public void Dispose()
    {
        _appArmor.Dispose();
        _system.Delete(recursive: true);
    }

    [Fact]
    public async Task Refuses_a_profile_that_the_node_does_not_have()
    {
        Assert.Contains("kernel runs without AppArmor", await RefusalAsync("web"), StringComparison.Ordinal);
        Write(Enabled, "N\n");
        Assert.Contains("kernel runs without AppArmor", await RefusalAsync("web"), StringComparison.Ordinal);
        Write(Enabled, "Y\n");
        Assert.Contains("mount securityfs", await RefusalAsync("web"), StringComparison.Ordinal);
        Write(Profiles, "docker-default (enforce)\nmy web (complain)\n");
        Assert.Contains("'web' cannot be used: this node has not loaded it", await RefusalAsync("web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Takes_one_that_is_loaded()
    {
        Assert.Null(await ChooseAsync(""));
        Write(Enabled, "Y\n");
        Write(Profiles, "docker-default (enforce)\nmy web (complain)\n");
        Assert.Equal("docker-default", await ChooseAsync("docker-default"));
        Assert.Equal("my web", await ChooseAsync("my web"));
    }

    [Fact]
    public async Task Leaves_containers_unconfined_that_ask_for_it_or_for_the_host()
    {
        Write(Enabled, "Y\n");
        Write(Profiles, "");
        ContainerSpec plain = SpecFixture.Container;
        ContainerSpec[] unconfined =
        [
            plain with { Privileges = new() { AppArmorProfile = "unconfined" } }, plain with { Privileges = new() { HasAll = true } },
            plain with { Privileges = new() { HasHostProcesses = true } }, plain with { CapabilityAdd = ["SYS_ADMIN"] },
        ];
        foreach (ContainerSpec container in unconfined) Assert.Null(await _appArmor.ChooseAsync(container, CancellationToken.None));
        Assert.Equal("cluster-default", await ChooseAsync(""));
        Assert.Equal("cluster-default", await ChooseAsync(""));
        Assert.Equal(1, _loads);
    }

    [Fact]
    public async Task Runs_without_the_default_profile_only_until_it_was_loaded_once()
    {
        Write(Enabled, "Y\n");
        Assert.Null(await ChooseAsync("")); // as in a container, where the profiles are hidden
        Write(Profiles, "");
        _isParserBroken = true;
        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.Null(await ChooseAsync(""));
        Assert.Contains("no parser", await RefusalAsync("cluster-default"), StringComparison.Ordinal);

        _isParserBroken = false;
        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal("cluster-default", await ChooseAsync(""));

        Write(Profiles, "cluster-default (complain)\n");
        _isParserBroken = true;
        Assert.True((await Assert.ThrowsAsync<RuntimeException>(() => ChooseAsync(""))).IsTemporary);
    }

    [Fact]
    public async Task A_restart_or_reboot_does_not_let_a_node_fall_back_to_unconfined_containers()
    {
        Write(Enabled, "Y\n");
        Write(Profiles, "");
        Assert.Equal("cluster-default", await ChooseAsync(""));
        _isParserBroken = true;

        Restart();
        Assert.Equal("cluster-default", await ChooseAsync(""));
        Assert.Null(await _appArmor.CheckAsync(CancellationToken.None));

        Write(Profiles, "");
        Restart();
        await Assert.ThrowsAsync<RuntimeException>(() => ChooseAsync(""));
        Assert.True((await _appArmor.CheckAsync(CancellationToken.None))?.IsFailure);

        void Restart()
        {
            _appArmor.Dispose();
            _appArmor = Create();
        }
    }

    [Fact]
    public async Task Doctor_warns_of_unconfined_containers_only_if_the_kernel_has_AppArmor()
    {
        _isParserBroken = true;
        Assert.Null(await _appArmor.CheckAsync(CancellationToken.None));
        Write(Enabled, "Y\n");
        Write(Profiles, "");

        var finding = await _appArmor.CheckAsync(CancellationToken.None);

        Assert.False(finding?.IsFailure);
        Assert.Matches("containers run unconfined.*no parser", finding?.Problem);
    }

    [Fact]
    public void Older_versions_never_see_unconfined_as_the_name_of_a_profile()
    {
        Privileges unconfined = new() { AppArmorProfile = Privileges.NoAppArmorProfile };
        Assert.Empty(unconfined.ToProto().AppArmorProfile);
        Assert.Equal(unconfined, unconfined.ToProto().ToModel());

        ControlScene scene = new();
        scene.RaiseTo(FeatureLevels.Second);
        Assert.Empty(Stored("before"));
        scene.RaiseTo(FeatureLevels.Third);
        Assert.Equal("unconfined", Stored("after"));

        string Stored(string name)
        {
            var id = scene.AddService(name, 1, spec => spec with { Container = spec.Container with { Privileges = unconfined } });
            return scene.State.GetService(id)!.Spec.Container.Privileges.AppArmorProfile;
        }
    }

    private AppArmor Create() =>
        new(new AppArmorKernel(_system.FullName), Path.Combine(_system.FullName, "stamp"), LoadAsync, _time, NullLogger<AppArmor>.Instance);

    private Task LoadAsync(CancellationToken ct)
    {
        if (_isParserBroken) throw new IOException("no parser");
        _loads++;
        Write(Profiles, "cluster-default (enforce)\n");
        return Task.CompletedTask;
    }

    private Task<string?> ChooseAsync(string profile) =>
        _appArmor.ChooseAsync(SpecFixture.Container with { Privileges = new() { AppArmorProfile = profile } }, CancellationToken.None);

    private async Task<string> RefusalAsync(string profile)
    {
        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() => ChooseAsync(profile));
        Assert.False(error.IsTemporary);
        return error.Message;
    }

    private void Write(string path, string text)
    {
        string file = Path.Combine(_system.FullName, path);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }
}
