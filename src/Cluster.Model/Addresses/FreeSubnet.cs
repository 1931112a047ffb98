namespace Cluster.Model.Addresses;

/// <summary>Finds unallocated subnets.</summary>
public static class FreeSubnet
{
    /// <summary>Returns the first free subnet of this size in the pool, or none if the pool is exhausted.</summary>
    /// <param name="taken">The allocated subnets, sorted.</param>
    public static Subnet In(Subnet pool, int prefixLength, IEnumerable<Subnet> taken)
    {
        // Walk the allocated subnets in ascending order, moving the candidate past each one until there is a gap.
        Subnet free = new(pool.First, prefixLength);
        foreach (Subnet other in taken)
        {
            if (other.Last.CompareTo(free.First) < 0) continue;
            if (!other.Overlaps(free)) break;
            free = new(new(Subnet.Around(other.Last, prefixLength).Last.Value + 1), prefixLength);
        }

        return free.Last.CompareTo(pool.Last) <= 0 ? free : default;
    }
}
