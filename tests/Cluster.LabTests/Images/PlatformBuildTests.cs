using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Cluster.Model.SystemCalls;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Images;

/// <summary>
/// Builds for several platforms on an amd64 manager. The commands for arm64 run in QEMU. To make the cluster mixed, one
/// worker's daemon runs with the personality of a 32-bit machine, and so takes images for 386.
/// </summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class PlatformBuildTests(SmallLabFixture fixture, ITestOutputHelper output) : IDisposable
{
    private const string Manager = "m1";
    private const string OtherWorker = "w2";
    private const string All = "linux/amd64,linux/arm64,linux/386";
    private const string Base = "mixed/base:1";
    private const string Image = "mixed-app:latest";

    private const string BaseFile = """
        FROM scratch
        ARG TARGETARCH
        COPY busybox-$TARGETARCH /bin/busybox
        """;

    private const string AppFile = """
        ARG BASE=mixed/base:1
        FROM --platform=$BUILDPLATFORM $BASE AS cross
        ARG TARGETPLATFORM
        RUN ["/bin/busybox", "sh", "-c", "echo $(uname -m) for $TARGETPLATFORM >/cross"]
        FROM $BASE
        COPY --from=cross /cross /cross
        RUN --mount=type=tmpfs,target=/tmp ["/bin/busybox", "sh", "-c", "/bin/busybox uname -m >/machine"]
        STOPSIGNAL SIGKILL
        CMD ["/bin/busybox", "sleep", "100000"]
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("platforms-").FullName;
    private Lab _lab = null!;

    private static string Pushed => $"{PrivateRegistry.Address}/{PrivateRegistry.Repository}:1";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public Task Builds_one_image_that_every_node_runs() => fixture.RunAsync(output, RunAsync);

    private async Task RunAsync(Lab lab, CancellationToken ct)
    {
        _lab = lab;
        await BuildBaseAsync(ct);
        await RefuseAsync(ct);
        await RestartWorkerAsync("i686", "386", ct);
        string digest;
        await using (await ArmEmulator.RegisterAsync(ct))
        {
            digest = await DeployAsync(ct);
        }

        await AssertBuiltAsync(Image, ct);
        await KeepAsync(digest, ct);
        await PushAsync(ct);

        await RestartWorkerAsync("x86_64", "amd64", ct);
        await OkAsync(Manager, ["image", "rm", Base], ct);
        foreach (string host in lab.Hosts)
        {
            await OkAsync(host, ["image", "prune", "--force"], ct);
        }
    }

    /// <summary>Steps that run nothing need no emulator.</summary>
    private async Task BuildBaseAsync(CancellationToken ct)
    {
        File.Copy("/bin/busybox", PathOf("busybox-amd64"));
        File.Copy($"{ArmEmulator.Files}/busybox-arm64", PathOf("busybox-arm64"));
        File.Copy($"{ArmEmulator.Files}/busybox-i386", PathOf("busybox-386"));
        await File.WriteAllTextAsync(PathOf("Base"), BaseFile, ct);
        await File.WriteAllTextAsync(PathOf("Dockerfile"), AppFile, ct);
        await OkAsync(Manager, ["image", "build", "--platform", All, "-t", Base, "-f", PathOf("Base"), _directory], ct);
    }

    private async Task RefuseAsync(CancellationToken ct)
    {
        if (!ArmEmulator.IsPresent)
        {
            CommandResult early = await _lab.ClusterAsync(["image", "build", "--platform", All, _directory], ct);
            Assert.Contains("RUN for linux/arm64 needs an emulator", early.Errors, StringComparison.Ordinal);
            Assert.Equal("", early.Output);
        }

        foreach (string lacking in (string[])[Base, "lab/web:1"])
        {
            await File.WriteAllTextAsync(PathOf("Lacking"), $"FROM {lacking}", ct);
            string[] build = ["image", "build", "--platform", "linux/s390x", "-f", PathOf("Lacking"), _directory];
            string errors = (await _lab.ClusterAsync(build, ct)).Errors;
            Assert.Contains($"the image {lacking} is not available for linux/s390x", errors, StringComparison.Ordinal);
        }
    }

    /// <returns>The digest of the image.</returns>
    private async Task<string> DeployAsync(CancellationToken ct)
    {
        await WriteFilterAsync(ct);
        string warned = (await DeployAsync("", ct)).Errors;
        Assert.Contains("can run on only 2 of 3 nodes", warned, StringComparison.Ordinal);
        Assert.Contains("'platforms: [linux/386, linux/amd64]'", warned, StringComparison.Ordinal);

        Assert.DoesNotContain("warning", (await DeployAsync(All, ct)).Errors, StringComparison.Ordinal);
        string[] tasks = await RunningTasksAsync(ct);
        List<string> seen = [];
        foreach (string task in tasks)
        {
            seen.Add(await OkAsync(Manager, ["task", "exec", task, "/bin/busybox", "cat", "/cross"], ct));
        }

        Assert.Equal(
            ["x86_64 for linux/386", "x86_64 for linux/amd64", "x86_64 for linux/amd64"],
            seen.Order(StringComparer.Ordinal),
            StringComparer.Ordinal
        );

        // The base image lacks s390x, which no node has.
        warned = (await DeployAsync("linux/386, linux/s390x, linux/arm64/v8, linux/amd64", ct)).Errors;
        Assert.Contains("mixed_app: the image is built without linux/s390x", warned, StringComparison.Ordinal);
        Assert.Equal(tasks, await RunningTasksAsync(ct));
        return await DigestAsync(ct);
    }

    private async Task<CommandResult> DeployAsync(string platforms, CancellationToken ct)
    {
        string stack = $"""
            services:
              app:
                build:
                  platforms: [{platforms}]
                security_opt: [seccomp=filter.json]
                deploy:
                  mode: global
            """;
        await File.WriteAllTextAsync(PathOf("stack.yml"), stack, ct);
        return (
            await _lab.ClusterAsync(["stack", "deploy", "--build", "--quiet", "-c", PathOf("stack.yml"), "mixed"], ct)
        ).OrThrow();
    }

    /// <summary>The worker that poses as 386 is an amd64 machine, and its default filter would admit no 386 program.</summary>
    private Task WriteFilterAsync(CancellationToken ct)
    {
        SystemCallFilter filter = DefaultFilter.For(new FilterTarget([], "amd64", Kernel: null));
        IEnumerable<string> calls = filter
            .Rules.Where(static rule => rule is { Action: FilterAction.Allow, Arguments: [] })
            .SelectMany(static rule => rule.Names);
        string profile = $$"""
            {
              "defaultAction": "SCMP_ACT_ERRNO",
              "architectures": ["SCMP_ARCH_X86_64", "SCMP_ARCH_X86"],
              "syscalls": [{ "action": "SCMP_ACT_ALLOW", "names": ["{{string.Join("\", \"", calls)}}"] }]
            }
            """;
        return File.WriteAllTextAsync(PathOf("filter.json"), profile, ct);
    }

    /// <summary>One worker has the second copy, and an archive of it restores all platforms on the manager.</summary>
    private async Task KeepAsync(string digest, CancellationToken ct)
    {
        List<(long Size, string Path)> archives = [];
        foreach (string worker in _lab.Workers)
        {
            string path = PathOf($"{worker}.tar");
            await OkAsync(worker, ["image", "prune", "--force"], ct);
            await OkAsync(worker, ["image", "save", "-o", path, digest], ct);
            archives.Add((new FileInfo(path).Length, path));
        }

        output.WriteLine($"the workers have {string.Join(", ", archives)}");
        await OkAsync(Manager, ["stack", "rm", "mixed"], ct);
        await RemoveAsync(Image, ct);
        Assert.DoesNotContain(
            digest,
            await OkAsync(Manager, ["image", "ls", "--digests"], ct),
            StringComparison.Ordinal
        );
        await OkAsync(Manager, ["image", "load", "-i", archives.Max().Path], ct);
        await OkAsync(Manager, ["image", "tag", digest, Image], ct);
        await OkAsync(Manager, ["image", "prune", "--force"], ct);
        await AssertBuiltAsync(Image, ct);
    }

    private async Task PushAsync(CancellationToken ct)
    {
        await using PrivateRegistry registry = await PrivateRegistry.StartAsync(_lab, wantsTokens: false, ct);
        (await registry.LoginAsync(_lab, PrivateRegistry.Address, PrivateRegistry.Password, ct)).OrThrow();
        await OkAsync(Manager, ["image", "tag", Image, Pushed], ct);
        await OkAsync(Manager, ["image", "push", Pushed], ct);
        JsonArray entries = JsonNode.Parse(await registry.ReadManifestAsync("1", ct))!["manifests"]!.AsArray();
        Assert.Equal(
            ["386", "amd64", "arm64"],
            entries.Select(static entry => (string)entry!["platform"]!["architecture"]!),
            StringComparer.Ordinal
        );
        string manifest = await registry.ReadManifestAsync((string)entries[2]!["digest"]!, ct);
        Assert.Contains("tar+gzip", manifest, StringComparison.Ordinal);

        // Now only the registry has the image, and a build takes the other platforms from there.
        await RemoveAsync(Image, ct);
        await AssertBuiltAsync(Pushed, ct);
        await OkAsync(Manager, ["registry", "logout", PrivateRegistry.Address], ct);
    }

    /// <summary>Reads what the commands have written for amd64 and arm64, through a build that needs no emulator.</summary>
    private async Task AssertBuiltAsync(string image, CancellationToken ct)
    {
        string dockerfile = $"""
            FROM --platform=linux/arm64 {image} AS arm
            FROM {image}
            COPY --from=arm /machine /cross /arm/
            RUN ["/bin/busybox", "cat", "/machine", "/cross", "/arm/machine", "/arm/cross"]
            """;
        await File.WriteAllTextAsync(PathOf("Reader"), dockerfile, ct);
        string said = await OkAsync(Manager, ["image", "build", "--no-cache", "-f", PathOf("Reader"), _directory], ct);
        Assert.Contains(
            "x86_64\nx86_64 for linux/amd64\naarch64\nx86_64 for linux/arm64\n",
            said,
            StringComparison.Ordinal
        );
    }

    /// <summary>Removes an image from the manager with all that could keep its parts, such as the build cache.</summary>
    private async Task RemoveAsync(string image, CancellationToken ct)
    {
        await OkAsync(Manager, ["image", "rm", "--force", image], ct);
        await OkAsync(Manager, ["image", "prune", "--force"], ct);
    }

    private async Task RestartWorkerAsync(string machine, string architecture, CancellationToken ct)
    {
        await _lab.KillDaemonAsync(OtherWorker, ct);
        string[] start = [machine, Lab.Script, "--name", _lab.Name, "start", OtherWorker];
        (await Command.RunAsync("setarch", start, ct)).OrThrow();
        const string Format = "{{.Description.Platform.Architecture}} {{.Status.State}}";
        await Eventually.HoldsAsync(
            $"the worker is {architecture}",
            Eventually.Patience,
            async token =>
            {
                string said = await OkAsync(Manager, ["node", "inspect", "--format", Format, OtherWorker], token);
                return string.Equals(said, $"{architecture} ready", StringComparison.Ordinal) ? null : said;
            },
            ct
        );
    }

    private async Task<string[]> RunningTasksAsync(CancellationToken ct) =>
        [
            .. (await _lab.TasksAsync("mixed_app", ct))
                .Where(static task => task.IsRunning)
                .Select(static task => task.Id)
                .Order(StringComparer.Ordinal),
        ];

    private Task<string> DigestAsync(CancellationToken ct) =>
        OkAsync(Manager, ["image", "ls", "--format", "{{.Digest}}", "--filter", $"reference={Image}"], ct);

    private async Task<string> OkAsync(string host, string[] arguments, CancellationToken ct) =>
        (await _lab.ClusterAsync(host, arguments, ct)).OrThrow().Output;

    private string PathOf(string name) => Path.Combine(_directory, name);
}
