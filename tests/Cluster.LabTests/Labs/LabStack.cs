namespace Cluster.LabTests.Labs;

/// <summary>One stack of a test, as its operator and its visitors see it. Its site is <c>NAME.test</c>.</summary>
internal sealed class LabStack(Lab lab, string name, CancellationToken ct)
{
    private const int RequestsInRow = 6;

    public string Name => name;

    /// <summary>The command line to use on the first manager.</summary>
    public string Program { get; init; } = "cluster";

    /// <param name="line">Arguments, separated by spaces.</param>
    /// <param name="input">The standard input.</param>
    public Task<CommandResult> CallAsync(string line, string input = "") =>
        lab.ExecuteAsync(
            lab.Managers[0],
            [Program, .. line.Split(' ', StringSplitOptions.RemoveEmptyEntries)],
            System.Text.Encoding.UTF8.GetBytes(input),
            ct
        );

    public async Task<string> RunAsync(string line) => (await CallAsync(line)).OrThrow().Output;

    public Task<CommandResult> DeployAsync(string file, string flags = "") =>
        CallAsync($"stack deploy {flags} -c - {name}", file);

    public Task RemoveAsync() => RunAsync($"stack rm {name}");

    /// <summary>Returns the outcomes of the revisions, oldest first.</summary>
    public async Task<string[]> OutcomesAsync() =>
        [.. (await CallAsync("stack history --format {{.Outcome}} " + name)).OrThrow().Lines.Reverse()];

    /// <param name="outcomes">Oldest first, separated by spaces.</param>
    public Task HasOutcomesAsync(string outcomes) =>
        BecomesAsync("the history", outcomes, async () => string.Join(' ', await OutcomesAsync()));

    public Task PrintsAsync(string line, string text) =>
        Eventually.HoldsAsync(
            $"'{line}' prints '{text}'",
            Eventually.Patience,
            async _ =>
            {
                CommandResult result = await CallAsync(line);
                return result.Output.Contains(text, StringComparison.Ordinal) ? null : result.Output + result.Errors;
            },
            ct
        );

    public Task HasTaskErrorAsync(string service, string error) =>
        PrintsAsync("service ps --no-trunc --format {{.Error}} " + $"{name}_{service}", error);

    /// <summary>Waits until a script in a task of the service prints these words. It may run several times.</summary>
    public Task ExecPrintsAsync(string service, string script, string words) =>
        BecomesAsync($"the output of '{script}' in {service}", words, async () =>
        {
            CommandResult result = await lab.ClusterAsync(["exec", $"{name}_{service}", "sh", "-c", script], ct);
            return result.ExitCode == 0
                ? string.Join(' ', result.Lines)
                : $"exit code {result.ExitCode}: {result.Errors}";
        });

    /// <summary>Waits until several requests in a row get the version, which takes them to all tasks with traffic.</summary>
    public Task ServesAsync(string version) => BecomesAsync("the site's version", version, async () =>
        {
            CommandResult pages = await VisitAsync($"version?[1-{RequestsInRow}]", "--max-time", "30", "--fail");
            return string.Join(' ', pages.Lines.Distinct()) + pages.Errors;
        });

    public Task IsUnavailableAsync() =>
        BecomesAsync("the site's status", "503", async () =>
            (await VisitAsync("version", "--max-time", "60", "-o", "/dev/null", "-w", "%{http_code}")).Output
        );

    public Task<CommandResult> VisitAsync(string path, params string[] options) =>
        lab.ExecuteAsync(
            "lan",
            ["curl", "-sS", .. options, "-H", $"Host: {name}.test", $"http://{Lab.AddressOf(lab.Managers[0])}/{path}"],
            ct
        );

    /// <summary>Waits for the service's containers, and returns their root directories. These work while a task starts or stops.</summary>
    public async Task<string[]> FindRootsAsync(string service, int count)
    {
        List<string> roots = [];
        await Eventually.HoldsAsync(
            $"{name}_{service} has {count} containers",
            Eventually.Patience,
            async token =>
            {
                roots.Clear();
                IReadOnlyList<TaskRow> tasks = await lab.TasksAsync($"{name}_{service}", token);
                foreach (
                    TaskRow task in tasks.Where(static task => task is { DesiredState: "Running", Host.Length: > 0 })
                )
                {
                    roots.AddRange(
                        from container in await lab.ContainersAsync(task.Host, token)
                        where container.Id == task.Id && container.State == "RUNNING"
                        select $"/proc/{container.ProcessId}/root"
                    );
                }

                return roots.Count == count ? null : string.Join('\n', tasks);
            },
            ct
        );
        return [.. roots.Order(StringComparer.Ordinal)];
    }

    public Task BecomesAsync(string what, string expected, Func<Task<string>> read) =>
        Eventually.HoldsAsync(
            $"stack {name}: {what} is '{expected}'",
            Eventually.Patience,
            async _ =>
            {
                string actual = await read();
                return actual == expected ? null : actual;
            },
            ct
        );
}
