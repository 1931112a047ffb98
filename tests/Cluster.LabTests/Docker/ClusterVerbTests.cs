using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>The real <c>docker</c>: what people ask of a cluster, noun by noun.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class ClusterVerbTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    /// <summary>Each line has to end well. All is called 'verbs', and goes at the end.</summary>
    private const string Script = """
        docker() { command "$0" "$@"; }
        clean() {
            set +e
            docker rm -f verbs
            docker service rm $(docker service ls -q --filter label=verbs)
            for noun in secret config network volume; do docker $noun rm verbs; done
            docker node update --label-rm verbs w2
        }
        trap clean EXIT
        begin=$(date +%s)

        docker swarm join-token worker | grep 'docker swarm join --token'
        docker swarm ca | grep CERTIFICATE
        docker swarm update --task-history-limit 5

        docker node update --label-add verbs=yes w2
        [[ $(docker node inspect -f '{{.Spec.Role}} {{.Spec.Labels.verbs}}' w2) == 'worker yes' ]]
        docker node promote m1 | grep 'already a manager'

        for noun in secret config; do
            echo hello | docker $noun create --label verbs=yes verbs -
            [[ $(docker $noun inspect -f '{{.Spec.Name}} {{.Spec.Labels.verbs}}' verbs) == 'verbs yes' ]]
        done
        docker config inspect --pretty verbs | grep hello
        docker network create -d overlay --attachable verbs
        [[ $(docker network inspect -f '{{.Driver}} {{.Scope}} {{.Attachable}}' verbs) == 'overlay swarm true' ]]

        stack=com.docker.stack.namespace=verbs
        id=$(docker service create -d --label verbs --label $stack --container-label $stack --constraint node.labels.verbs==yes \
            --name far --network verbs --secret verbs --config verbs lab/web:1)
        until docker service ps $id | grep lab/web:1; do :; done
        docker node ps w2
        docker stack ps verbs | grep lab/web:1
        docker stack services verbs
        docker service inspect --pretty $id | grep 'node.labels.verbs==yes'

        docker run -d --name verbs --network verbs lab/web:1
        docker network inspect -v verbs | grep '"Name": "verbs"'
        until docker exec verbs wget -q -O - http://far/cgi-bin/ready.cgi | grep ready; do :; done
        (docker network rm verbs || :) |& grep 'in use by container verbs on node m1'
        docker rm -f verbs

        docker events --since $begin --until "$(date +%s.%N)" --filter type=service --format '{{.Action}}' | grep create

        docker volume create --label verbs=yes verbs
        [[ $(docker volume inspect -f '{{.Driver}}' verbs) == local ]]
        all=$(docker volume prune --help | grep -o -e --all || :) # since 23, docker prunes named volumes only with it
        docker volume prune -f $all --filter label=verbs | grep verbs
        """;

    [Fact]
    public async Task Answers_each_verb() => await fixture.RunAsync(output, async (lab, ct) =>
        (await lab.ExecuteAsync(lab.Managers[0], ["bash", "-exo", "pipefail", "-c", Script, DockerClientTests.Docker], ct)).OrThrow());
}
