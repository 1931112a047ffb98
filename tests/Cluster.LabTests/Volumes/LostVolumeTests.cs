using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Volumes;

/// <summary>Neither prune nor a lost directory makes a service start on an empty volume.</summary>
[Collection(VolumeLabCollection.Name)]
[Trait("Suite", "data")]
public sealed class LostVolumeTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    private const string Prepare = """
        cluster service create -q --name ledger --constraint node.hostname==w1 \
            --mount 'source=ledger-{{.Task.Slot}},target=/data' --entrypoint sh lab/web:1 \
            -c 'trap exit TERM; echo started >>/data/rows; while :; do sleep 0.1; done'
        until [[ $(cluster volume save ledger-1 | tar -xO ./rows) == started ]]; do sleep 0.2; done
        cluster service scale ledger=0
        until [[ $(cluster volume ls --node w1 --format '{{.Name}} {{.Containers}}') == 'ledger-1 0' ]]; do
            sleep 0.2
        done
        said=$(cluster volume prune --all --all-nodes --force 2>&1)
        [[ $said == 'Kept ledger-1 on w1: it is a volume of service ledger' ]]
        """;

    private const string PruneOnWorker = """
        cluster volume create unused
        said=$(cluster volume prune --all --force 2>&1)
        [[ $said == *$'Deleted Volumes:\nunused'* && $said == *'Kept ledger-1: it is a volume of service ledger'* ]]
        [[ $(cluster volume ls -q) == ledger-1 ]]
        """;

    /// <summary>The argument is the worker's directory of volumes.</summary>
    private const string Lose = """
        waits_because() {
            until cluster service ps --no-trunc --filter desired-state=running ledger | grep "$1"; do sleep 0.2; done
        }
        cd "$1"
        mv ledger-1 .away
        cluster service scale --detach ledger=1
        waits_because 'is missing'
        [[ ! -e ledger-1 ]]

        mkdir ledger-1
        waits_because 'a different volume'
        rmdir ledger-1

        mv .away ledger-1
        until [[ $(cat ledger-1/rows) == $'started\nstarted' ]]; do sleep 0.2; done
        [[ $(ls -A ledger-1) == rows ]]

        # A removal is a user's decision, so the service then starts empty.
        cluster service scale ledger=0
        until cluster volume rm --node w1 ledger-1; do sleep 0.2; done
        cluster service scale ledger=1
        until [[ $(cat ledger-1/rows) == started ]]; do sleep 0.2; done

        cluster service rm --wait ledger
        until cluster volume rm --node w1 ledger-1; do sleep 0.2; done
        """;

    [Fact]
    public Task A_service_waits_for_its_data_and_prune_keeps_it() => fixture.RunAsync(output, async (lab, ct) =>
        {
            string volumes = Path.Combine(lab.HostOf("w1").StateDirectory, "volumes");
            (await lab.ExecuteAsync("m1", ["bash", "-exc", Prepare], ct)).OrThrow();
            (await lab.ExecuteAsync("w1", ["bash", "-exc", PruneOnWorker], ct)).OrThrow();
            (await lab.ExecuteAsync("m1", ["bash", "-exc", Lose, "lose", volumes], ct)).OrThrow();
        });
}
