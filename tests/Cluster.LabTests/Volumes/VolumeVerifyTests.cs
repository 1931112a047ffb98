using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Volumes;

/// <summary>The manager's disk damages the replica of a worker's volume.</summary>
[Collection(VolumeLabCollection.Name)]
[Trait("Suite", "data")]
public sealed class VolumeVerifyTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    private const string Script = """
        cd "$(mktemp -d)"
        cluster volume create probe
        contents=$(dirname "$(cluster volume inspect --format '{{.Mountpoint}}' probe)")/.pool/snapshots/checked/.contents
        cluster volume rm probe
        damage() { printf B | dd of="$(grep -rlx good-data "$contents")" conv=notrunc status=none; }
        verify() { cluster volume verify --format '{{.Node}} {{.Role}} {{.Status}}' "$@" checked; }

        mkdir files; echo good-data >files/note
        cluster volume load --node w1 checked < <(tar -C files -c .)
        cluster volume update --copies 2 --every 2s checked
        cluster service create -q --name reader --mount source=checked,target=/data --entrypoint sh lab/web:1 \
            -c 'trap exit TERM; while :; do sleep 0.2; done'
        until [[ $(verify --check-only) == $'w1 primary ok\nm1 replica ok' ]]; do sleep 1; done

        damage
        if found=$(verify --check-only); then exit 1; fi
        [[ $found == $'w1 primary ok\nm1 replica damaged' ]]
        [[ $(verify) == $'w1 primary ok\nm1 replica repaired' ]]
        verify --check-only

        damage
        cluster volume move checked m1
        until note=$(cluster task exec reader.1 cat /data/note); do sleep 1; done
        [[ $note == good-data ]]
        [[ $(cluster service ps --filter desired-state=running --format '{{.Node}}' reader) == m1 ]]

        cluster service rm --wait reader
        cluster volume rm checked
        until [[ -z $(cluster volume snapshot ls --all -q checked) ]]; do sleep 1; done
        rm -r "$PWD"
        """;

    [Fact]
    public Task Verify_and_a_move_repair_a_damaged_replica() =>
        fixture.RunAsync(
            output,
            async (lab, ct) => (await lab.ExecuteAsync("m1", ["bash", "-exc", Script], ct)).OrThrow(),
            TimeSpan.FromMinutes(5)
        );
}
