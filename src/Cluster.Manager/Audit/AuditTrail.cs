using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cluster.Manager.Authorization;
using Cluster.Model.Audit;
using Cluster.Model.Time;

namespace Cluster.Manager.Audit;

/// <summary>
/// Collects what this manager observes, and sends it to the leader in batches. Changes and issued identities need no
/// call: their transactions have their entries. Thread-safe.
/// </summary>
internal sealed class AuditTrail(IIdSource ids, TimeProvider timeProvider)
{
    private static readonly TimeSpan DenialWindow = TimeSpan.FromHours(1);

    /// <summary>A forwarded port makes one call for each connection.</summary>
    private static readonly TimeSpan ExecWindow = TimeSpan.FromMinutes(1);

    // Separate queues, so that a flood of one kind neither delays nor displaces the others.
    private readonly AuditQueue _events = new(capacity: 500, TimeSpan.FromSeconds(1), ExecWindow, timeProvider);
    private readonly AuditQueue _denials = new(
        capacity: 100,
        TimeSpan.FromSeconds(5),
        TimeSpan.FromMinutes(10),
        timeProvider
    );
    private readonly AuditQueue _anonymous = new(
        capacity: 10,
        TimeSpan.FromMinutes(1),
        TimeSpan.FromMinutes(10),
        timeProvider
    );

    /// <summary>Never blocks or fails. Texts are shortened and their control characters escaped.</summary>
    /// <param name="caller">Who acted. For an anonymous caller, denials with the same action and reason are one entry an hour.</param>
    /// <param name="kind">Repeated denials and execs are merged.</param>
    /// <param name="action">A word of the program, such as <c>exec</c>, <c>login</c> or a method's name.</param>
    /// <param name="target">Such as <c>service web</c>.</param>
    /// <param name="detail">The command, or the reason for a denial. It must contain no token or key.</param>
    public void Record(Caller caller, AuditKind kind, string action, string target = "", string detail = "")
    {
        ClusterTime now = ClusterTime.FromUtc(timeProvider.GetUtcNow());
        AuditEntry entry = AuditText.Clean(
            new AuditEntry
            {
                Id = default,
                At = now,
                LastAt = now,
                Kind = kind,
                Actor = caller.Actor,
                Address = caller.Address?.ToString() ?? "",
                Action = action,
                Target = target,
                Detail = detail,
            }
        );
        QueueOf(entry).Add(entry with { Id = IdOf(entry) });
    }

    /// <param name="storeAsync">Stores a batch, and does not fail.</param>
    /// <param name="ct">Ends the loop. Entries that were not sent are lost.</param>
    public Task RunAsync(Func<IReadOnlyList<AuditEntry>, CancellationToken, Task> storeAsync, CancellationToken ct) =>
        Task.WhenAll(
            _events.RunAsync(storeAsync, ct),
            _denials.RunAsync(storeAsync, ct),
            _anonymous.RunAsync(storeAsync, ct)
        );

    /// <summary>Returns the same id, on any manager, for entries in the same window of time that agree in the fields.</summary>
    internal static AuditEntryId MergedId(AuditEntry entry, TimeSpan window, params string[] fields)
    {
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"{entry.At.Ticks / window.Ticks}\n{entry.Kind}\n{entry.Actor}\n{entry.Action}\n{string.Join('\n', fields)}"
        );
        return new AuditEntryId(BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
    }

    /// <summary>Times and numbers in a reason would keep its repetitions apart.</summary>
    private static string ReasonOf(AuditEntry entry) =>
        string.Concat(entry.Detail.Where(static character => !char.IsAsciiDigit(character)));

    private AuditQueue QueueOf(AuditEntry entry) =>
        entry.Quota switch
        {
            AuditQuota.Anonymous => _anonymous,
            AuditQuota.Denials => _denials,
            _ => _events,
        };

    private AuditEntryId IdOf(AuditEntry entry) =>
        entry.Quota switch
        {
            AuditQuota.Anonymous => MergedId(entry, DenialWindow, ReasonOf(entry)),
            AuditQuota.Denials => MergedId(entry, DenialWindow, entry.Address, entry.Target, ReasonOf(entry)),
            AuditQuota.Execs => MergedId(entry, ExecWindow, entry.Address, entry.Target, entry.Detail),
            _ => new AuditEntryId(ids.Next()),
        };
}
