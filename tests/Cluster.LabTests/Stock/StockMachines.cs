using System.Collections.Concurrent;
using System.Text;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Tour;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stock;

/// <summary>
/// The emulated Debian 13 machines of one test (deploy/stock), and the workstation from which an operator manages
/// them. The workstation has this build's <c>cluster</c>, a home directory of its own, and ssh.
/// </summary>
internal sealed class StockMachines
{
    /// <summary>The xUnit collection: one test at a time, because its machines take all cores.</summary>
    public const string Collection = "stock machines";

    /// <summary>The option that gives commands the password of the machines' user.</summary>
    public const string SudoPassword = "--sudo-password-file sudo-password";

    /// <summary>With the default of 5 s, a busy emulated machine would count as down.</summary>
    public const string SlowHeartbeat = "--dispatcher-heartbeat 60s";

    /// <summary>The limit of one step under emulation.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan TestLimit = TimeSpan.FromHours(2);
    private static readonly string Script = Path.Combine(PageCommands.Project, "deploy", "stock");

    private readonly ITestOutputHelper _output;
    private readonly string _home = Directory.CreateTempSubdirectory("cluster-stock-").FullName;
    private readonly ConcurrentQueue<int> _booted = [];

    private StockMachines(ITestOutputHelper output) => _output = output;

    /// <summary>The directory with this build's packages for both architectures.</summary>
    public static string Packages => Required("CLUSTER_TEST_PACKAGES");

    /// <summary>The amd64 package of the last release.</summary>
    public static string ReleasedPackage => Required("CLUSTER_TEST_RELEASED_PACKAGE");

    /// <summary>The archive of the image lab/web:1.</summary>
    public static string WebImage => Required("CLUSTER_TEST_WEB_IMAGE");

    public static string AddressOf(int machine) => $"192.168.77.{machine}";

    /// <summary>Runs a test, prints the daemons' logs if it fails, and removes the machines.</summary>
    public static async Task RunAsync(ITestOutputHelper output, Func<StockMachines, CancellationToken, Task> test)
    {
        var machines = new StockMachines(output);
        using var limit = new CancellationTokenSource(TestLimit, TimeProvider.System);
        try
        {
            await File.WriteAllTextAsync(Path.Combine(machines._home, "sudo-password"), "stock\n", limit.Token);
            await test(machines, limit.Token);
        }
        catch
        {
            await machines.PrintLogsAsync();
            throw;
        }
        finally
        {
            (await RunScriptAsync(["down"], "", CancellationToken.None)).OrThrow();
            Directory.Delete(machines._home, recursive: true);
        }
    }

    public async Task BootAsync(int machine, string architecture, CancellationToken ct)
    {
        _booted.Enqueue(machine);
        (await RunScriptAsync(["up", $"{machine}", architecture], "", ct)).OrThrow();
    }

    /// <summary>Runs a bash script as root on a machine, and returns its output. It ends at the first failure.</summary>
    public async Task<string> AsRootAsync(int machine, string script, CancellationToken ct)
    {
        // bash reads the whole script first, so that a command in it cannot consume the rest.
        CommandResult result = await RunScriptAsync(["root", $"{machine}", "bash -ec \"$(cat)\""], script, ct);
        return Show($"vm{machine}# {script}", result).OrThrow().Output;
    }

    /// <summary>Runs a bash script on the workstation, and returns its output. It ends at the first failure.</summary>
    public async Task<string> OperateAsync(string script, CancellationToken ct) =>
        (await TryAsync(script, ct)).OrThrow().Output;

    /// <summary>Like <see cref="OperateAsync"/>, for a script that may fail.</summary>
    public async Task<CommandResult> TryAsync(string script, CancellationToken ct)
    {
        string prepared = $"""
            export HOME='{_home}' XDG_CONFIG_HOME='{_home}/.config' PATH='{Required("CLUSTER_PROGRAMS")}':$PATH
            cd
            {script}
            """;
        return Show($"$ {script}", await RunScriptAsync(["run", "bash", "-o", "pipefail", "-ec", prepared], "", ct));
    }

    /// <summary>Waits until a script on the workstation succeeds with this output.</summary>
    public Task WaitForAsync(string script, string expected, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"'{script}' prints '{expected}'",
            Patience,
            async token =>
            {
                CommandResult result = await TryAsync(script, token);
                bool holds = result.ExitCode == 0 && result.Output == expected;
                return holds ? null : $"{result.Output}\n{result.Errors}";
            },
            ct
        );

    private static string Required(string variable) =>
        Environment.GetEnvironmentVariable(variable)
        ?? throw new InvalidOperationException($"{variable} is not set: run 'sudo deploy/test stock'");

    private static Task<CommandResult> RunScriptAsync(string[] arguments, string input, CancellationToken ct) =>
        Command.RunAsync(
            "env",
            [$"STOCK_NAME={Lab.NamePrefix}{Environment.ProcessId}", Script, .. arguments],
            Encoding.UTF8.GetBytes(input),
            ct
        );

    private CommandResult Show(string command, CommandResult result)
    {
        _output.WriteLine($"{command}\n{result.Errors}\n{result.Output}");
        return result with { Command = command };
    }

    private async Task PrintLogsAsync()
    {
        using var limit = new CancellationTokenSource(Patience, TimeProvider.System);
        foreach (int machine in _booted)
        {
            string[] journal = ["root", $"{machine}", "journalctl --no-pager -n 300 -u clusterd"];
            Show($"--- the log of vm{machine}", await RunScriptAsync(journal, "", limit.Token));
        }
    }
}
