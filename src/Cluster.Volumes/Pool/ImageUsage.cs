namespace Cluster.Volumes.Pool;

/// <summary>The space of the pool's image and of the disk that holds it, at one moment. All values are bytes.</summary>
internal readonly record struct ImageUsage
{
    /// <summary>The size of the file system in the image.</summary>
    public long Size { get; init; }

    /// <summary>The size of one of its allocation groups.</summary>
    public long GroupSize { get; init; }

    /// <summary>Its free space, including what is withheld from programs.</summary>
    public long Free { get; init; }

    /// <summary>What the image takes on the disk.</summary>
    public long Allocated { get; init; }

    public long DiskSize { get; init; }

    /// <summary>The free space of the disk, including the ballast.</summary>
    public long DiskFree { get; init; }

    public long Used => Size - Free;

    /// <summary>
    /// What the file system has given out and the disk has not: data in the page cache, preallocated ranges, and the
    /// room that XFS keeps for its metadata. Negative while the image still holds deleted data.
    /// </summary>
    public long Unbacked => Used - Allocated;
}
