using Cluster.Model.Objects;
using Cluster.Model.Validation;

namespace Cluster.Containers.Pressure;

/// <summary>Keeps each kind of pressure for a while after it was last seen, so that it neither flaps nor goes unnoticed. Thread-safe.</summary>
internal sealed class PressureLog(TimeProvider time)
{
    private const int MaxCauseLength = 300;

    private static readonly TimeSpan AfterEviction = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan AfterStall = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly SortedDictionary<PressureKind, Entry> _entries = [];

    public ValueList<NodePressure> Current
    {
        get
        {
            lock (_lock)
            {
                return
                [
                    .. _entries
                        .Values.Where(entry => time.GetElapsedTime(entry.SeenAt) < entry.Duration)
                        .Select(static entry => entry.Pressure),
                ];
            }
        }
    }

    public void AddEviction(NodePressure pressure)
    {
        lock (_lock)
        {
            Put(pressure, AfterEviction);
        }
    }

    /// <summary>A stall outlasts the container that was evicted for it, and must not blame the next one.</summary>
    public void AddStall(NodePressure pressure)
    {
        lock (_lock)
        {
            bool followsEviction =
                _entries.TryGetValue(pressure.Kind, out Entry? known)
                && known.Duration == AfterEviction
                && time.GetElapsedTime(known.SeenAt) < AfterEviction;
            if (!followsEviction)
            {
                Put(pressure, AfterStall);
            }
        }
    }

    private void Put(NodePressure pressure, TimeSpan duration)
    {
        string cause = TextRules.Truncate(TextRules.Printable(pressure.Cause), MaxCauseLength);
        _entries[pressure.Kind] = new(pressure with { Cause = cause }, time.GetTimestamp(), duration);
    }

    private sealed record Entry(NodePressure Pressure, long SeenAt, TimeSpan Duration);
}
