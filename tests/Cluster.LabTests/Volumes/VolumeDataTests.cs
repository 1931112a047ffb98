using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Volumes;

/// <summary>A manager works on the files, snapshots and backups of a worker's volume. Needs restic.</summary>
[Collection(VolumeLabCollection.Name)]
public sealed class VolumeDataTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    /// <summary>The service writes each number to a and then to b, so in a snapshot b is at most one behind.</summary>
    private const string Script = """
        cd "$(mktemp -d)"
        mkdir site repository; echo hello >site/index.html
        cluster volume load --node w1 db < <(tar -c site)
        cluster service create -q --name app --mount source=db,target=/data --entrypoint sh lab/web:1 \
            -c 'trap exit TERM; while :; do i=$((i+1)); echo $i >>/data/a; echo $i >>/data/b; sleep 0.01; done'
        [[ $(cluster volume ls --format '{{.Name}} {{.Node}} {{.Services}}') == 'db w1 app' ]]
        cluster volume snapshot create db one
        cluster volume cp --snapshot one db:/ one
        behind=$(($(wc -l <one/a) - $(wc -l <one/b)))
        [[ $behind == [01] ]]

        echo secret | cluster secret create password -
        cluster volume backup create --to "$PWD/repository" --secret password --keep-last 1 --schedule '* * * * *' db
        cluster volume backup create db
        cluster volume move db m1
        cluster volume cp site db:/later
        until cluster service ps --format '{{.Node}} {{.CurrentState}}' backup-db | grep -i '^m1 complete'; do sleep 1; done
        cluster service rm --wait backup-db
        cluster volume backup create --to "$PWD/repository" --secret password --keep-last 1 db
        [[ $(cluster volume backup ls --from "$PWD/repository" --secret password -q db | wc -l) == 1 ]]
        cluster volume backup restore --from "$PWD/repository" --secret password db again
        [[ $(cluster volume save again | tar -xO ./later/index.html) == hello ]]

        cluster service rm --wait app
        cluster secret rm password
        cluster volume rm db again
        cluster volume rm --node w1 db
        [[ -z $(cluster volume ls -q --all-nodes; cluster volume snapshot ls -q) ]]
        rm -r "$PWD"
        """;

    [Fact]
    public Task Snapshots_are_consistent_and_backups_follow_the_volume() => fixture.RunAsync(
        output, async (lab, ct) =>
            (await lab.ExecuteAsync("m1", ["bash", "-exc", Script], ct)).OrThrow(), TimeSpan.FromMinutes(5));
}
