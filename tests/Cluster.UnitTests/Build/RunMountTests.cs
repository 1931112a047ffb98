using System.Diagnostics;
using System.Text;
using Cluster.Agent.Build;
using Cluster.Agent.Runtime;
using Cluster.Build;
using Cluster.Build.Dockerfiles;
using Cluster.Build.Files;
using Cluster.Build.Mounts;
using Cluster.Model.Specs;
using Cluster.UnitTests.Containers;
using Xunit;

namespace Cluster.UnitTests.Build;

public sealed class RunMountTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    [Theory]
    [InlineData("target=.", "Bind /app id= source= ro=True 0")]
    [InlineData("from=built", "Bind /app id= source= ro=True 0")]
    [InlineData("type=bind,src=./$NAME,dst=/x/,rw", "Bind /x id= source=npm ro=False 0")]
    [InlineData("type=cache,target=/root/.$NAME", "Cache /root/.npm id=/root/.npm source= ro=False 755")]
    [InlineData("type=cache,\"id=a b\",target=c,mode=0700,ro=true", "Cache /app/c id=a b source= ro=True 700")]
    [InlineData("type=secret,id=$NAME,required", "Secret /run/secrets/npm id=npm source= ro=True 400")]
    [InlineData("type=secret,target=/root/.npmrc", "Secret /root/.npmrc id=.npmrc source= ro=True 400")]
    [InlineData("type=secret,id=a,env=A", "Secret  id=a source= ro=True 400")]
    public void Has_the_defaults_of_the_reference(string text, string expected)
    {
        RunMount mount = Read(text);
        string mode = Convert.ToString((int)mount.Mode, 8);
        Assert.Equal(
            expected, $"{mount.Type} {mount.Target} id={mount.Id} source={mount.Source} ro={mount.IsReadOnly} {mode}");
    }

    [Theory]
    [InlineData("target=/", "the target cannot be /")]
    [InlineData("type=tmpfs,target=/x,id=a", "type=tmpfs has no option id")]
    [InlineData("type=secret,id=a,env=A;b", "is not the name of a variable")]
    [InlineData("type=ssh", "mount the key with type=secret")]
    public void Says_what_is_wrong(string text, string reason) =>
        Assert.Contains(reason, Assert.Throws<RuntimeException>(() => Read(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Gives_a_step_the_network_of_the_node_only_if_the_client_allows_it()
    {
        Instruction run = Instruction.Parse(new LogicalLine(1, "RUN --network=host x"));
        Assert.Throws<RuntimeException>(() => RunStep.NetworkOf(run, new BuildRequest()));
        Assert.Equal(NetworkMode.Host, RunStep.NetworkOf(run, new BuildRequest { AllowsHostNetwork = true }));
    }

    [Fact]
    public async Task The_shell_reads_a_secret_variable_as_it_is()
    {
        const string Value = "it's \"$(x)\" `y` \\ ü\n";
        string export = Encoding.UTF8.GetString(StepMounts.Export("A", Encoding.UTF8.GetBytes(Value)));
        using Process shell = Process.Start(
            new ProcessStartInfo("sh", ["-c", export + "printf %s \"$A\""]) { RedirectStandardOutput = true })!;
        Assert.Equal(Value, await shell.StandardOutput.ReadToEndAsync());
    }

    [Fact]
    public void Removes_the_mount_points_that_the_image_did_not_have()
    {
        ImageView image = ImageView.Empty with
        {
            Look = static path =>
                path is "var" or "var/run" ? new ImagePlace(path.Split('/')[^1], true, 0, 0, 0) : null,
        };
        IReadOnlyList<string> missing = MountPoints.MissingIn(image, ["/var/run/secrets/key", "/new/cache", "/var"]);
        Assert.Equal(["/run/secrets/key", "/run/secrets", "/new/cache", "/new"], missing);
        foreach (string path in (string[])["run/secrets", "new/cache"])
            Directory.CreateDirectory(Path.Combine(_directory.Path, path));
        foreach (string path in (string[])["run/secrets/key", "new/written"])
            File.WriteAllText(Path.Combine(_directory.Path, path), "");
        MountPoints.Remove(_directory.Path, missing);
        Assert.Equal(["new", "new/written", "run"],
            Directory.GetFileSystemEntries(_directory.Path, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(_directory.Path, path)).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_locked_cache_waits_for_others_and_a_used_one_is_not_pruned()
    {
        CacheDirectories caches = new(Path.Combine(_directory.Path, "caches"), TimeProvider.System);
        RunMount shared = Read("type=cache,target=/a"), locked = Read("type=cache,target=/a,sharing=locked");
        IDisposable first = await caches.TakeAsync([shared], default);
        IDisposable second = await caches.TakeAsync([shared], default);
        string path = await caches.OpenAsync(
            shared, () => Task.FromResult(Directory.CreateDirectory(_directory.Path + "/new").FullName));
        Task<IDisposable> waiting = caches.TakeAsync([locked], default);
        first.Dispose();
        Assert.Empty(caches.Prune(DateTimeOffset.MaxValue));
        Assert.False(waiting.IsCompleted);
        second.Dispose();
        (await waiting).Dispose();
        Assert.Empty(caches.Prune(DateTimeOffset.UnixEpoch));
        Assert.Single(caches.Prune(DateTimeOffset.MaxValue));
        Assert.False(Directory.Exists(path));
    }

    public void Dispose() => _directory.Dispose();

    private static RunMount Read(string text) => RunMount.AllOf(
        Instruction.Parse(new LogicalLine(1, $"RUN --mount={text} make")), new Words('\\', static _ => "npm", new DockerfileBudget()),
        "/app")[0];
}
