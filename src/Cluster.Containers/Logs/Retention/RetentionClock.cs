using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs.Retention;

/// <summary>
/// The clock by which retained logs age. It counts monotonic time, so a wrong wall clock neither deletes logs nor
/// keeps them for ever. Only the time between two daemons comes from the wall clock, and counts as a day at most.
/// Its file has a magic number with the version, the clock's value, and the wall clock's at that moment.
/// </summary>
internal sealed class RetentionClock
{
    private const int FileBytes = 24;

    private static readonly TimeSpan MaxDowntime = TimeSpan.FromDays(1);
    private static readonly TimeSpan SavePeriod = TimeSpan.FromHours(1);

    private readonly string _path;
    private readonly TimeProvider _time;
    private readonly long _startedAt;
    private readonly TimeSpan _start;
    private TimeSpan? _savedAt;

    /// <param name="latestUse">The latest value that is known to have been read. The clock never goes back.</param>
    public RetentionClock(string path, TimeSpan latestUse, TimeProvider time)
    {
        _path = path;
        _time = time;
        _startedAt = time.GetTimestamp();
        _start = TimeSpan.FromTicks(Math.Max(latestUse.Ticks, Load()));
    }

    public TimeSpan Now => _start + _time.GetElapsedTime(_startedAt);

    private static ReadOnlySpan<byte> Magic => "CLLOGCK\x01"u8;

    /// <summary>Overwrites the file in place, which also works on a full disk.</summary>
    public void SaveIfDue()
    {
        if (Now - _savedAt < SavePeriod)
        {
            return;
        }

        byte[] stored = new byte[FileBytes];
        Magic.CopyTo(stored);
        BinaryPrimitives.WriteInt64LittleEndian(stored.AsSpan(8), Now.Ticks);
        BinaryPrimitives.WriteInt64LittleEndian(stored.AsSpan(16), _time.GetUtcNow().UtcTicks);
        using SafeFileHandle file = File.OpenHandle(_path, FileMode.OpenOrCreate, FileAccess.Write);
        RandomAccess.Write(file, stored, 0);
        _savedAt = Now;
    }

    private long Load()
    {
        ReadOnlySpan<byte> stored = File.Exists(_path) ? File.ReadAllBytes(_path) : [];
        if (stored.Length < FileBytes || !stored.StartsWith(Magic))
        {
            return 0;
        }

        long downtime = _time.GetUtcNow().UtcTicks - BinaryPrimitives.ReadInt64LittleEndian(stored[16..]);
        return BinaryPrimitives.ReadInt64LittleEndian(stored[8..]) + Math.Clamp(downtime, 0, MaxDowntime.Ticks);
    }
}
