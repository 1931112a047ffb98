using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>What Shepherd, Dokploy, Portainer and Terraform ask of a cluster, through the real <c>docker</c>.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class SwarmToolTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    /// <summary>Each line has to end well.</summary>
    private const string OnManager = """
        docker() { command "$0" "$@"; }
        [[ $(docker version -f '{{.Server.Version}}') > 17.05 ]]
        docker network create -d overlay --attachable tools
        docker service create -d --name tools-far --network tools --constraint node.hostname==w1 lab/web:1
        docker service create -d --name tools --restart-delay 0s --constraint node.role==manager lab/web:1

        running() { docker service ps -q --no-trunc --filter desired-state=running tools; }
        until [[ $(docker inspect -f '{{.Status.State}}' "$(running)") == running ]]; do :; done
        first=$(running)
        docker service update -d --image lab/web:1 tools
        [[ $(docker service inspect -f '{{.PreviousSpec.TaskTemplate.ContainerSpec.Image}}' tools) == lab/web:1* ]]
        docker service update -d --update-delay 1s tools
        [[ $(docker service inspect -f '{{.Spec.UpdateConfig.Parallelism}}' tools) == 1 ]]
        [[ $(running) == "$first" ]]

        docker restart -t 1 "$first"
        [[ $(running) != "$first" ]]
        docker exec "$(running)" true

        docker create --name tools lab/web:1
        docker network disconnect bridge tools
        docker start tools
        [[ $(docker exec tools cat /proc/net/route | wc -l) == 1 ]]
        docker stop -t 1 tools
        docker network connect tools tools
        docker start tools
        until docker exec tools wget -q -O - http://tools-far/cgi-bin/ready.cgi | grep ready; do :; done
        """;

    private const string OnWorker = """
        docker() { command "$0" "$@"; }
        id=$(docker inspect -f '{{.NetworkSettings.Networks.tools.NetworkID}}' "$(docker ps -q --filter name=tools-far)")
        [[ $(docker network inspect -f '{{.Name}} {{.Scope}} {{.Ingress}}' "$id") == 'tools swarm false' ]]
        docker network ls --filter driver=overlay | grep tools
        """;

    private const string Cleaning = """
        docker() { command "$0" "$@"; }
        docker rm -f tools
        docker service rm tools tools-far
        docker network rm tools
        """;

    [Fact]
    public async Task Answers_as_they_expect() => await fixture.RunAsync(output, async (lab, ct) =>
        {
            try
            {
                (await lab.ExecuteAsync(lab.Managers[0], Bash("-exo", OnManager), ct)).OrThrow();
                (await lab.ExecuteAsync("w1", Bash("-exo", OnWorker), ct)).OrThrow();
            }
            finally
            {
                await lab.ExecuteAsync(lab.Managers[0], Bash("-xo", Cleaning), ct);
            }
        });

    private static string[] Bash(string options, string script) =>
        ["bash", options, "pipefail", "-c", script, DockerClientTests.Docker];
}
