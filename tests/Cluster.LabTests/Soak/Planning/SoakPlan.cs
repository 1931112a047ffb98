using Cluster.LabTests.Outages.Site;

namespace Cluster.LabTests.Soak.Planning;

/// <summary>The endless rounds of a seed. They depend on nothing that happens in the lab.</summary>
internal static class SoakPlan
{
    /// <summary>Chosen for its first rounds: see <see cref="SoakPlanTests"/>.</summary>
    public const int CiSeed = 521032;

    /// <summary>A run has these even if its time is up, so a busy machine does not test less.</summary>
    public const int MinRounds = 3;

    private const int RoundsPerFaultlessRound = 5;
    private const int MaxHeadStartSeconds = 10;

    /// <summary>Ends before the managers give a node up.</summary>
    private const int ShortHoldSeconds = 5;

    /// <summary>Long enough for an outage that status must report.</summary>
    private const int LongHoldSeconds = 90;

    /// <summary>The disk of <c>disk-full</c> has 300 MB, which is too small for the applications.</summary>
    public static IEnumerable<Fault> Faults =>
        SiteFaults.All.Where(static fault => fault.Name is not ("none" or "disk-full"));

    public static IEnumerable<Round> Of(int seed, IReadOnlyList<string> stacks)
    {
        Random random = new(seed);
        Deck<ActionKind> actions = new(Enum.GetValues<ActionKind>(), random);
        Deck<Fault> faults = new(Faults, random);
        Deck<string> targets = new(stacks, random);
        string[] managers = Array.FindAll(FaultyLab.Hosts, static host => host.StartsWith('m'));
        for (int number = 1; ; number++)
        {
            Round round = new(
                number,
                actions.Deal(),
                targets.Deal(),
                Choose(FaultyLab.Hosts, random),
                Choose(managers, random)
            )
            {
                ServiceIndex = random.Next(),
            };
            bool hasFault = random.Next(RoundsPerFaultlessRound) > 0;
            yield return hasFault ? WithFault(round, faults.Deal(), random) : round;
        }
    }

    private static Round WithFault(Round round, Fault fault, Random random) =>
        round with
        {
            Fault = fault,
            HoldSeconds = Choose([ShortHoldSeconds, fault.HoldSeconds, fault.HoldSeconds, LongHoldSeconds], random),
            Timing = ChooseTiming(round.Action, fault, random),
            HeadStartSeconds = random.Next(1, MaxHeadStartSeconds + 1),
        };

    private static FaultTiming ChooseTiming(ActionKind action, Fault fault, Random random)
    {
        // The lab cannot upgrade a host that is off, and a rollback would bring back the store's zero replicas.
        if (action == ActionKind.Upgrade || fault.Name == "store-down")
            return FaultTiming.AfterAction;

        // The command could take away the task that the fault is to hit.
        if (fault.NeedsWorkerTasks)
            return FaultTiming.BeforeCommand;

        return Choose([FaultTiming.BeforeCommand, FaultTiming.DuringCommand], random);
    }

    private static T Choose<T>(T[] items, Random random) => items[random.Next(items.Length)];
}
