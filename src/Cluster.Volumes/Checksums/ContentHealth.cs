namespace Cluster.Volumes.Checksums;

/// <summary>
/// What checks have found out about the content files of one volume. It is only in memory, since every restore checks
/// again. Thread-safe.
/// </summary>
internal sealed class ContentHealth
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Guid, string> _faults = [];
    private readonly HashSet<Guid> _verified = [];
    private bool _isMoving;
    private long _version;

    /// <summary>
    /// During a move, content is verified once, while the tasks still run, and not again while they are stopped. At
    /// any other time no earlier check counts.
    /// </summary>
    public bool IsMoving
    {
        get
        {
            lock (_lock)
            {
                return _isMoving;
            }
        }
        set
        {
            lock (_lock)
            {
                _isMoving = value;
                if (!value)
                {
                    _verified.Clear();
                    _verified.TrimExcess();
                }
            }
        }
    }

    /// <summary>Changes whenever the set of damaged files does. Null while that set is empty.</summary>
    public long? DamageVersion
    {
        get
        {
            lock (_lock)
            {
                return _faults.Count > 0 ? _version : null;
            }
        }
    }

    /// <summary>Returns what is wrong with a content file, or null if no damage is known.</summary>
    public string? FaultOf(Guid content)
    {
        lock (_lock)
        {
            return _faults.GetValueOrDefault(content);
        }
    }

    public bool IsDamaged(Guid content) => FaultOf(content) is not null;

    public bool IsVerified(Guid content)
    {
        lock (_lock)
        {
            return _verified.Contains(content) && !_faults.ContainsKey(content);
        }
    }

    /// <summary>Notes that all bytes of the content matched its checksum.</summary>
    public void MarkVerified(Guid content)
    {
        lock (_lock)
        {
            if (_isMoving)
            {
                _verified.Add(content);
            }
        }
    }

    /// <summary>Keeps new snapshots from building on the content, and makes the next fetch repair it.</summary>
    public void MarkDamaged(Guid content, string fault)
    {
        lock (_lock)
        {
            _faults[content] = fault;
            _verified.Remove(content);
            _version++;
        }
    }

    public void ClearDamage(Guid content)
    {
        lock (_lock)
        {
            if (_faults.Remove(content))
            {
                _version++;
            }
        }
    }

    /// <summary>Forgets the damage of content that no snapshot needs any more.</summary>
    public void Retain(Func<Guid, bool> isNeeded)
    {
        lock (_lock)
        {
            foreach (Guid content in _faults.Keys.Where(content => !isNeeded(content)).ToList())
            {
                _faults.Remove(content);
            }
        }
    }
}
