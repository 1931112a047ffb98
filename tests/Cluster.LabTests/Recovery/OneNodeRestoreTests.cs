using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Recovery;

/// <summary>The shortest way through a backup and a restore of everything. Needs restic.</summary>
[Trait("Suite", "data")]
[Trait("Suite", "smoke")]
public sealed class OneNodeRestoreTests(ITestOutputHelper output)
{
    private const string BackUp = """
        cluster image rm lab/nginx:1
        echo sesame | cluster secret create key -
        cluster stack deploy -c - shop <<'END'
        services:
          db: {image: "lab/web:1", ports: ["8080:80"], secrets: [key], volumes: ["rows:/data"]}
        secrets: {key: {external: true}}
        volumes: {rows: {}}
        END
        mkdir repository
        echo 'a long password' >password
        cluster backup schedule --to "$PWD/repository" --password-file password --schedule '0 0 29 2 *'
        cluster exec shop_db.1 sh -c 'echo first >/data/rows; chown 7:8 /data/rows; chmod 640 /data/rows'
        cluster backup run
        cluster exec shop_db.1 sh -c 'echo second >>/data/rows'
        cluster backup run
        cluster exec shop_db.1 sh -c 'echo unsaved >>/data/rows'
        """;

    private const string LoseEverything = """
        cluster node leave --force
        until cluster volume rm shop_rows; do sleep 1; done
        cluster image rm lab/web:1
        """;

    private const string Restore = """
        cluster backup restore --from "$PWD/repository" --password-file password --advertise-addr eth0 --nodes 1 >&2
        cluster exec shop_db.1 sh -c 'cat /data/rows /run/secrets/key; stat -c "%u:%g %a" /data/rows'
        """;

    [Fact]
    public async Task Brings_back_the_stack_its_image_its_secret_and_the_rows_of_the_newest_backup()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(10), TimeProvider.System);
        Lab lab = DisposableLab.Create("one", managers: 1, workers: 0);
        await lab.UseAsync(output, () => RunAsync(lab, limit.Token), limit.Token);
    }

    private async Task RunAsync(Lab lab, CancellationToken ct)
    {
        string directory = Directory.CreateDirectory(Path.Combine(lab.StateDirectory, "backups")).FullName;
        await lab.TypeAsync(output, "m1", directory, BackUp, ct);
        await lab.TypeAsync(output, "m1", directory, LoseEverything, ct);

        string found = await lab.TypeAsync(output, "m1", directory, Restore, ct);

        Assert.Equal("first\nsecond\nsesame\n7:8 640", found);
        await lab.AnswersAsync("m1", 8080, ct);
    }
}
