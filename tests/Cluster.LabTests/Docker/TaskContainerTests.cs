using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>The experiment of Swarm's tutorials, on a worker: remove the container of a task, and another comes.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class TaskContainerTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "pinger";

    /// <summary>Each line has to end well.</summary>
    private const string Script = """
        docker() { command "$0" "$@"; }
        until first=$(docker ps --filter name=pinger --format '{{.Names}}' | grep .); do :; done
        echo hello | docker exec -i $first sh -c 'cat >/note'
        [[ $(docker cp $first:/note - | tar -xO) == hello ]]
        until docker logs $first | grep 'listens on port 80'; do :; done
        docker rm -f $first
        until next=$(docker ps --filter name=pinger --format '{{.Names}}' | grep .); do :; done
        [[ $next == pinger.1.* && $next != "$first" ]]
        """;

    [Fact]
    public async Task A_removed_task_is_replaced() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.ClusterAsync(
            [
                "service", "create", "--detach", "--name", Service, "--constraint", "node.hostname==w1",
                "--restart-delay", "0s", "lab/web:1",
            ],
            ct)).OrThrow();
        string[] script = ["bash", "-exo", "pipefail", "-c", Script, DockerClientTests.Docker];
        (await lab.ExecuteAsync("w1", script, ct)).OrThrow();
        await Eventually.HoldsAsync("the new task is killed", Eventually.Patience, async token =>
            (await lab.ClusterAsync(["task", "kill", Service + ".1"], token)).Errors is { Length: > 0 } why ? why : null, ct);
        await Eventually.HoldsAsync("both tasks have failed", Eventually.Patience, async token =>
        {
            string tasks = (await lab.ClusterAsync(["service", "ps", Service], token)).OrThrow().Output;
            return tasks.Split("non-zero exit (137)").Length == 3 ? null : tasks;
        }, ct);
        (await lab.ClusterAsync(["service", "rm", Service], ct)).OrThrow();
    });
}
