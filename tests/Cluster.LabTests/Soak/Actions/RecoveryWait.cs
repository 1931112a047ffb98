using Cluster.LabTests.Labs;
using Cluster.LabTests.Soak.Checks;
using Cluster.LabTests.Soak.Observers;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Actions;

/// <summary>
/// Waits until the cluster is healthy. The operator only separates members, with the command that status names.
/// </summary>
internal sealed class RecoveryWait(Terminal terminal, StatusWatcher status, Timeline timeline, CancellationToken ct)
{
    /// <summary>A crash loop stays a problem for up to 10 minutes.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(12);

    /// <summary>
    /// An application works if it has acknowledged a write within this time, and after the wait began.
    /// </summary>
    private static readonly TimeSpan Recently = TimeSpan.FromSeconds(15);

    public async Task WaitAsync(IReadOnlyList<string> stacks)
    {
        DateTimeOffset began = Timeline.Now;
        RecoveryEnded state = null!;
        await Waiting.WhileAsync(
            async () =>
            {
                StatusSample sample = await status.NextAsync();
                DateTimeOffset since = Later(began, Timeline.Now - Recently);
                state = new(sample, [.. stacks.Where(stack => (timeline.LastWriteOf(stack) ?? default) < since)]);
                await SeparateMembersAsync(sample);
                return RemainingProblems.Of(state).Any();
            },
            Limit,
            ct
        );
        timeline.Add(state);
    }

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;

    private async Task SeparateMembersAsync(StatusSample sample)
    {
        if (
            sample.Problems.FirstOrDefault(static one => one is { Kind: Problem.MembersShareNode, IsExpected: false })
            is not { } problem
        )
            return;

        timeline.Add(new Disruption($"$ {problem.NextCommand}", problem.Stack));
        CommandResult result = await terminal.RunAsync("m1", problem.NextCommand["cluster ".Length..]);
        timeline.Add(new CommandOutcome(result.Command, Expectation.Either, result.ExitCode, result.Errors));
    }
}
