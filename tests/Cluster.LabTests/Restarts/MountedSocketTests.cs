using Cluster.LabTests.Docker;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Restarts;

/// <summary>Containers that mount a socket of the daemon, as Traefik and Portainer do, reach the next daemon.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class MountedSocketTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Host = "w1";
    private const string Service = "mounts-socket";

    [Fact]
    public Task Mounted_sockets_work_again_after_the_daemon_is_killed_or_restarted() =>
        fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        ContainerRow task = await StartTaskAsync(lab, ct);
        await ReachesDaemonAsync(lab, task, ct);

        await lab.KillDaemonAsync(Host, ct);
        CommandResult refused = await ListContainersAsync(task, ct);
        Assert.Contains("Cannot connect to the Docker daemon", refused.Errors, StringComparison.Ordinal);
        await lab.StartAsync(Host, ct);
        await ReachesDaemonAsync(lab, task, ct);

        string programs = new FileInfo($"/proc/{lab.HostOf(Host).DaemonId}/exe").LinkTarget!;
        await lab.UpgradeAsync(Host, Path.GetDirectoryName(programs)!, ct);
        await ReachesDaemonAsync(lab, task, ct);

        // Each socket is mounted once, and keeps its options.
        string[] mounts = await File.ReadAllLinesAsync($"/proc/{task.ProcessId}/mounts", ct);
        string[] docker = Assert
            .Single(mounts, line => line.Contains("/docker.sock ", StringComparison.Ordinal))
            .Split(' ');
        Assert.StartsWith("ro,", docker[3], StringComparison.Ordinal);
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
    }

    private static async Task<ContainerRow> StartTaskAsync(Lab lab, CancellationToken ct)
    {
        CommandResult client = await Command.RunAsync("sh", ["-c", "command -v \"$0\"", DockerClientTests.Docker], ct);
        string[] mounts =
        [
            $"--mount=type=bind,src={lab.DockerSocketOf(Host)},dst=/var/run/docker.sock,ro",
            $"--mount=type=bind,src={NodeSocketOf(lab)},dst=/clusterd.sock",
            $"--mount=type=bind,src={client.OrThrow().Output.Trim()},dst=/docker,ro",
        ];
        string[] create = ["service", "create", "--name", Service, "--constraint", $"node.hostname=={Host}"];
        (await lab.ClusterAsync([.. create, .. mounts, "lab/web:1"], ct)).OrThrow();
        string id = Assert.Single(await lab.TasksAsync(Service, ct)).Id;
        return Assert.Single(await lab.ContainersAsync(Host, ct), container => container.Id == id);
    }

    private static Task ReachesDaemonAsync(Lab lab, ContainerRow task, CancellationToken ct) =>
        Eventually.HoldsAsync(
            "the task reaches the daemon through both sockets",
            Eventually.Patience,
            async token =>
            {
                CommandResult docker = await ListContainersAsync(task, token);
                if (!docker.Output.Contains($"{Service}.1.", StringComparison.Ordinal))
                {
                    return docker.Output + docker.Errors;
                }

                string mounted = $"/proc/{task.ProcessId}/root/clusterd.sock";
                CommandResult cluster = await lab.ClusterAsync(Host, ["--socket", mounted, "image", "ls"], token);
                return cluster.Output.Contains("lab/web", StringComparison.Ordinal) ? null : cluster.Errors;
            },
            ct
        );

    /// <summary>Runs Docker's client in the container's file system, which needs no daemon.</summary>
    private static Task<CommandResult> ListContainersAsync(ContainerRow task, CancellationToken ct) =>
        Command.RunAsync(
            "nsenter",
            ["--target", $"{task.ProcessId}", "--mount", "--pid", "/docker", "-H", "unix:///var/run/docker.sock", "ps"],
            ct
        );

    private static string NodeSocketOf(Lab lab) => Path.Combine(lab.HostOf(Host).RunDirectory, "clusterd.sock");
}
