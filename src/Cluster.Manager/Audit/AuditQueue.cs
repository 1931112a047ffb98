using System.Threading.Channels;
using Cluster.Model.Audit;

namespace Cluster.Manager.Audit;

/// <summary>
/// Holds audit entries until they are sent. Whatever arrives, it causes at most one write of bounded size for each
/// pause. Thread-safe.
/// </summary>
/// <param name="capacity">The number of different entries that can wait. Further ones are only counted.</param>
/// <param name="pause">The least time between two batches.</param>
/// <param name="repeatDelay">How long the mere repetition of a sent entry may wait.</param>
/// <param name="timeProvider">The clock.</param>
internal sealed class AuditQueue(int capacity, TimeSpan pause, TimeSpan repeatDelay, TimeProvider timeProvider)
{
    private const int MaxRemembered = 4096;

    private readonly Lock _lock = new();
    private readonly Dictionary<AuditEntryId, AuditEntry> _waiting = [];
    private readonly HashSet<AuditEntryId> _sent = [];
    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );

    public void Add(AuditEntry entry)
    {
        lock (_lock)
        {
            if (_waiting.Count >= capacity && !_waiting.ContainsKey(entry.Id))
            {
                entry = OverflowOf(entry);
                _due.Writer.TryWrite(true);
            }

            _waiting[entry.Id] = _waiting.TryGetValue(entry.Id, out AuditEntry? first) ? first.Merge(entry) : entry;
            if (!_sent.Contains(entry.Id))
            {
                _due.Writer.TryWrite(true);
            }
        }
    }

    public async Task RunAsync(
        Func<IReadOnlyList<AuditEntry>, CancellationToken, Task> storeAsync,
        CancellationToken ct
    )
    {
        await using ITimer repeats = timeProvider.CreateTimer(
            _ => _due.Writer.TryWrite(true),
            null,
            repeatDelay,
            repeatDelay
        );
        await foreach (bool _ in _due.Reader.ReadAllAsync(ct))
        {
            if (Take() is { Count: > 0 } batch)
            {
                await storeAsync(batch, ct);
                await Task.Delay(pause, timeProvider, ct);
            }
        }
    }

    /// <summary>An anonymous entry stays anonymous, so that it counts against its own quota.</summary>
    private static AuditEntry OverflowOf(AuditEntry entry)
    {
        AuditEntry overflow = entry with
        {
            Actor = entry.Actor == AuditEntry.Anonymous ? AuditEntry.Anonymous : "several",
            Address = "",
            Action = "overflow",
            Target = "",
            Detail = "too many events to record one by one",
        };
        return overflow with { Id = AuditTrail.MergedId(overflow, TimeSpan.FromHours(1)) };
    }

    private List<AuditEntry> Take()
    {
        lock (_lock)
        {
            if (_sent.Count > MaxRemembered)
            {
                _sent.Clear();
            }

            List<AuditEntry> batch = [.. _waiting.Values.OrderBy(static entry => entry.At)];
            _sent.UnionWith(_waiting.Keys);
            _waiting.Clear();
            return batch;
        }
    }
}
