using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli;

public sealed class ContainerCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync() => _daemon = await FakeDaemon.StartAsync();

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Runs_lists_stops_starts_and_removes()
    {
        string id = (await _daemon.OkAsync("run", "-d", "--name", "web", "-p", "127.0.0.1:8080:80", "-l", "a=b", "lab/web:1")).Trim();
        Assert.Equal(
            $"{id} lab/web:1 running 127.0.0.1:8080->80/tcp a=b\n",
            await _daemon.OkAsync("ps", "--no-trunc", "--format", "{{.ID}} {{.Image}} {{.State}} {{.Ports}} {{.Labels}}"));
        Assert.Equal("web\n", await _daemon.OkAsync("stop", "-t", "1", "web"));
        Assert.Equal("", await _daemon.OkAsync("ps", "-q"));
        Assert.Equal("143\n", await _daemon.OkAsync("wait", "web"));
        Assert.StartsWith("Exited (143) ", await _daemon.OkAsync("ps", "-a", "--format", "{{.Status}}"), StringComparison.Ordinal);
        await _daemon.OkAsync("start", id[..24]);
        await _daemon.OkAsync("restart", "web");
        Assert.Equal("running\n", await _daemon.OkAsync("inspect", "-f", "{{.State.Status}}", "web"));
        Assert.Contains("cannot remove a running container", await _daemon.FailAsync("rm", "web"), StringComparison.Ordinal);
        await _daemon.OkAsync("kill", "web");
        Assert.Contains("is not running", await _daemon.FailAsync("kill", "web"), StringComparison.Ordinal);
        Assert.Equal("web\n", await _daemon.OkAsync("rm", "-f", "web"));
        Assert.Contains("No such container: web", await _daemon.FailAsync("rm", "web"), StringComparison.Ordinal);
        Assert.True(_daemon.Local.Machine.IsEmpty);
    }

    [Fact]
    public async Task Shows_what_a_container_prints_and_ends_as_it_does()
    {
        CliResult result = await _daemon.RunAsync("run", "--rm", "--entrypoint", "exit 4", "lab/web:1");
        Assert.Equal((4, ""), (result.ExitCode, result.Error));
        _daemon.Input = "hello";
        Assert.Equal("HELLO", await _daemon.OkAsync("run", "-i", "--rm", "--entrypoint", "shout", "lab/web:1"));
        await _daemon.OkAsync("run", "-d", "--name", "talks", "--entrypoint", "print hello", "lab/web:1");
        Assert.Equal("hello\n", await _daemon.OkAsync("logs", "talks"));
    }

    [Fact]
    public async Task Leaves_a_terminal_to_a_container_that_runs_on()
    {
        (_daemon.IsInputTerminal, _daemon.Input) = (true, "ls\u0010x\u0010\u0011");
        await _daemon.OkAsync("run", "-it", "--name", "box", "lab/web:1");
        await _daemon.OkAsync("attach", "box");
        Assert.Equal("running\n", await _daemon.OkAsync("inspect", "-f", "{{.State.Status}}", "box"));
    }

    [Fact]
    public async Task Gives_the_container_what_the_flags_say()
    {
        await _daemon.OkAsync(
            "run", "-d", "--name", "all", "-e", "A=1", "-v", "data:/data:ro", "-v", "/srv:/srv", "--mount", "type=tmpfs,dst=/t", "-m", "64m",
            "--cpus", "0.5", "--restart", "on-failure:3", "--network", "none", "--user", "7", "--stop-timeout", "3", "--pids-limit", "9",
            "--privileged", "--memory-reservation", "32m", "--health-cmd", "true", "-c", "512", "--cpuset-cpus", "0", "--expose", "53/udp",
            "lab/web:1", "one", "-two");
        string shown = await _daemon.OkAsync("inspect", "all");
        foreach (string part in (string[])
            [
                "\"A=1\"", "\"Name\": \"data\"", "\"Source\": \"/v/data\"", "\"Source\": \"/srv\"", "\"Type\": \"tmpfs\"",
                "\"Memory\": 67108864", "\"NanoCpus\": 500000000",
                "\"MaximumRetryCount\": 3", "\"NetworkMode\": \"none\"", "\"User\": \"7\"", "\"PidsLimit\": 9",
                "\"MemoryReservation\": 33554432", "\"FailingStreak\": 0", "\"Privileged\": true", "\"-two\"",
                "\"CpuShares\": 512", "\"CpusetCpus\": \"0\"", "\"53/udp\": {}",
            ])
            Assert.Contains(part, shown, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gives_the_container_memory_devices_and_labels()
    {
        string labels = Path.GetTempFileName(), id = labels + ".id";
        try
        {
            await File.WriteAllTextAsync(labels, "# who\nowner=ada\n");
            string printed = await _daemon.OkAsync(
                "run", "-d", "--name", "more", "--cidfile", id, "--pull", "always", "--label-file", labels, "-l", "a=b", "-m", "64m",
                "--memory-swap", "96m", "--shm-size", "1m", "--tmpfs", "/run:size=2m", "--gpus", "\"device=0,2\"", "--cpuset-mems", "0",
                "--cpu-quota", "50000", "--blkio-weight", "100", "--device-read-bps", "/dev/sda:1m", "lab/web:1");
            Assert.Equal(printed.Trim(), await File.ReadAllTextAsync(id));
            Assert.Contains("already exists: --cidfile", await _daemon.FailAsync("run", "--cidfile", id, "lab/web:1"), StringComparison.Ordinal);
            string shown = await _daemon.OkAsync("inspect", "more");
            foreach (string part in (string[])
                [
                    "\"owner\": \"ada\"", "\"a\": \"b\"", "\"MemorySwap\": 100663296", "\"ShmSize\": 1048576", "\"/run\": \"size=2097152",
                    "nvidia.com/gpu=0", "nvidia.com/gpu=2", "\"CpusetMems\": \"0\"", "\"CpuQuota\": 50000", "\"BlkioWeight\": 100",
                    "\"Rate\": 1048576",
                ])
                Assert.Contains(part, shown, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(labels);
            File.Delete(id);
        }
    }

    [Fact]
    public async Task Shows_the_last_ones_and_logs_up_to_a_time()
    {
        await _daemon.OkAsync("run", "-d", "--name", "first", "--entrypoint", "print hello", "lab/web:1");
        await _daemon.OkAsync("run", "-d", "--name", "second", "lab/web:1");
        Assert.Equal("", await _daemon.OkAsync("exec", "-dt", "second", "shout"));
        await _daemon.OkAsync("stop", "second");
        Assert.Equal("second\n", await _daemon.OkAsync("ps", "-l", "--format", "{{.Names}}"));
        Assert.Equal("second\nfirst\n", await _daemon.OkAsync("ps", "-n", "5", "--format", "{{.Names}}"));
        Assert.Equal("", await _daemon.OkAsync("logs", "-f", "--until", "1h", "first"));
        Assert.Equal("hello\n", await _daemon.OkAsync("logs", "-f", "--tail", "1", "--until", "0s", "first"));
    }

    [Fact]
    public async Task Finds_containers_by_a_pattern_of_their_names()
    {
        foreach (string name in (string[])["web", "web2", "old-web"]) await _daemon.OkAsync("run", "-d", "--name", name, "lab/web:1");
        Assert.Equal("web\n", await _daemon.OkAsync("ps", "-f", "name=^/web$", "--format", "{{.Names}}"));
        Assert.Equal("web2\nweb\n", await _daemon.OkAsync("ps", "-f", "name=^web", "--format", "{{.Names}}"));
        Assert.Equal("old-web\n", await _daemon.OkAsync("ps", "-f", "name=d-w", "--format", "{{.Names}}"));
    }

    [Fact]
    public async Task Runs_a_command_without_the_entrypoint_of_the_image()
    {
        await _daemon.OkAsync("run", "-d", "--name", "bare", "--entrypoint", "", "lab/web:1", "print", "hello");
        Assert.Equal(
            "[\"print\",\"hello\"] null\n", await _daemon.OkAsync("inspect", "-f", "{{json .Config.Entrypoint}} {{json .Config.Cmd}}", "bare"));
    }

    [Fact]
    public async Task Publishes_all_and_shares_what_another_container_has()
    {
        await _daemon.OkAsync("network", "create", "-d", "bridge", "shop");
        await _daemon.OkAsync("run", "-d", "--name", "db", "-P", "--network", "shop", "--ip", "172.20.5.9", "-v", "data:/data", "lab/web:1");
        await _daemon.OkAsync("run", "-d", "--name", "app", "--network", "container:db", "--volumes-from", "db:ro", "lab/web:1");
        Assert.Contains("->80/tcp", await _daemon.OkAsync("ps", "--format", "{{.Ports}}"), StringComparison.Ordinal);
        string shown = await _daemon.OkAsync("inspect", "db", "app");
        foreach (string part in (string[])["\"IPAddress\": \"172.20.5.9\"", "\"NetworkMode\": \"container:", "\"db:ro\""])
            Assert.Contains(part, shown, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("network container:none: No such container: none", "run", "--network", "container:none", "lab/web:1")]
    [InlineData("and the container type network mode", "run", "-P", "--network", "container:web", "lab/web:1")]
    [InlineData("volumes from 'db:rx': a container is needed, or CONTAINER:ro", "run", "--volumes-from", "db:rx", "lab/web:1")]
    [InlineData("--ip needs exactly one network created", "run", "--ip", "10.0.0.2", "lab/web:1")]
    [InlineData("cpuset cpus 'all': numbers and ranges are needed", "run", "--cpuset-cpus", "all", "lab/web:1")]
    [InlineData(
        "network back not found on this machine, which is not part of a cluster: 'cluster network create", "run", "--network", "back", "lab/web:1")]
    [InlineData("--entrypoint '' clears the image's entrypoint: give a command after the image", "run", "-d", "--entrypoint", "", "lab/web:1")]
    [InlineData("--filter name=a(b: invalid pattern", "ps", "--filter", "name=a(b")]
    [InlineData("--network-alias needs a network created", "run", "--network-alias", "db", "lab/web:1")]
    [InlineData("--network none and --network host cannot be combined", "run", "--network", "none", "--network", "host", "lab/web:1")]
    [InlineData("network 'back' cannot be combined with network host", "run", "--network", "back", "--network", "host", "lab/web:1")]
    [InlineData("standard input is not a terminal: leave out -t", "run", "-it", "lab/web:1")]
    [InlineData("web is not running: 'cluster start' starts it", "attach", "web")]
    [InlineData("unknown restart policy 'sometimes'", "run", "--restart", "sometimes", "lab/web:1")]
    [InlineData("--rm and --restart cannot be combined", "run", "--rm", "--restart", "always", "lab/web:1")]
    [InlineData("'nowhere' is not an address of this machine", "run", "-p", "nowhere:80:80", "lab/web:1")]
    [InlineData("Invalid container name (a b)", "run", "--name", "a b", "lab/web:1")]
    [InlineData("'/a:/b:/c:ro' is not a volume", "run", "-v", "/a:/b:/c:ro", "lab/web:1")]
    [InlineData("unknown restart policy 'always:3'", "run", "--restart", "always:3", "lab/web:1")]
    [InlineData("No such image: lab/other:1", "run", "--pull", "never", "lab/other:1")]
    [InlineData("--pull 'often': you can use missing, always and never", "run", "--pull", "often", "lab/web:1")]
    [InlineData("gpus 'some' is not valid: you can use all", "run", "--gpus", "some", "lab/web:1")]
    [InlineData("less than the memory alone", "run", "-m", "64m", "--memory-swap", "32m", "lab/web:1")]
    [InlineData("--device-read-bps '1m' is not DEVICE:RATE", "run", "--device-read-bps", "1m", "lab/web:1")]
    [InlineData("--platform is not implemented: a machine stores only the image variant", "run", "--platform", "linux/arm64", "lab/web:1")]
    [InlineData("No such container: web", "stop", "web")]
    [InlineData("Invalid signal: NOPE", "kill", "-s", "NOPE", "web")]
    public async Task Says_why_not(string reason, params string[] arguments)
    {
        if (arguments[0] is "kill" or "attach") await _daemon.OkAsync("run", "-d", "--name", "web", "lab/web:1");
        if (arguments[0] == "attach") await _daemon.OkAsync("stop", "web");
        Assert.Contains(reason, await _daemon.FailAsync(arguments), StringComparison.Ordinal);
    }
}
