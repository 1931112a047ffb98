namespace Cluster.Control;

/// <summary>
/// Makes the ids of new tasks. Those of large services count up in their first 24 bits, which makes them neighbours in
/// the store: for each random id, every manager copies a path of two large trees, and again for each report. The other
/// 104 bits stay random, so nothing depends on the counter, and each manager begins it anywhere.
/// </summary>
internal sealed class TaskIds
{
    /// <summary>People name the tasks of smaller services by their first few digits.</summary>
    public const int LeastReplicasToCount = 200;

    private static readonly UInt128 Step = UInt128.One << 104, RandomBits = Step - 1;

    private UInt128? _last;

    public TaskId Next(IIdSource ids, int replicas)
    {
        UInt128 random = ids.Next();
        if (replicas < LeastReplicasToCount) return new(random);
        _last = (unchecked((_last ?? random) + Step) & ~RandomBits) | (random & RandomBits);
        return new(_last.Value);
    }
}
