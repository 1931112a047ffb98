using Cluster.LabTests.Labs;
using Cluster.LabTests.Volumes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Clones;

/// <summary>A shop with Postgres on the worker is cloned, migrated, written to and removed.</summary>
[Collection(VolumeLabCollection.Name)]
[Trait("Suite", "data")]
public sealed class CloneTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    private const string FirstMigration = "create table orders as select 1 as n";
    private const string SecondMigration = "update orders set n = n * 10";
    private const string Orders = "select string_agg(n::text, ',' order by n) from orders";

    private Lab _lab = null!;
    private CancellationToken _ct;

    [Fact]
    public Task A_clone_has_the_data_and_never_changes_the_original() => fixture.RunAsync(output, async (lab, ct) =>
        {
            _lab = lab;
            _ct = ct;

            (await lab.RunAsync(["images"], ct)).OrThrow();
            await WithFileAsync(FirstMigration, "stack deploy -c - prod");
            await QueryAsync("prod", "db", "insert into orders values (2)");

            await PlansAsync();
            await MigratesTheCopyAsync();
            await ServesButCannotCallOutAsync();
            await RemovalNamesAnOutsideUserAsync();
            Assert.Equal(["prod_data", "shared-uploads"], await VolumesAsync());
            await ExpiresWhileADaemonIsDownAsync();

            Assert.Equal("1,2", await QueryAsync("prod", "db", Orders));
            Assert.Equal("", await RunAsync("exec prod_web.1 ls /uploads"));
            Assert.DoesNotContain("prod_data", await RunAsync("volume snapshot ls"), StringComparison.Ordinal);
            await RunAsync("stack rm prod");
            await RunAsync("volume rm --node w1 prod_data");
            await RunAsync("volume rm shared-uploads");
        });

    private static string FileWith(string migration) =>
        $$"""
            services:
              db:
                image: postgres:15
                environment: { POSTGRES_HOST_AUTH_METHOD: trust }
                volumes: ["data:/var/lib/postgresql/data"]
                healthcheck: { test: pg_isready -h 127.0.0.1, interval: 2s, start_period: 5m }
                deploy: { placement: { constraints: [node.role==worker] } }
              migrate:
                image: postgres:15
                command: [psql, -h, prod_db, -U, postgres, -c, "{{migration}}"]
                depends_on: { db: { condition: service_healthy } }
                deploy: { mode: replicated-job }
              web:
                image: lab/web:1
                ports: ["8093:80"]
                volumes: ["uploads:/uploads"]
                depends_on: { migrate: { condition: service_completed_successfully } }
                x-cluster-routes: ["shop.test,tls=off", "shop.test/admin,tls=off,allow=192.0.2.1"]
                deploy: { placement: { constraints: [node.role==manager] } }
            volumes:
              data:
              uploads: { name: shared-uploads }
            """;

    private async Task PlansAsync()
    {
        CommandResult plan = await WithFileAsync(SecondMigration, "stack clone prod try --dry-run -c -");
        Assert.Contains("would create volume try_data from prod_data on w1", plan.Lines);
        Assert.Contains("note: try_web: no published ports", plan.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("CLONE OF", await RunAsync("stack ls"), StringComparison.Ordinal);
    }

    private async Task MigratesTheCopyAsync()
    {
        CommandResult cloned = await WithFileAsync(SecondMigration, "stack clone prod try --route try.test -c -");
        output.WriteLine(cloned.Errors + cloned.Output);
        await QueryAsync("try", "prod_db", "insert into orders values (30)");
        await RunAsync("service run --entrypoint touch try_web /uploads/from-clone");

        Assert.Equal("10,20,30", await QueryAsync("try", "db", Orders));
        Assert.Equal("1,2", await QueryAsync("prod", "db", Orders));
        Assert.Equal("from-clone", await RunAsync("exec try_web.1 ls /uploads"));
        Assert.Matches(@"try +3 +prod +never", await RunAsync("stack ls"));
        Assert.Contains(
            "stack try is up to date",
            (await WithFileAsync(SecondMigration, "stack deploy -c - try")).Lines
        );
    }

    private async Task ServesButCannotCallOutAsync()
    {
        foreach (string host in _lab.Hosts)
        {
            await RespondsAsync(host, "/cgi-bin/ready.cgi", "ready\n 200");
            await RespondsAsync(host, "/admin", " 403");
            await IsOnlyForProductionAsync($"{Lab.AddressOf(host)}:8093");
            await IsOnlyForProductionAsync($"{Lab.AddressOf(host)}:80");
        }
    }

    private async Task IsOnlyForProductionAsync(string address)
    {
        string fetch = $"wget -q -O - --header Host:shop.test http://{address}/cgi-bin/ready.cgi";
        Assert.Equal("ready", await RunAsync($"exec prod_web.1 {fetch}"));
        CommandResult blocked = await _lab.ClusterAsync($"exec try_web.1 {fetch}".Split(' '), _ct);
        Assert.Contains("No route to host", blocked.Errors, StringComparison.Ordinal);
    }

    private async Task RemovalNamesAnOutsideUserAsync()
    {
        await RunAsync(
            "service create --name outsider --no-resolve-image --mount src=try__shared-uploads,dst=/u lab/web:1"
        );
        CommandResult removed = (await _lab.ClusterAsync(["stack", "rm", "try"], _ct)).OrThrow();
        Assert.Contains("when service outsider no longer uses", removed.Errors, StringComparison.Ordinal);
        await RunAsync("service rm --wait outsider");
        await ListsAsync(static stacks => !stacks.Contains("try", StringComparison.Ordinal));
    }

    /// <summary>The leader is restarted during the removal too.</summary>
    private async Task ExpiresWhileADaemonIsDownAsync()
    {
        await RunAsync("stack clone prod try --ttl 1h --detach");
        await _lab.KillDaemonAsync("w1", _ct);
        await ShortenTtlAsync();
        await ListsAsync(static stacks => stacks.Contains("removing", StringComparison.Ordinal));
        await _lab.KillDaemonAsync("m1", _ct);
        await _lab.StartAsync("m1", _ct);
        await _lab.StartAsync("w1", _ct);

        await ListsAsync(static stacks => !stacks.Contains("try", StringComparison.Ordinal));
        Assert.Equal(["prod_data", "shared-uploads"], await VolumesAsync());
    }

    /// <summary>A short TTL from the start could pass during the copy.</summary>
    private async Task ShortenTtlAsync()
    {
        using ManagerConnection manager = _lab.Connect("m1");
        Api.V1.Stack clone = (await manager.Control.GetStackAsync(new() { Stack = "try" }, cancellationToken: _ct))
            .Stack
            .Stack;
        Assert.Equal(TimeSpan.TicksPerHour, clone.CloneInfo.ExpiresAtTicks - clone.Meta.CreatedAtTicks);
        await manager.Clones.SetCloneTtlAsync(
            new()
            {
                RequestId = clone.Id,
                StackId = clone.Id,
                TtlTicks = TimeSpan.TicksPerSecond,
            },
            cancellationToken: _ct
        );
    }

    private Task ListsAsync(Func<string, bool> isExpected) =>
        Eventually.HoldsAsync(
            "stack ls shows the removal",
            Eventually.Patience,
            async token =>
            {
                CommandResult listed = await _lab.ClusterAsync(["stack", "ls"], token);
                return listed.ExitCode == 0 && isExpected(listed.Output) ? null : listed.Output + listed.Errors;
            },
            _ct
        );

    private Task RespondsAsync(string host, string path, string ending) =>
        Eventually.HoldsAsync(
            $"{host} serves try.test{path}",
            Eventually.Patience,
            async token =>
            {
                string[] curl =
                [
                    "curl",
                    "-sS",
                    "-w",
                    " %{http_code}",
                    "-H",
                    "Host: try.test",
                    $"http://{Lab.AddressOf(host)}{path}",
                ];
                CommandResult page = await _lab.ExecuteAsync("lan", curl, token);
                return page.Output.EndsWith(ending, StringComparison.Ordinal) ? null : page.Output + page.Errors;
            },
            _ct
        );

    /// <summary>Returns the volumes of the shop and of its clone. The lab may have others.</summary>
    private async Task<string[]> VolumesAsync() =>
        [
            .. (await RunAsync("volume ls --all-nodes --format {{.Name}}"))
                .Split('\n')
                .Where(static name => name.Split('_')[0] is "prod" or "try" or "shared-uploads")
                .Order(StringComparer.Ordinal),
        ];

    private async Task<string> QueryAsync(string stack, string host, string sql) =>
        (await _lab.ClusterAsync(["exec", $"{stack}_db.1", "psql", "-h", host, "-U", "postgres", "-tAqc", sql], _ct))
            .OrThrow()
            .Output.Trim();

    private async Task<CommandResult> WithFileAsync(string migration, string command) =>
        (
            await _lab.ClusterWithInputAsync(
                "m1",
                FileWith(migration),
                [.. command.Split(' '), "--resolve-image", "never"],
                _ct
            )
        ).OrThrow();

    private async Task<string> RunAsync(string command) =>
        (await _lab.ClusterAsync(command.Split(' '), _ct)).OrThrow().Output.Trim();
}
