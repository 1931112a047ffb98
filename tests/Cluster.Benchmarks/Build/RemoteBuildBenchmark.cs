using System.Globalization;
using Cluster.Benchmarks.Labs;
using Cluster.Benchmarks.Networks;

namespace Cluster.Benchmarks.Build;

/// <summary>
/// Measures the time from a one-line change until the new version responds: through a context from a client without a
/// daemon, and with the same command on the manager. Needs root.
/// </summary>
internal sealed class RemoteBuildBenchmark(BenchmarkLab lab, string home)
{
    /// <summary>
    /// Prints when it began, when the version responded, and when the command ended. It takes the times itself,
    /// because entering a host is slow.
    /// </summary>
    private const string DeployScript = """
        version=$1 url=$2 log=$3
        shift 3
        start=$EPOCHREALTIME
        "$@" >"$log" 2>&1 &
        deploy=$!
        until [[ $(curl -s --max-time 1 "$url") == "$version" ]]; do
            kill -0 $deploy 2>/dev/null || wait $deploy || { cat "$log" >&2; exit 1; }
            ((SECONDS < 600)) || { echo "$url does not serve $version" >&2; exit 1; }
            sleep 0.05
        done
        live=$EPOCHREALTIME
        wait $deploy || { cat "$log" >&2; exit 1; }
        echo "$start $live $EPOCHREALTIME"
        """;

    private string LogFile => Path.Combine(home, "deploy.log");

    private string[] Client => ["env", "-u", "CLUSTER_SOCKET", $"XDG_CONFIG_HOME={home}", "cluster"];

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        // The lab's state is on a disk, as a project is.
        string home = Directory.CreateDirectory($"/var/tmp/cluster-benchmark-{Environment.ProcessId}").FullName;
        try
        {
            await using BenchmarkLab lab = await BenchmarkLab.StartAsync(managers: 1, ct);
            await new RemoteBuildBenchmark(lab, home).MeasureAsync(output, ct);
        }
        finally
        {
            Directory.Delete(home, recursive: true);
        }
    }

    private async Task MeasureAsync(TextWriter output, CancellationToken ct)
    {
        int files = LabBenchmark.Number("BUILD_FILES", 10_000);
        BenchmarkProject remote = new(Path.Combine(home, "remote"), port: 8081);
        BenchmarkProject local = new(Path.Combine(home, "local"), port: 8082);
        remote.Create(files);
        local.Create(files);
        await CreateContextAsync(ct);

        List<double> remoteEnds = [];
        List<double> localEnds = [];
        List<string> transfers = [];
        SideBySide live = await SideBySide.MeasureAsync(LabBenchmark.Number("LAB_ROUNDS", 9), RemoteAsync, LocalAsync);

        // The first deployment of each creates the stack, and is not compared.
        Swarm.Samples remoteEnd = new(remoteEnds.Skip(1));
        Swarm.Samples localEnd = new(localEnds.Skip(1));
        await output.WriteLineAsync(
            $"| {files} files | through a context / on the manager | ratio (half of the rounds) |"
        );
        await output.WriteLineAsync("|---|---|---|");
        await output.WriteLineAsync(live.Row("a one-line change until it is live", "ms", scale: 0.001));
        await output.WriteLineAsync(
            $"\nUntil the command ends: {remoteEnd.Describe("F2", "s")} / {localEnd.Describe("F2", "s")}"
        );
        await output.WriteLineAsync($"First deployment: {transfers[0]}\nLast deployment: {transfers[^1]}");

        async Task<double> RemoteAsync()
        {
            double seconds = await DeployAsync("lan", [.. Client, "--context", "benchmark"], remote, remoteEnds, ct);
            transfers.Add(
                File.ReadLines(LogFile).First(static line => line.StartsWith("Sent ", StringComparison.Ordinal))
            );
            return seconds;
        }

        Task<double> LocalAsync() => DeployAsync("m1", ["cluster"], local, localEnds, ct);
    }

    private async Task CreateContextAsync(CancellationToken ct)
    {
        string identity = Path.Combine(home, "identity.pem");
        await lab.RunAsync(
            ["exec", "m1", "cluster", "cert", "issue", "alice", "--role", "operator", "--output", identity],
            ct
        );
        await lab.RunAsync(["exec", "lan", .. Client, "context", "create", "benchmark", "--identity", identity], ct);
    }

    /// <summary>Returns the seconds until the change is live, and records those until the command has ended.</summary>
    private async Task<double> DeployAsync(
        string host,
        string[] cluster,
        BenchmarkProject project,
        List<double> ends,
        CancellationToken ct
    )
    {
        string[] deploy = [.. cluster, "stack", "deploy", "--build", "-c", project.StackFile, $"from-{host}"];
        string[] script =
        [
            "env",
            "LC_ALL=C",
            "bash",
            "-c",
            DeployScript,
            "deploy",
            project.Change(),
            project.VersionUrl,
            LogFile,
        ];
        string printed = await lab.RunAsync(["exec", host, .. script, .. deploy], ct);
        double[] times =
        [
            .. printed.Split(' ').Select(static time => double.Parse(time, CultureInfo.InvariantCulture)),
        ];
        ends.Add(times[2] - times[0]);
        return times[1] - times[0];
    }
}
