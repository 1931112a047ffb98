using Cluster.LabTests.Alerts;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Recovery;

/// <summary>Restore drills with restic and Postgres. A cluster backup takes all of a lab, so this one is not shared.</summary>
[Trait("Suite", "data")]
public sealed class RestoreDrillTests(ITestOutputHelper output)
{
    private const string Functions = """
        fails() { local reason=$1; shift; ! "$@" >said 2>&1 || exit 1; cat said; grep -qe "$reason" said; }
        sql() { cluster exec shop_db psql -U postgres -Atc "$1"; }
        objects() { for kind in stack network secret volume; do cluster $kind ls --format '{{.Name}}'; done; }
        files() { find repository -type f | sort; }

        # This needs the secret and the name of the service, and writes to the clone.
        check=(--service db -- sh -c 'PGPASSWORD=$(cat /run/secrets/password) psql -h db -U postgres -Atc "$0"'
            'with gone as (delete from orders returning 1) select count(*), 1/count(*) from gone')

        """;

    private const string Deploy = """
        cluster image ls --format '{{.Repository}}:{{.Tag}}' | grep -E 'redis|python|nginx' | xargs cluster image rm
        cat >shop.yml <<'END'
        services:
          db:
            image: postgres:15
            environment: {POSTGRES_PASSWORD_FILE: /run/secrets/password}
            secrets: [password]
            volumes: ["data:/var/lib/postgresql/data"]
            healthcheck: {test: [CMD, pg_isready, -h, 127.0.0.1], interval: 1s, start_interval: 1s, start_period: 5m}
            deploy: {placement: {constraints: [node.hostname == w1]}}
        secrets:
          password: {external: true}
        volumes:
          data:
        END
        echo secret | cluster secret create password -
        cluster stack deploy -c shop.yml shop
        sql 'create table orders (id int)'
        cluster service create -q --name report --network shop_default --init --entrypoint sleep \
            --health-cmd 'pg_isready -h shop_db' --health-interval 1s --health-retries 300 --stop-signal KILL postgres:15 1d
        cluster volume create files
        cluster service create -q --name archive --replicas 0 --mount source=files,target=/data lab/web:1
        mkdir repository
        cluster backup schedule --to "$PWD/repository" --schedule '0 0 29 2 *'
        cluster backup run
        objects >objects
        """;

    /// <summary>Production has rows, but the backup does not.</summary>
    private const string EmptyDatabase = """
        sql 'insert into orders select generate_series(1, 500)'
        for role in operator administrator; do cluster cert issue $role --role $role; done
        fails administrator cluster --identity operator.cluster.pem --host 10.99.0.11 backup verify
        fails 'drill weekly failed: shop: the command in shop_db exited with code 1' \
            cluster --identity administrator.cluster.pem --host 10.99.0.11 \
            backup verify shop --name weekly --keep-failed 1h "${check[@]}"
        grep 'division by zero' said
        grep 'not verified: report: connected to shop' said
        clone=$(sed -n 's/.*cluster stack ps //p' said)
        [[ $(cluster exec "${clone}_shop_db" psql -U postgres -Atc 'select count(*) from orders') == 0 ]]
        """;

    private const string GoodBackup = """
        head -c 8M /dev/urandom >"$(cluster volume inspect --format '{{.Mountpoint}}' files)/file"
        files >first
        cluster backup run
        files >second
        sql 'insert into orders values (501)'
        cluster backup verify --name weekly --schedule '* * * * * *' "${check[@]}"
        until cluster backup status >status && grep -q Running: status; do sleep 1; done
        cluster backup verify --name weekly --schedule '0 0 29 2 *' "${check[@]}"
        while cluster backup status >status && grep -q Running: status; do sleep 1; done
        cluster service logs --raw cluster-drill-weekly 2>&1 | tee said
        grep 'Result:.*passed' status
        grep 'Restored: *in [0-9]' status
        grep -x '500|0' said
        grep 'service report is healthy' said
        grep 'volume files (.*) is restored on m1' said
        [[ $(grep -o 'not verified: volume [a-z_]*' said | sort -u) == 'not verified: volume files' ]]
        """;

    /// <summary>The largest pack of the second backup has the random file.</summary>
    private const string DamagedBackup = """
        pack=$(comm -13 first second | xargs ls -Sr | tail -n 1)
        dd if=/dev/zero of="$pack" bs=1k seek=1024 count=1 conv=notrunc
        fails 'drill archive failed: .*volume files was not restored' cluster backup verify archive
        """;

    private const string NothingIsLeft = """
        objects | diff objects -
        files | diff second -
        [[ $(sql 'select count(*) from orders') == 501 ]]
        cluster backup verify --remove archive
        cluster backup unschedule
        [[ $(cluster service ls --format '{{.Name}}' | xargs) == 'archive report shop_db' ]]
        """;

    [Fact]
    public async Task Only_a_good_backup_passes_and_failures_alert()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(20), TimeProvider.System);
        Lab lab = DisposableLab.Create("drill", managers: 1, workers: 1);
        await lab.UseAsync(output, () => RunAsync(lab, limit.Token), limit.Token);
    }

    private async Task RunAsync(Lab lab, CancellationToken ct)
    {
        string directory = Directory.CreateDirectory(Path.Combine(lab.StateDirectory, "drills")).FullName;
        await using WebhookReceiver webhook = await WebhookReceiver.StartAsync(lab);
        (await lab.RunAsync(["images"], ct)).OrThrow();
        await TypeAsync($"cluster alert add hook --webhook {webhook.Url} --wait 1s\n{Deploy}");

        await TypeAsync(EmptyDatabase);
        WebhookMessage empty = await WaitForAsync("firing", "weekly");
        Assert.Equal("shop: the command in shop_db exited with code 1", empty.Reason);

        await TypeAsync(GoodBackup);
        await TypeAsync(DamagedBackup);
        WebhookMessage damaged = await WaitForAsync("firing", "archive");
        Assert.Contains("verification failed", damaged.Reason, StringComparison.Ordinal);

        await TypeAsync(NothingIsLeft);
        await WaitForAsync("resolved", "archive");
        Assert.DoesNotContain(webhook.Messages, static one =>
            one.Subject.StartsWith("drill-", StringComparison.Ordinal)
        );

        Task<string> TypeAsync(string script) => lab.TypeAsync(output, "m1", directory, Functions + script, ct);

        Task<WebhookMessage> WaitForAsync(string status, string drill) =>
            webhook.WaitForAsync(
                status,
                one => one.Kind == "drill-failed" && one.Subject == $"cluster-drill-{drill}",
                ct
            );
    }
}
