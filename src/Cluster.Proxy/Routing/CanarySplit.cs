namespace Cluster.Proxy.Routing;

/// <summary>
/// Divides a service's requests between its canaries and its other tasks, however many tasks each side has. Any thread
/// may choose a task.
/// </summary>
internal sealed class CanarySplit(Backend[] canaries, Backend[] others, int share)
{
    /// <summary>
    /// 2^32 divided by the golden ratio. Its multiples spread evenly and have no period, so a client that repeats a
    /// sequence of requests does not always send the same one to the canaries.
    /// </summary>
    private const uint Stride = 2654435769;

    private readonly uint _limit = (uint)(uint.MaxValue / 100.0 * share);
    private uint _position, _canaryTurn, _otherTurn;

    /// <summary>Returns null if a side has no task.</summary>
    public static CanarySplit? Of(Backend[] tasks, IEnumerable<string> canaries, int share)
    {
        if (share is <= 0 or >= 100) return null;
        HashSet<string> ids = [.. canaries];
        ILookup<bool, Backend> sides = tasks.ToLookup(task => ids.Contains(task.Id));
        return sides.Count == 2 ? new([.. sides[true]], [.. sides[false]], share) : null;
    }

    public bool IsCanary(Backend task) => canaries.Contains(task);

    /// <summary>The other side stands in while all tasks of one side are avoided.</summary>
    public Backend Choose(int port)
    {
        bool isCanary = Interlocked.Add(ref _position, Stride) < _limit;
        Backend chosen = Choose(isCanary, port);
        if (!chosen.IsAvoided(port)) return chosen;
        Backend other = Choose(!isCanary, port);
        return other.IsAvoided(port) ? chosen : other;
    }

    private Backend Choose(bool isCanary, int port) =>
        isCanary ? TaskPool.Choose(canaries, port, ref _canaryTurn) : TaskPool.Choose(others, port, ref _otherTurn);
}
