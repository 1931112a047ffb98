using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Checks;

/// <summary>All checks. Each is a pure function from the timeline to findings.</summary>
internal static class SoakChecks
{
    public static IReadOnlyList<string> Find(IReadOnlyList<Entry> timeline) =>
        [
            .. LostWrites.Find(timeline),
            .. SilentOutages.Find(timeline),
            .. RemainingProblems.Find(timeline),
            .. WrongExitCodes.Find(timeline),
            .. Leaks.Find(timeline),
        ];
}
