using Cluster.LabTests.Labs;
using Cluster.LabTests.Volumes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.StackSnapshots;

/// <summary>A migration deletes rows from Postgres and changes a second volume, and the user undoes it.</summary>
[Collection(VolumeLabCollection.Name)]
[Trait("Suite", "data")]
public sealed class DataRollbackTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    private const string Manager = "m1";
    private const string Rollback = "stack rollback --with-data ledger";
    private const string Locked = "is stopped until the managers have finished";

    [Fact]
    public Task A_destructive_migration_is_undone_although_the_rollback_is_interrupted() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            (await lab.RunAsync(["images"], ct)).OrThrow();
            Ledger ledger = new(lab, output, ct);
            (await lab.ClusterWithInputAsync(Manager, "old", ["secret", "create", "ledger-key", "-"], ct)).OrThrow();
            Shows(
                "no snapshot is taken",
                await ledger.DeployAsync("v1", "create table entries as select generate_series(1, 3) n")
            );
            Shows("no revision has data", await ledger.FailAsync(Rollback));
            await ledger.RunAsync("volume snapshot create ledger_data mine");

            const string Destructive = "delete from entries where n > 1";
            Shows(
                "would take a snapshot of volume ledger_data",
                await ledger.DeployAsync("v2", Destructive, "--dry-run")
            );
            Assert.Equal("mine", await ledger.RunAsync("volume snapshot ls -q ledger_data"));
            Shows("took snapshot stack-ledger-r1-", await ledger.DeployAsync("v2", Destructive));
            Shows("nothing changes", await ledger.DeployAsync("v2", Destructive, "--detach"));
            Shows("stack-ledger-r1-", await ledger.RunAsync("stack history ledger"));
            Shows("are set aside", await ledger.RunAsync($"{Rollback} --dry-run"));
            Shows("nothing was rolled back", await ledger.FailAsync(Rollback));
            await ledger.HasAsync("v2", rows: "1", migrations: "v1 v2");

            string hold = await ledger.InterruptRollbackAsync();
            Shows("stays at revision 2", await ledger.RunAsync($"{Rollback} --abort --detach"));
            File.Delete(hold);
            await ledger.HasAsync("v2", rows: "1", migrations: "v1 v2");

            hold = await ledger.InterruptRollbackAsync();
            await lab.KillDaemonAsync(Manager, ct);
            await lab.StartAsync(Manager, ct);
            await ledger.PrintsAsync("status --format json", "its rollback with data to revision 1 has not ended");
            await ledger.PrintsAsync("explain ledger", Locked);
            Shows(Locked, await ledger.FailAsync("service scale ledger_web=2"));
            await ledger.PrintsAsync($"{Rollback} --dry-run", "would restore");

            // No command resumes the rollback.
            File.Delete(hold);
            await ledger.Stack.HasOutcomesAsync("succeeded succeeded succeeded");
            await ledger.HasAsync("v1", rows: "1 2 3", migrations: "v1");
            await ledger.ReplicaIsRestoredAsync();

            // The snapshots follow a volume to another node.
            string former = await ledger.FindPrimaryAsync();
            await ledger.RunAsync($"volume move ledger_files {lab.Hosts.Single(host => host != former)}");
            await ledger.Stack.BecomesAsync("the snapshots left behind", "", () =>
                ledger.RunAsync($"volume snapshot ls -q --node {former} ledger_files")
            );
            await ledger.RunAsync($"{Rollback} --force --detach");
            await ledger.HasAsync("v2", rows: "1", migrations: "v1 v2");
            (await lab.ClusterWithInputAsync(Manager, "new", ["secret", "update", "ledger-key", "-"], ct)).OrThrow();
            Shows(
                "not rolled back: secret ledger-key had revision 1",
                await ledger.SaysAsync($"{Rollback} --force --quiet --to 1")
            );
            await ledger.DeployAsync("v3", "insert into entries values (4)");
            await ledger.HasAsync("v3", rows: "1 2 3 4", migrations: "v1 v3");

            string[] snapshots = (await ledger.RunAsync("volume snapshot ls -q ledger_data")).Split('\n');
            string latest = Assert.Single(snapshots, static name =>
                name.StartsWith("stack-", StringComparison.Ordinal)
            );
            Assert.Contains("mine", snapshots);
            await ledger.RunAsync($"volume snapshot rm ledger_files {latest}");
            Shows("was removed", await ledger.FailAsync($"{Rollback} --force"));
            await ledger.HasAsync("v3", rows: "1 2 3 4", migrations: "v1 v3");

            await ledger.RunAsync("stack rm ledger");
            await ledger.RunAsync("secret rm ledger-key");
            await ledger.RunAsync("volume rm --node w1 ledger_data");
            await ledger.RunAsync($"volume rm --node {await ledger.FindPrimaryAsync()} ledger_files");
        });

    private static void Shows(string text, string printed) => Assert.Contains(text, printed, StringComparison.Ordinal);

    private sealed class Ledger(Lab lab, ITestOutputHelper output, CancellationToken ct)
    {
        public LabStack Stack { get; } = new(lab, "ledger", ct);

        public async Task<string> DeployAsync(string version, string sql, params string[] flags)
        {
            string file = $$"""
                services:
                  db:
                    image: postgres:15
                    environment: [POSTGRES_HOST_AUTH_METHOD=trust]
                    volumes: ["data:/var/lib/postgresql/data"]
                    healthcheck: {test: pg_isready -h 127.0.0.1, interval: 1s, start_interval: 200ms, start_period: 5m}
                    deploy: {placement: {constraints: [node.role==worker]} }
                  migrate:
                    image: postgres:15
                    entrypoint: [sh, -c, "psql -h db -U postgres -c '{{sql}}' && echo {{version}} >>/files/migrations"]
                    volumes: ["files:/files"]
                    depends_on: {db: {condition: service_healthy} }
                    deploy:
                      mode: replicated-job
                      restart_policy: {condition: on-failure, delay: 1s}
                  web:
                    image: lab/web:1
                    environment: [RELEASE={{version}}]
                    volumes: ["files:/files:ro"]
                    secrets: [ledger-key]
                    stop_grace_period: 1s
                    depends_on: {migrate: {condition: service_completed_successfully} }
                    deploy: {update_config: {monitor: 1s} }
                  slow:
                    image: lab/web:1
                    entrypoint: [sh, -c, "trap 'while [ -e /hold ]; do sleep 0.2; done; exit' TERM; sleep 100000 & touch /up; wait"]
                    x-cluster-readiness: {test: test -e /up, timeout: 1m}
                    stop_grace_period: 10m
                    deploy: {placement: {constraints: [node.role==worker]} }
                secrets: {ledger-key: {external: true} }
                volumes:
                  data:
                  files:
                    labels: {cluster.copies: "2", cluster.copies.every: 1h}
                """;
            string[] command = ["stack", "deploy", "--snapshot", .. flags, "-c", "-", "ledger"];
            return Log((await lab.ClusterWithInputAsync(Manager, file, command, ct)).OrThrow());
        }

        /// <summary>Begins a rollback that a stopping task holds up, and ends its client as a closed terminal does.</summary>
        /// <returns>The file whose removal lets that task stop.</returns>
        public async Task<string> InterruptRollbackAsync()
        {
            const string Script = $"""
                env --default-signal=HUP cluster {Rollback} --force &
                until cluster explain ledger | grep -q '{Locked}'; do kill -0 $!; sleep 0.2; done
                kill -HUP $!
                ! wait $!
                """;
            await Stack.ExecPrintsAsync("slow", "ls /up", "/up");
            string hold = $"{(await Stack.FindRootsAsync("slow", 1))[0]}/hold";
            string[] others = [.. await Stack.FindRootsAsync("db", 1), .. await Stack.FindRootsAsync("web", 1)];
            await File.WriteAllTextAsync(hold, "", ct);

            Log((await lab.ExecuteAsync(Manager, ["sh", "-ec", Script], ct)).OrThrow());
            await Eventually.HoldsAsync(
                "the other tasks have stopped",
                Eventually.Patience,
                _ => Task.FromResult(others.FirstOrDefault(Directory.Exists)),
                ct
            );
            return hold;
        }

        public Task<string> FindPrimaryAsync() => RunAsync("volume ls --filter name=ledger_files --format {{.Node}}");

        /// <summary>With an interval of an hour, only the rollback can have sent the replica.</summary>
        public async Task ReplicaIsRestoredAsync()
        {
            string primary = await FindPrimaryAsync();
            string replica = lab.Hosts.Single(host => host != primary);
            string newest = $"$(cluster volume snapshot ls -a -q --node {replica} ledger_files | tail -n 1)";
            string read = $"cluster volume save --node {replica} --snapshot {newest} ledger_files | tar -xO";
            await Stack.BecomesAsync("the replica", "v1", async () =>
                (await lab.ExecuteAsync(Manager, ["sh", "-c", read], ct)).Output
            );
        }

        public async Task HasAsync(string version, string rows, string migrations)
        {
            Assert.Equal(version, await ReadAsync("ledger_web", "sh", "-c", "echo $RELEASE"));
            Assert.Equal(migrations, await ReadAsync("ledger_web", "cat", "/files/migrations"));
            Assert.Equal(
                rows,
                await ReadAsync("ledger_db", "psql", "-U", "postgres", "-tAc", "select n from entries order by n")
            );
        }

        public async Task<string> RunAsync(string line)
        {
            CommandResult result = await CallAsync(line);
            Log(result);
            return result.OrThrow().Output;
        }

        /// <summary>Returns the errors, too.</summary>
        public async Task<string> SaysAsync(string line) => Log((await CallAsync(line)).OrThrow());

        public async Task<string> FailAsync(string line)
        {
            CommandResult result = await CallAsync(line);
            Assert.Equal(1, result.ExitCode);
            return Log(result);
        }

        public Task PrintsAsync(string line, string text) =>
            Eventually.HoldsAsync(
                $"{line} prints '{text}'",
                Eventually.Patience,
                async _ =>
                {
                    string printed = Log(await CallAsync(line));
                    return printed.Contains(text, StringComparison.Ordinal) ? null : printed;
                },
                ct
            );

        private async Task<string> ReadAsync(string service, params string[] command)
        {
            string words = "";
            await Eventually.HoldsAsync(
                $"{service} responds",
                Eventually.Patience,
                async token =>
                {
                    CommandResult result = await lab.ClusterAsync(["exec", service, .. command], token);
                    words = string.Join(' ', result.Lines);
                    return result.ExitCode == 0 ? null : result.Errors;
                },
                ct
            );
            return words;
        }

        private Task<CommandResult> CallAsync(string line) =>
            lab.ClusterWithInputAsync(Manager, "", line.Split(' '), ct);

        private string Log(CommandResult result)
        {
            string text = $"{result.Output}\n{result.Errors}";
            output.WriteLine(text);
            return text;
        }
    }
}
