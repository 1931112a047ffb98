using Cluster.Model.Ids;

namespace Cluster.Testing.Control;

/// <summary>Ids from the seed.</summary>
public sealed class SeededIds(Random random) : IIdSource
{
    public UInt128 Next() => new((ulong)random.NextInt64(1, long.MaxValue), (ulong)random.NextInt64());
}
