using Cluster.LabTests.Soak.Recording;
using static System.FormattableString;

namespace Cluster.LabTests.Soak.Checks;

/// <summary>A command exits with 0 only if it has had its effect, and otherwise with 1 and a reason.</summary>
internal static class WrongExitCodes
{
    public static IEnumerable<string> Find(IReadOnlyList<Entry> timeline)
    {
        foreach (CommandOutcome outcome in timeline.OfType<CommandOutcome>())
        {
            if (FindMismatch(outcome) is { } mismatch)
                yield return Invariant(
                    $"{outcome.At:HH:mm:ss} '{outcome.Command}' exited with {outcome.ExitCode}, {mismatch}"
                );
        }

        if (timeline.OfType<StatusSample>().FirstOrDefault(IsWrong) is { } status)
            yield return Invariant(
                $"{status.At:HH:mm:ss} 'status' exited with {status.ExitCode}, but said {status.Verdict}"
            );
    }

    private static string? FindMismatch(CommandOutcome outcome) =>
        outcome switch
        {
            { ExitCode: not (0 or 1) } => $"which it does not document: {outcome.Message}",
            { ExitCode: 0, Expectation: Expectation.Failure } => "although it cannot have worked",
            { ExitCode: 1, Expectation: Expectation.Success } => $"although no fault was active: {outcome.Message}",
            { ExitCode: 1, Message: "" } => "and gave no reason",
            { Contradiction: { } contradiction } => $"but {contradiction}",
            _ => null,
        };

    private static bool IsWrong(StatusSample status) => status.ExitCode != (status.Verdict == "ok" ? 0 : 1);
}
