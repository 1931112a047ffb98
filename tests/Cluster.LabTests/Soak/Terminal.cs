using System.Text;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Soak;

/// <summary>
/// The operator's command line. It runs beside the hosts and uses a manager's socket, as over SSH, so that a power cut
/// takes its connection and leaves it to choose its exit code.
/// </summary>
internal sealed class Terminal(Lab lab, CancellationToken ct)
{
    /// <param name="line">Arguments, separated by spaces.</param>
    public async Task<CommandResult> RunAsync(string manager, string line, string input = "")
    {
        string socket = $"CLUSTER_SOCKET={lab.HostOf(manager).RunDirectory}/clusterd.sock";
        string[] command = ["env", socket, "cluster", .. line.Split(' ')];
        CommandResult result = await lab.ExecuteAsync("lan", command, Encoding.UTF8.GetBytes(input), ct);
        return result with { Command = $"cluster {line}" };
    }

    /// <summary>Repeats a command, with one manager after the other, until it succeeds. Returns its lines.</summary>
    public async Task<IReadOnlyList<string>> AskAsync(string line, string input = "")
    {
        int attempts = 0;
        IReadOnlyList<string> lines = [];
        await UntilAsync($"'cluster {line}' succeeds", async () =>
        {
            CommandResult result = await RunAsync(lab.Managers[attempts++ % lab.Managers.Count], line, input);
            lines = result.Lines;
            return result.ExitCode == 0 ? null : result.Errors;
        });
        return lines;
    }

    /// <param name="command">One that lists tasks, such as <c>service ps web</c>.</param>
    public async Task<IReadOnlyList<TaskRow>> ListTasksAsync(string command) =>
        [.. (await AskAsync($"{command} --no-trunc --format {TaskRow.Format}")).Select(TaskRow.Parse)];

    public async Task<IReadOnlyList<ServiceRow>> ListServicesAsync(string stack) =>
        [.. (await AskAsync($"stack services --format {ServiceRow.Format} {stack}")).Select(ServiceRow.Parse)];

    /// <summary>Returns what a command prints in each running task of a service.</summary>
    public async Task<IReadOnlyList<string>> ExecInEachAsync(string service, string command)
    {
        CommandResult[] results = [];
        await UntilAsync($"'{command}' runs in the tasks of {service}", async () =>
        {
            IEnumerable<TaskRow> tasks = (await ListTasksAsync($"service ps {service}")).Where(static task =>
                task.IsRunning
            );
            results = await Task.WhenAll(
                tasks.Select(task => RunAsync(lab.Managers[0], $"task exec {task.Id} {command}"))
            );
            return results.Length == 0 ? "no task runs" : Array.Find(results, static one => one.ExitCode != 0)?.Errors;
        });
        return [.. results.Select(static result => result.Output)];
    }

    private Task UntilAsync(string what, Func<Task<string?>> unmet) =>
        Eventually.HoldsAsync(what, Eventually.Patience, _ => unmet(), ct);
}
