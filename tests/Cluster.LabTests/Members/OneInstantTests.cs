using Cluster.LabTests.Labs;
using Cluster.LabTests.Recovery;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Members;

/// <summary>
/// Two members on different nodes replicate a log line by line, so at any instant the second has at most one line less.
/// A cluster backup takes all of a lab, so this one is not shared.
/// </summary>
[Trait("Suite", "data")]
public sealed class OneInstantTests(ITestOutputHelper output)
{
    /// <summary>A member that starts with a log only tells its length.</summary>
    private const string Deploy = """
        cat >pair.yml <<'END'
        services:
          db:
            image: lab/web:1
            hostname: "db-{{.Task.Slot}}"
            init: true
            entrypoint: [sh, /member.sh]
            environment: {RELEASE: "${RELEASE:-1}"}
            configs: [member.sh, check.sh]
            volumes: [data:/data]
            x-cluster-readiness: {tcp: 7001, interval: 1s}
            deploy: {replicas: 2, placement: {max_replicas_per_node: 1}}
        volumes:
          data: {name: "{{.Service.Name}}-{{.Task.Slot}}"}
        configs:
          member.sh:
            content: |
              touch /data/log
              wc -l </data/log >/tmp/length
              if [ -s /data/log ]; then
                :
              elif [ $$(hostname) = db-1 ]; then
                until nc db-2 7000 -e sh -c 'while echo >>/data/log && echo && read line; do usleep 2000; done'; do sleep 1; done &
              else
                nc -l -p 7000 -e sh -c 'while read line; do echo >>/data/log; echo; done' &
              fi
              exec nc -ll -p 7001 -e cat /tmp/length
          check.sh:
            content: |
              first=$$(nc db-1 7001 -e sh -c 'cat >/tmp/answer' && cat /tmp/answer)
              second=$$(nc db-2 7001 -e sh -c 'cat >/tmp/answer' && cat /tmp/answer)
              echo "the logs have $$first and $$second lines"
              [ "$$second" -gt 0 ] && [ "$$first" -ge "$$second" ] && [ "$$first" -le $$((second + 1)) ]
        END
        cluster stack deploy -c pair.yml pair
        until cluster exec pair_db.2 test -s /data/log; do sleep 1; done

        # The node of the second member needs longer for its copy.
        cluster exec pair_db.2 sh -c 'cd /data; for name in $(seq 3000); do echo $name >$name; done'
        """;

    private const string Clone = """
        cluster stack clone pair copy
        cluster exec copy_db.1 sh /check.sh
        cluster stack rm copy
        """;

    private const string Backup = """
        mkdir repository
        cluster backup schedule --to "$PWD/repository" --schedule '0 0 29 2 *'
        cluster backup run
        cluster backup verify pair --service db -- sh /check.sh
        """;

    private const string Snapshot = """
        before=$(cluster exec pair_db.2 cat /data/log | wc -l)
        until (($(cluster exec pair_db.2 cat /data/log | wc -l) > before)); do sleep 1; done
        RELEASE=2 cluster stack deploy --snapshot -c pair.yml pair
        cluster exec pair_db.1 sh -c 'seq 10 >>/data/log'
        cluster stack rollback --with-data --force pair
        cluster exec pair_db.1 sh /check.sh
        """;

    [Fact]
    public async Task A_clone_a_backup_and_a_stack_snapshot_have_all_members_at_one_instant()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(20), TimeProvider.System);
        Lab lab = DisposableLab.Create("pair", managers: 1, workers: 1);
        await lab.UseAsync(output, () => RunAsync(lab, limit.Token), limit.Token);
    }

    private async Task RunAsync(Lab lab, CancellationToken ct)
    {
        string directory = Directory.CreateDirectory(Path.Combine(lab.StateDirectory, "pair")).FullName;
        foreach (string script in (string[])[Deploy, Clone, Backup, Snapshot])
        {
            await lab.TypeAsync(output, "m1", directory, script, ct);
        }
    }
}
