using Cluster.Agent.Runtime;
using Cluster.LabTests.Labs;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.LabTests.Containers;

/// <summary>Secrets and configs as files of a container.</summary>
[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class ContainerSecretTests(EngineFixture fixture)
{
    private const int Readable = 0x124, OwnersOnly = 0x100, Executable = 0x16d;

    private static CancellationToken Ct => EngineFixture.Ct;

    [Fact]
    public async Task Gives_files_with_owner_and_mode_wherever_they_are_wanted_on_a_read_only_root()
    {
        const string script =
            "cat /run/secrets/plain /run/secrets/sub/own /etc/deep/new/key; /script; ls -ln /run/secrets/plain /run/secrets/sub/own; "
                + "echo x 2>/dev/null >/run/secrets/plain || echo refused; mount | grep -E ' /run/secrets | /script ' | grep -cE 'tmpfs|ramfs'";
        ContainerPlan plan =
            EngineFixture.Plan(new ContainerSpec { Image = "lab/busybox:1", Args = ["sh", "-c", script], ReadOnlyRoot = true, User = "web" }) with
            {
                Secrets =
                [
                    File(SecretKind.Secret, "plain", "one\n"),
                    File(SecretKind.Secret, "sub/own", "two\n") with { Uid = 1000, Gid = 2000, Mode = OwnersOnly },
                    File(SecretKind.Secret, "/etc/deep/new/key", "three\n"),
                    File(SecretKind.Config, "script", "#!/bin/sh\necho four\n") with { Mode = Executable },
                ],
            };
        (ContainerExit exit, string stdout, string stderr) = await fixture.RunAsync(plan);
        string[] lines = stdout.Split('\n');
        Assert.True(exit.ExitCode == 0 && lines.Length == 9, stdout + stderr);
        Assert.Equal(["one", "two", "three", "four"], lines[..4]);
        Assert.Matches("^-r--r--r-- +1 0 +0 ", lines[4]);
        Assert.Matches("^-r-------- +1 1000 +2000 ", lines[5]);
        Assert.Equal(["refused", "2"], lines[6..8]);
    }

    [Fact]
    public async Task Exchanges_files_under_a_container_that_runs_and_tells_it()
    {
        const string script = "trap 'cat /run/secrets/a /etc/b >>/got' HUP; touch /ready; while :; do sleep 0.1; done";
        ContainerSecret secret = File(SecretKind.Secret, "a", "old\n"), config = File(SecretKind.Config, "/etc/b", "a longer old one\n");
        ContainerPlan plan = EngineFixture.Plan("sh", "-c", script) with { Secrets = [secret, config] };
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            string process = $"/proc/{await fixture.Runtime.StartAsync(plan.TaskId, Ct)}", root = process + "/root";
            await Eventually.HoldsAsync("it listens", Eventually.Patience, _ => Task.FromResult(Path.Exists(root + "/ready") ? null : "no"), Ct);
            HotReload refresh = new("SIGHUP");
            using StreamReader reader = new(root + "/etc/b");
            ValueList<ContainerSecret> files =
            [
                secret with { Content = [.. "one\n"u8], Refresh = refresh }, config with { Content = [.. "two\n"u8], Refresh = refresh },
            ];
            await fixture.Runtime.ReloadSecretsAsync(plan.TaskId, files, Ct);
            Assert.Equal("a longer old one\n", await reader.ReadToEndAsync(Ct)); // who has the old one open reads that
            string mount = Assert.Single(
                await System.IO.File.ReadAllLinesAsync(process + "/mounts", Ct), line => line.Contains(" /etc/b ", StringComparison.Ordinal));
            Assert.Contains(" ro,", mount, StringComparison.Ordinal);
            await Eventually.HoldsAsync(
                "it has read both", Eventually.Patience,
                async ct => Path.Exists(root + "/got") && await System.IO.File.ReadAllTextAsync(root + "/got", ct) == "one\ntwo\n" ? null : "no", Ct);
            await fixture.Runtime.ReloadSecretsAsync(plan.TaskId, files, Ct);
            Assert.Equal("one\ntwo\n", await System.IO.File.ReadAllTextAsync(root + "/got", Ct));
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    [Fact]
    public async Task Leaves_nothing_of_a_secret_on_the_node()
    {
        const string secret = "0f5b7f8c-never-on-a-disk";
        ContainerPlan plan = EngineFixture.Plan(new ContainerSpec { Image = "lab/busybox:1", Args = ["sleep", "1000"] }) with
        {
            Secrets = [File(SecretKind.Secret, "a", secret), File(SecretKind.Secret, "/key", secret)],
        };
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            Assert.Single(await MountsAsync(plan));
            await fixture.RestartAgentAsync();
            await fixture.Runtime.StopAsync(plan.TaskId, new StopOptions(null, TimeSpan.Zero), Ct);
            Assert.Empty(await FilesWithAsync(fixture.Options.StateDirectory, secret));
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }

        Assert.Empty(await MountsAsync(plan));
        Assert.Empty(await FilesWithAsync(fixture.Options.RunDirectory, secret));
        Assert.Empty(await FilesWithAsync(fixture.Options.StateDirectory, secret));
    }

    [Fact]
    public void Lets_nobody_else_look_at_volumes_and_the_files_of_tasks()
    {
        const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        string state = fixture.Options.StateDirectory;
        Assert.All(
            [state, state + "/volumes", state + "/logs/tasks", state + "/tasks", fixture.Options.RunDirectory + "/secrets"],
            path => Assert.Equal(owner, System.IO.File.GetUnixFileMode(path)));
    }

    /// <summary>The run directory is small memory that the whole machine needs.</summary>
    [Fact]
    public async Task Gives_nothing_to_write_to_that_is_in_the_run_directory()
    {
        ContainerPlan plan = EngineFixture.Plan(
            "sh", "-c", "for f in hosts hostname resolv.conf; do echo $((6 * 7))-written >>/etc/$f || exit; done; sleep 1000");
        try
        {
            await fixture.Runtime.PrepareAsync(plan, Ct);
            await fixture.Runtime.StartAsync(plan.TaskId, Ct);
            await Eventually.HoldsAsync("the container has written to its files", Eventually.Patience, async ct =>
                (await FilesWithAsync(fixture.Options.StateDirectory + "/tasks", "42-written")).Count == 3 ? null : "not all files have it", Ct);
            Assert.Empty(await FilesWithAsync(fixture.Options.RunDirectory, "42-written"));
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    }

    private static ContainerSecret File(SecretKind kind, string target, string text) =>
        new(kind, target, 0, 0, Readable, [.. System.Text.Encoding.UTF8.GetBytes(text)]);

    private static async Task<string[]> MountsAsync(ContainerPlan plan) =>
        [.. (await System.IO.File.ReadAllLinesAsync("/proc/self/mounts", Ct))
            .Where(line => line.Contains($"/secrets/{plan.TaskId} ", StringComparison.Ordinal))];

    private static async Task<IReadOnlyList<string>> FilesWithAsync(string directory, string text) =>
        (await Command.RunAsync("grep", ["-rlF", "--devices=skip", text, directory], Ct)).Lines;
}
