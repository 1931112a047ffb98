using System.Globalization;
using System.Text;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Recovery;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Machines;

/// <summary>
/// Workloads that try to exhaust a machine of 1 GB, beside a Postgres under writes. They must run only in a virtual
/// machine: on the hosts of other labs they would exhaust the machine that runs the tests.
/// </summary>
[Collection(MachineLabCollection.Name)]
[Trait("Suite", "machines")]
public sealed class NodeProtectionTests(ITestOutputHelper output)
{
    private const string Host = "m1";
    private const string Leak = """awk 'BEGIN { s = sprintf("%1000000s", ""); while (1) a[n++] = s n }'""";

    private readonly Lab _lab = DisposableLab.Create("oom", managers: 1, workers: 0);
    private string _untouched = "";
    private long _rows;
    private CancellationToken _ct;

    [Fact]
    public async Task The_node_and_its_database_survive_and_status_names_the_culprit()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(30), TimeProvider.System);
        _ct = limit.Token;
        await _lab.UseAsync(output, RunAsync, _ct, "--vm", "--memory", "1G");
    }

    private async Task RunAsync()
    {
        Assert.True(_lab.HasMachines);
        await StartDatabaseAsync();

        await SurvivesLeakAsync();
        await SurvivesAsync("forks", "f() { f | f & }; f; while :; do sleep 9999 & done", "pressure");

        // Space that is allocated and not written costs the machine that runs the tests nothing.
        string state = _lab.HostOf(Host).StateDirectory;
        await TypeAsync(
            $"fallocate -l $(($(df -B1 --output=avail {state} | tail -1) - 1100 * 1024 * 1024)) {state}/ballast"
        );
        await SurvivesAsync("filler", "cat /dev/zero >/junk", "evicted for filling the disk");
        await TypeAsync($"rm {state}/ballast");

        await SurvivesBuildAsync();
    }

    private async Task StartDatabaseAsync()
    {
        (await _lab.RunAsync(["images"], _ct)).OrThrow();
        const string Stack = """
            services:
              db:
                image: postgres:15
                environment: {POSTGRES_HOST_AUTH_METHOD: trust}
                volumes: [data:/var/lib/postgresql/data]
              writer:
                image: postgres:15
                entrypoint: [sh, -c]
                command:
                  - |
                    until psql -h db -U postgres -c 'create table if not exists rows (at timestamptz)'; do sleep 3; done
                    yes 'insert into rows values (now()); select pg_sleep(0.2);' | psql -h db -U postgres -v ON_ERROR_STOP=1 >/dev/null
            volumes: {data: {}}
            """;
        (await _lab.ClusterWithInputAsync(Host, Stack, ["stack", "deploy", "-c", "-", "app"], _ct)).OrThrow();
        await WritesGoOnAsync();
        _untouched = await DescribeSurvivorsAsync();
    }

    /// <summary>The cache is larger than the leak can get, so only its reservation tells the two apart.</summary>
    private async Task SurvivesLeakAsync()
    {
        const int CacheMegabytes = 380;
        string cache = $$"""
            BEGIN {
                s = sprintf("%1000000s", "")
                while (n < {{CacheMegabytes}}) a[n++] = s n
                print "full"
                fflush()
                system("sleep 9999")
            }
            """;
        await ClusterAsync(
            "service",
            "create",
            "--name",
            "cache",
            "--reserve-memory",
            "420m",
            "--init",
            "--entrypoint=awk",
            "lab/web:1",
            cache
        );
        await PrintsAsync(["service", "logs", "cache"], "full");

        await SurvivesAsync("leak", Leak, "under memory pressure");

        Assert.Single(await _lab.TasksAsync("cache", _ct));
        string used = await ClusterAsync("exec", "cache.1", "cat", "/sys/fs/cgroup/memory.current");
        Assert.InRange(long.Parse(used, CultureInfo.InvariantCulture), CacheMegabytes * 1_000_000L, long.MaxValue);
        await ClusterAsync("service", "rm", "--wait", "cache");
    }

    private async Task SurvivesAsync(string name, string script, string pressure)
    {
        await ClusterAsync(
            "service",
            "create",
            "--detach",
            "--name",
            name,
            "--restart-delay",
            "20s",
            "--entrypoint=sh",
            "lab/web:1",
            "-c",
            script
        );
        string status = await PrintsAsync(["status"], pressure, $"a task of service {name}");
        output.WriteLine($"--- {name}\n{status}\n{await ClusterAsync("service", "ps", "--no-trunc", name)}");
        await ClusterAsync("service", "rm", "--wait", name);
        await CheckSurvivorsAsync();
    }

    private async Task SurvivesBuildAsync()
    {
        string file = $"FROM lab/web:1\nRUN for i in 1 2 3 4; do yes >/dev/null & done; {Leak}\n";
        const string Script = "cd $(mktemp -d) && cat >Dockerfile && cluster image build -t greedy:1 .";
        CommandResult build = await _lab.ExecuteAsync(Host, ["sh", "-c", Script], Encoding.UTF8.GetBytes(file), _ct);
        output.WriteLine($"--- build\n{build.Output}\n{build.Errors}");
        Assert.NotEqual(0, build.ExitCode);

        Assert.Contains("ran out of memory", build.Errors, StringComparison.Ordinal);
        await PrintsAsync(["status"], "memory", "the build of greedy:1");
        await CheckSurvivorsAsync();
    }

    private async Task CheckSurvivorsAsync()
    {
        await WritesGoOnAsync();
        Assert.Equal(_untouched, await DescribeSurvivorsAsync());
    }

    /// <summary>The node's state has a time, and the writer ends when its connection does, as in a recovery of Postgres.</summary>
    private async Task<string> DescribeSurvivorsAsync() =>
        await ClusterAsync("node", "inspect", "--format", "{{.Status.State}} {{.Status.Since}}", Host)
        + await ClusterAsync("stack", "ps", "--quiet", "app")
        + await TypeAsync($"cat {_lab.HostOf(Host).RunDirectory}.pid");

    private async Task WritesGoOnAsync()
    {
        long? first = null;
        await Eventually.HoldsAsync("rows are added", Eventually.Patience, FindLackAsync, _ct);

        async Task<string?> FindLackAsync(CancellationToken ct)
        {
            string[] count = ["exec", "app_db.1", "psql", "-U", "postgres", "-Atc", "select count(*) from rows"];
            CommandResult result = await _lab.ClusterAsync(count, ct);
            if (!long.TryParse(result.Output, CultureInfo.InvariantCulture, out long rows))
            {
                return result.Errors;
            }

            Assert.True(rows >= _rows, $"{_rows} rows have become {rows}");
            _rows = rows;
            return rows > (first ??= rows) ? null : $"still {rows} rows";
        }
    }

    private async Task<string> PrintsAsync(string[] command, params string[] texts)
    {
        string printed = "";
        await Eventually.HoldsAsync(
            $"'{string.Join(' ', command)}' prints {string.Join(", ", texts)}",
            Eventually.Patience,
            FindLackAsync,
            _ct
        );
        return printed;

        async Task<string?> FindLackAsync(CancellationToken ct)
        {
            CommandResult result = await _lab.ClusterAsync(command, ct);
            printed = result.Output;
            bool hasAll = texts.All(text => printed.Contains(text, StringComparison.Ordinal));
            return hasAll ? null : $"exit code {result.ExitCode}\n{printed}\n{result.Errors}";
        }
    }

    private async Task<string> ClusterAsync(params string[] arguments) =>
        (await _lab.ClusterAsync(arguments, _ct)).OrThrow().Output;

    private Task<string> TypeAsync(string script) => _lab.TypeAsync(output, Host, "/", script, _ct);
}
