using System.Globalization;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Labs;

/// <summary>
/// One lab for all tests of a collection. Its name is this process's with a letter, since collections run side by side.
/// A test that fails takes the lab down after its logs are printed, so that the next test gets a fresh one.
/// </summary>
/// <param name="managers">How many managers it has.</param>
/// <param name="workers">How many workers it has.</param>
/// <param name="options">What else <c>deploy/lab up</c> is told.</param>
public abstract class LabFixture(int managers, int workers, params string[] options) : IAsyncLifetime
{
    private const string StateDirectory = "/var/lib/cluster-lab";
    private static readonly TimeSpan UpLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan TestLimit = TimeSpan.FromMinutes(12);

    private static int _labs;

    private readonly Lab _lab = new(NewName(), managers, workers);
    private bool _isUp;

    /// <summary>A directory with the programs that the hosts begin with; null: today's.</summary>
    protected virtual string? Programs => null;

    public async Task InitializeAsync()
    {
        using var limit = new CancellationTokenSource(UpLimit, TimeProvider.System);
        await RemoveOrphansAsync(limit.Token);
    }

    /// <summary>In virtual machines only the script can look for leftovers. It is slow there, so it looks once, at the end.</summary>
    public async Task DisposeAsync()
    {
        using var limit = new CancellationTokenSource(UpLimit, TimeProvider.System);
        try
        {
            if (_isUp && _lab.HasMachines)
            {
                await _lab.CheckWithScriptAsync(limit.Token);
            }
        }
        finally
        {
            await RemoveAsync();
        }
    }

    /// <summary>Runs a test on a lab that is up; afterwards every host must hold nothing that nobody owns.</summary>
    /// <param name="output">Where logs go when the test fails.</param>
    /// <param name="test">The test.</param>
    /// <param name="more">For tests that repeat: how much longer than others it may take.</param>
    internal async Task RunAsync(ITestOutputHelper output, Func<Lab, CancellationToken, Task> test, TimeSpan more = default)
    {
        using var limit = new CancellationTokenSource(TestLimit + more, TimeProvider.System);
        try
        {
            if (!_isUp)
            {
                _isUp = true;
                await _lab.UpAsync(["--no-stack", .. options], limit.Token, Programs);
            }

            await test(_lab, limit.Token);
            await _lab.CheckAsync(limit.Token);
        }
        catch (Exception failure)
        {
            output.WriteLine($"--- the failure, in case the removal of the lab fails too\n{failure}");
            await PrintLogsAsync(output);
            await RemoveAsync();
            throw;
        }
    }

    private async Task PrintLogsAsync(ITestOutputHelper output)
    {
        using var limit = new CancellationTokenSource(UpLimit, TimeProvider.System);
        output.WriteLine(Show(await _lab.RunAsync(["status"], limit.Token)));
        foreach (var host in _lab.Hosts)
        {
            output.WriteLine(Show(await _lab.RunAsync(["logs", host, "-n300"], limit.Token)));
        }
    }

    private static string NewName()
    {
        var letter = (char)('a' + Interlocked.Increment(ref _labs) - 1);
        return string.Create(CultureInfo.InvariantCulture, $"{Lab.NamePrefix}{Environment.ProcessId}{letter}");
    }

    private static string Show(CommandResult result) => $"--- {result.Command}\n{result.Output}\n{result.Errors}";

    private async Task RemoveAsync()
    {
        if (_isUp)
        {
            using var limit = new CancellationTokenSource(UpLimit, TimeProvider.System);
            _isUp = false; // also if this fails: the next test then starts what is left
            await _lab.DownAsync(limit.Token);
        }
    }

    /// <summary>Labs of test runs that were killed before they could clean up: their process is gone.</summary>
    private static async Task RemoveOrphansAsync(CancellationToken ct)
    {
        if (!Directory.Exists(StateDirectory))
        {
            return;
        }

        foreach (var name in Directory.GetDirectories(StateDirectory, Lab.NamePrefix + "*").Select(path => Path.GetFileName(path)))
        {
            var process = name.AsSpan(Lab.NamePrefix.Length).TrimEnd("abcdefghijklmnopqrstuvwxyz");
            if (int.TryParse(process, CultureInfo.InvariantCulture, out var owner) && !Directory.Exists($"/proc/{owner}"))
            {
                await new Lab(name, managers: 0, workers: 0).DownAsync(ct);
            }
        }
    }
}
