using System.Collections.Concurrent;

namespace Cluster.Client.Ssh;

/// <summary>Collects what checks find, so that the user can fix all of it before the next attempt. It is thread-safe.</summary>
internal sealed class HostProblems(CliContext context)
{
    private readonly ConcurrentQueue<string> _found = new();

    public void Add(string problem) => _found.Enqueue(problem);

    public void AddRange(IEnumerable<string> problems)
    {
        foreach (string problem in problems)
        {
            Add(problem);
        }
    }

    public async Task CheckAsync(Func<Task> checkAsync)
    {
        try
        {
            await checkAsync();
        }
        catch (CliException e)
        {
            Add(e.Message);
        }
    }

    /// <param name="outcome">What the problems mean for the command, as in "nothing was changed".</param>
    public async Task ThrowIfAnyAsync(string outcome)
    {
        string[] problems = [.. _found.Distinct()];
        if (problems is [var only])
        {
            throw new CliException($"{only}; {outcome}");
        }

        foreach (string problem in problems)
        {
            await context.Error.WriteLineAsync($"problem: {problem}");
        }

        if (problems.Length > 0)
        {
            throw new CliException($"{problems.Length} problems, listed above; {outcome}");
        }
    }
}
