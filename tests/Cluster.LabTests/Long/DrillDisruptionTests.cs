using Cluster.LabTests.Labs;
using Cluster.LabTests.Recovery;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>Restore drills that something gets in the way of. Needs restic.</summary>
[Trait("Suite", "long")]
public sealed class DrillDisruptionTests(ITestOutputHelper output)
{
    private const string Functions = """
        fails() { local reason=$1; shift; ! "$@" >said 2>&1 || exit 1; cat said; grep -qe "$reason" said; }
        path() { cluster volume inspect --format '{{.Mountpoint}}' "$1"; }
        clones() { cluster stack ls --format '{{.Name}}'; }
        await() { until grep -q "$1" "$2"; do kill -0 $! || { cat "$2"; exit 1; }; sleep 1; done; }

        """;

    private const string Deploy = """
        cluster image ls --format '{{.Repository}}:{{.Tag}}' | grep nginx | xargs cluster image rm
        create() { cluster service create -q --stop-signal KILL --health-interval 1s "$@" lab/web:1; }
        mkdir first second host
        touch host/file
        create --name agent --mode global --mount source=notes,target=/data
        create --name db --mount 'source=rows{{.Task.Slot}},target=/data' --health-cmd true
        create --name mail --mount "type=bind,source=$PWD/host,target=/host" --health-cmd 'test -e /host/file'
        head -c 4M /dev/urandom >"$(path rows1)/file"
        cluster backup schedule --to "$PWD/first" --keep-last 1 --schedule '0 0 29 2 *'
        cluster backup run
        """;

    /// <summary>The command holds the drill until the backup that it reads has been deleted.</summary>
    private const string PruneAndSecondDrill = """
        cluster backup verify --skip-service mail --service agent -- \
            sh -c 'until [ -e /data/go ]; do sleep 1; done' >one 2>&1 &
        one=$!
        await 'running in agent' one
        cluster backup verify mail --start-timeout 8s >two 2>&1 &
        await 'Waiting for drill all' two
        touch "$(path notes)/go"
        cluster backup run | tee said
        [[ $(grep -c 'Saved volume' said) == 2 ]]
        touch "$(path "$(clones)_notes")/go"
        wait $one || { cat one; exit 1; }
        if wait $!; then exit 1; fi
        cat one two
        grep 'pruned meanwhile' one
        grep 'the backup has no data for its bind mount at /host' two
        grep 'not healthy within 8s: service mail' two
        """;

    private const string KillAndTimeout = """
        cluster backup verify db --service db -- sleep 1d >killed 2>&1 &
        await 'running in db' killed
        cluster task kill cluster-drill-db.1
        if wait $!; then exit 1; fi
        cluster backup status | tee said
        grep 'Reason:.*137' said
        cluster stack ls
        fails 'timed out after 30s' cluster backup verify db --timeout 30s --service db -- sleep 1d
        until [[ -z $(clones) ]]; do sleep 1; done
        [[ $(cluster volume ls -q | xargs) == 'notes rows1' ]]
        """;

    private const string NewRepository = """
        cluster backup verify db --schedule '0 0 29 2 *' --service db -- test -s /data/file
        echo other >password
        cluster backup schedule --to "$PWD/second" --password-file password
        rm -r first
        cluster backup run
        cluster service update --force cluster-drill-db
        fails 'drill db-manual failed: nothing was verified' \
            cluster backup verify mail --name db --skip-service mail --backup "$(cluster backup ls -q)"
        """;

    private const string FullDisk = """
        mount -t tmpfs -o size=130m,mode=700 tmpfs "$(dirname "$(path notes)")"
        fails 'drill db failed: db: node m1 cannot take the volumes.*too full' cluster backup verify --name db
        """;

    [Fact]
    public async Task Each_disruption_gives_the_right_result()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(20), TimeProvider.System);
        CancellationToken ct = limit.Token;
        Lab lab = DisposableLab.Create("drd", managers: 1, workers: 0);
        await lab.UseAsync(
            output,
            async () =>
            {
                string directory = Directory.CreateDirectory(Path.Combine(lab.StateDirectory, "drills")).FullName;
                foreach (
                    string script in (string[])[Deploy, PruneAndSecondDrill, KillAndTimeout, NewRepository, FullDisk]
                )
                {
                    await lab.TypeAsync(output, "m1", directory, Functions + script, ct);
                }
            },
            ct
        );
    }
}
