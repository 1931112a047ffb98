namespace Cluster.Volumes.Pool;

/// <summary>Space that volumes cannot take, so that they can leave a pool that they have filled.</summary>
internal interface IPoolReserve
{
    /// <summary>Makes the reserve free space, for every program. Even if it fails, <see cref="TakeBack"/> must follow.</summary>
    void Lend();

    /// <summary>Withholds what is left of the reserve again.</summary>
    void TakeBack();
}
