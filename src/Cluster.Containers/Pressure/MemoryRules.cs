namespace Cluster.Containers.Pressure;

/// <summary>Decides how much memory the containers may have together, and which of them goes first. Pure.</summary>
internal sealed class MemoryRules(long totalBytes)
{
    private const long MiB = 1 << 20;
    private const int ScoreRange = 1000;

    /// <summary>The lowest score that still lets the kernel kill a process.</summary>
    private const int MinScore = -999;

    /// <summary>What the system, the daemon and containerd keep.</summary>
    public long SystemBytes { get; } = Math.Min(Math.Clamp(totalBytes / 20, 256 * MiB, 2048 * MiB), totalBytes / 3);

    /// <summary>A container is evicted when less than this is left below the limit.</summary>
    public long MarginBytes { get; } = Math.Clamp(totalBytes / 50, 32 * MiB, 256 * MiB);

    public long UsualLimit => totalBytes - SystemBytes;

    /// <summary>
    /// Returns the limit for all containers. Reservations may take half of the system's part, because the scheduler offers
    /// all memory. Where the containers already use more, the limit begins above their use, and only follows it down.
    /// </summary>
    public long LimitFor(long currentLimit, long usedBytes, long reservedBytes)
    {
        long forReservations = Math.Min(reservedBytes + MarginBytes, totalBytes - (SystemBytes / 2));
        long forUse = Math.Min(currentLimit, usedBytes + (3 * MarginBytes));
        return Math.Max(UsualLimit, Math.Max(forReservations, forUse));
    }

    /// <summary>
    /// The kernel kills the process with the most memory, plus a thousandth of the limit for each point of its score. With
    /// this score, that is the one furthest above its reservation.
    /// </summary>
    public int OomScoreFor(long reservedBytes) =>
        (int)Math.Max(MinScore, -Math.Ceiling((double)ScoreRange * reservedBytes / UsualLimit));

    /// <summary>Returns the container that is furthest above its reservation, or null if none is above it.</summary>
    public static MemoryUse? FindHeaviest(IEnumerable<MemoryUse> uses) =>
        uses.Where(static use => use.ExcessBytes > 0).MaxBy(static use => use.ExcessBytes);

    /// <summary>Orders the containers as the kernel orders processes, and spares those within their reservation.</summary>
    public MemoryUse? ChooseVictim(IEnumerable<MemoryUse> uses) =>
        uses.Where(static use => use.ExcessBytes > 0 && use.Workload.OomScoreAdj >= MinScore)
            .MaxBy(use => use.ExcessBytes + (use.Workload.OomScoreAdj * (totalBytes / ScoreRange)));
}

/// <param name="UsedBytes">Without the page cache.</param>
internal sealed record MemoryUse(Workload Workload, long UsedBytes, long ReservedBytes)
{
    public long ExcessBytes => UsedBytes - ReservedBytes;
}
