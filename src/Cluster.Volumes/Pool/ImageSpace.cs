namespace Cluster.Volumes.Pool;

/// <summary>
/// Keeps the free space of the pool's image in line with that of its disk, by the rules of <see cref="PoolBudget"/>.
/// It does nothing while it is stopped. Thread-safe.
/// </summary>
/// <param name="image">The image.</param>
/// <param name="root">Where it is mounted.</param>
internal sealed class ImageSpace(PoolImage image, string root) : IPoolReserve
{
    /// <summary>When the disk has less, the ballast is dropped, so that the pool can write what it has accepted.</summary>
    private const long FullDisk = 64 * PoolBudget.MiB;

    /// <summary>Shorter free ranges are left for XFS to reuse, unless the disk needs them.</summary>
    private const long ShortestTrimmedRange = PoolBudget.MiB;

    private readonly Ballast _ballast = new(root + ".ballast");

    // Settling can take long, and must not delay a balance. Who needs both locks takes this one first.
    private readonly Lock _settling = new();
    private readonly Lock _lock = new();

    private bool _isStarted;
    private bool _triedSparse;
    private int _loans;

    /// <summary><see cref="ImageUsage.Unbacked"/> when the image was last settled.</summary>
    private long? _settled;

    /// <summary>
    /// How far the image is from its settled state: positive after a preallocation, negative after a deletion.
    /// </summary>
    public long Drift { get; private set; }

    /// <summary>Must be called when the image is mounted.</summary>
    public void Start()
    {
        lock (_lock)
        {
            _isStarted = true;
        }
    }

    /// <summary>Waits until the image is not in use here, and drops the ballast.</summary>
    public void Stop()
    {
        lock (_settling)
        {
            lock (_lock)
            {
                _isStarted = false;
                _triedSparse = false;
                _settled = null;
                Drift = 0;
                _ballast.Drop();
            }
        }
    }

    /// <summary>Converts a solid image in place, if its disk allows that.</summary>
    public void MakeSparse()
    {
        lock (_lock)
        {
            if (_isStarted && !_triedSparse && !image.IsSparse)
            {
                image.TryMakeSparse();
                _triedSparse = true;
            }
        }
    }

    /// <summary>Grows the image if necessary, and withholds the free space that the disk does not have.</summary>
    /// <param name="coming">Bytes that are about to be written.</param>
    public void Balance(long coming = 0)
    {
        lock (_lock)
        {
            if (!_isStarted)
            {
                return;
            }

            ImageUsage usage = Measure();
            try
            {
                if (TryGrow(usage, coming))
                {
                    usage = Measure();
                }

                AdjustBallast(usage);
            }
            finally
            {
                image.Withhold(Withheld(usage));
            }
        }
    }

    /// <summary>
    /// Returns the disk space of deleted data, and reserves that of preallocated ranges. Blocks on the disk.
    /// </summary>
    public void Settle(CancellationToken ct)
    {
        lock (_settling)
        {
            if (!_isStarted || !image.IsSparse)
            {
                return;
            }

            // What changes from now on may be missed, and must count as drift.
            ImageUsage before = image.Measure();
            bool isDiskTight = before.DiskFree < 2 * PoolBudget.DiskReserve;
            image.Trim(isDiskTight ? 0 : ShortestTrimmedRange);
            try
            {
                image.BackUsedRanges(ct);
            }
            catch (IOException e) when (e.HResult == Interop.NoSpace)
            {
                // The ranges stay unbacked, so the pool offers nothing more.
            }

            // Discards that are still in flight also show as drift, so another round follows them.
            lock (_lock)
            {
                _settled = before.Used - image.Measure().Allocated;
            }
        }

        Balance();
    }

    public void Lend()
    {
        try
        {
            // Data in the page cache have the first claim to the disk.
            Interop.SyncFileSystem(root);
        }
        catch (IOException)
        {
            // The programs whose data it could not write learn that by themselves.
        }

        lock (_lock)
        {
            _loans++;
        }

        Balance();
    }

    public void TakeBack()
    {
        lock (_lock)
        {
            _loans--;
        }

        Balance();
    }

    private ImageUsage Measure()
    {
        ImageUsage usage = image.Measure();
        return usage with { DiskFree = usage.DiskFree + _ballast.Bytes };
    }

    private bool TryGrow(ImageUsage usage, long coming)
    {
        // Growing writes metadata, and must not fail halfway.
        if (usage.DiskFree < Ballast.FullSize)
        {
            return false;
        }

        bool isSparse = image.IsSparse;
        long size = isSparse ? PoolBudget.SparseSize(usage, coming) : PoolBudget.SolidSize(usage, coming);
        bool wasTrimmed = !isSparse && usage.Allocated < usage.Size;
        if (size == usage.Size && !wasTrimmed)
        {
            return false;
        }

        image.Grow(size);
        return true;
    }

    private void AdjustBallast(ImageUsage usage)
    {
        bool isDiskFull = usage.DiskFree - _ballast.Bytes < FullDisk;
        if (isDiskFull || _loans > 0)
        {
            _ballast.Drop();
        }
        else if (image.IsSparse)
        {
            _ballast.Fill(leftFree: PoolBudget.DiskReserve / 2);
        }
    }

    private long Withheld(ImageUsage usage)
    {
        if (!image.IsSparse)
        {
            return PoolBudget.WithheldFromSolid(usage, isLent: _loans > 0);
        }

        // An image that was not settled yet may hold any amount of deleted data.
        Drift = _settled is { } settled ? usage.Unbacked - settled : -usage.Size;
        return _loans > 0
            ? PoolBudget.WithheldDuringLoan(usage)
            : PoolBudget.WithheldFromSparse(usage, _settled ?? usage.Unbacked);
    }
}
