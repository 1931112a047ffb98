using System.Diagnostics;
using System.Globalization;
using System.Net;
using Cluster.Rpc;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Benchmarks.Labs;

/// <summary>A cluster of deploy/lab, and the archive of its image; gone when disposed.</summary>
internal sealed class BenchmarkLab : IAsyncDisposable
{
    private const string ClusterScript = "deploy/lab", SwarmScript = "tests/Cluster.Benchmarks/Swarm/swarm-lab";

    public static readonly string Name = Environment.GetEnvironmentVariable("LAB_NAME") ?? "benchmark";

    private readonly string _script;

    private BenchmarkLab(string script) => _script = script;

    public static string LanFile => $"/run/netns/{Name}-switch";

    /// <summary>The lab that another process of the benchmark has started, and will end.</summary>
    public static BenchmarkLab Running => new(ClusterScript);

    public static string Socket => SocketOf("m1");

    public string ImageArchive => Directory.GetFiles(Path.Combine(Out, "images"), "web.tar", SearchOption.AllDirectories).Single();

    private string Out => Environment.GetEnvironmentVariable("CLUSTER_OUT") ?? Path.Combine(Top, "out");

    private string Top { get; } = FindTop();

    public static string SocketOf(string host) => $"/run/cluster-lab/{Name}/{host}/clusterd.sock";

    public static string DockerSocketOf(string host) => $"/run/cluster-lab/{Name}/{host}/docker.sock";

    /// <summary>As deploy/lab gives them out.</summary>
    public static IPAddress AddressOf(string host) =>
        new([10, 99, 0, (byte)((host[0] == 'm' ? 10 : 20) + int.Parse(host.AsSpan(1), CultureInfo.InvariantCulture))]);

    /// <summary>The network namespace of a machine beside the hosts.</summary>
    public static SafeFileHandle OpenLan() => Cluster.Network.Interop.Open(LanFile);

    /// <summary>To the host's clusterd, as root on that host.</summary>
    public static RpcChannel ChannelTo(string host) => new(new RpcChannelOptions { Address = RpcAddress.Unix(SocketOf(host)) });

    /// <summary>The directory of the lab's clusterd and cluster: those that CLUSTER_PROGRAMS names, or what was built from the source.</summary>
    public static string Programs => File.ReadAllText($"/var/lib/cluster-lab/{Name}/programs").Trim();

    /// <summary>The host's clusterd: the one whose arguments name the host's directory of sockets.</summary>
    public static Process DaemonOf(string host)
    {
        string run = Path.GetDirectoryName(SocketOf(host))!;
        return Process.GetProcesses().First(process =>
            process.ProcessName == "clusterd"
                && File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{process.Id}/cmdline"))
                    .Contains($"--run-dir\0{run}\0", StringComparison.Ordinal));
    }

    public static Task<BenchmarkLab> StartAsync(int managers, CancellationToken ct) => StartAsync(managers, workers: 0, ct);

    public static Task<BenchmarkLab> StartAsync(int managers, int workers, CancellationToken ct) => StartAsync(managers, workers, [], ct);

    /// <param name="options">Further options of 'up'.</param>
    public static Task<BenchmarkLab> StartAsync(int managers, int workers, string[] options, CancellationToken ct) =>
        StartAsync(ClusterScript, managers, workers, ["--no-stack", "--native", .. options], ct);

    /// <summary>The same hosts with Docker Swarm in place of Cluster.</summary>
    public static Task<BenchmarkLab> StartSwarmAsync(int managers, int workers, CancellationToken ct) =>
        StartAsync(SwarmScript, managers, workers, [], ct);

    private static async Task<BenchmarkLab> StartAsync(string script, int managers, int workers, string[] options, CancellationToken ct)
    {
        var lab = new BenchmarkLab(script);
        try
        {
            await lab.RunAsync(["down"], ct); // a run that was killed has left its lab
            await lab.RunAsync(["up", "--managers", Text(managers), "--workers", Text(workers), .. options], ct);
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync() => await RunAsync(["down"], CancellationToken.None);

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>The clone that this program is of.</summary>
    public static string FindTop()
    {
        for (string? directory = AppContext.BaseDirectory; directory is not null; directory = Path.GetDirectoryName(directory))
            if (File.Exists(Path.Combine(directory, "deploy", "lab"))) return directory;
        throw new InvalidOperationException($"deploy/lab is in no directory above {AppContext.BaseDirectory}: run the benchmark from a clone");
    }

    /// <summary>Runs a script of this project on m1, with variables such as NAME=VALUE, and returns its output.</summary>
    public Task<string> RunScriptAsync(string script, string[] variables, CancellationToken ct) =>
        RunAsync(["exec", "m1", "env", .. variables, Path.Combine(Top, "tests", "Cluster.Benchmarks", script)], ct);

    /// <summary>Runs the lab's script with the lab's name, and returns its output.</summary>
    public Task<string> RunAsync(string[] arguments, CancellationToken ct) => RunProgramAsync(_script, ["--name", Name, .. arguments], ct);

    /// <summary>Runs a script of the clone on this machine, and returns its output.</summary>
    public static async Task<string> RunProgramAsync(string script, string[] arguments, CancellationToken ct)
    {
        var start = new ProcessStartInfo(Path.Combine(FindTop(), script), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process process = Process.Start(start) ?? throw new InvalidOperationException($"{script} did not start");
        Task<string> output = process.StandardOutput.ReadToEndAsync(ct);
        Task<string> errors = process.StandardError.ReadToEndAsync(ct);
        await process.WaitForExitAsync(ct);
        if (process.ExitCode != 0) throw new InvalidOperationException($"{script} {string.Join(' ', arguments)} failed:\n{await errors}");
        return await output;
    }
}
