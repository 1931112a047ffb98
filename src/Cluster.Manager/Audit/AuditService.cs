using System.Globalization;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Audit;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Audit;
using Cluster.Model.Time;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Audit;

/// <summary>The API of the audit trail.</summary>
internal sealed class AuditService(ManagerEventLoop control, AuditWriter writer, TimeProvider timeProvider)
    : V1.Audit.AuditBase
{
    private const int MaxListed = 2_000;

    public override Task<V1.ListAuditEventsResponse> ListAuditEvents(
        V1.ListAuditEventsRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
            if (!AuditCommands.IsKept(view))
            {
                throw FeatureLevels.TooLow("there is no audit trail").ToRpcException();
            }

            ListPage<AuditEntry, V1.AuditEvent> page = ListPage.Of(
                Select(view, request),
                0,
                MaxListed,
                AuditCodec.ToProto
            );
            string next = page.HasMore ? PositionOf(page.Items[^1].AtTicks, page.Items[^1].Id) : "";
            return new V1.ListAuditEventsResponse { Events = { page.Items }, NextAfter = next };
        });

    public override Task<V1.RecordAuditEventsResponse> RecordAuditEvents(
        V1.RecordAuditEventsRequest request,
        ServerCallContext context
    ) => writer.CommitAsync(request, context.CancellationToken);

    /// <summary>Positions sort as text like their entries do in the store.</summary>
    private static string PositionOf(long ticks, string id) =>
        string.Create(CultureInfo.InvariantCulture, $"{ticks:D19}-{id}");

    private static bool IsOf(AuditEntry entry, string user) =>
        entry.Actor == user
        || entry.Actor.Equals(Caller.UserPrefix + user, StringComparison.OrdinalIgnoreCase)
        || (user == "root" && entry.Actor.StartsWith(Caller.LocalPrefix, StringComparison.Ordinal));

    private IEnumerable<AuditEntry> Select(StoreSnapshot view, V1.ListAuditEventsRequest request)
    {
        if (request.Tail < 0)
        {
            throw Replies.Refused(ErrorKind.Invalid, "tail: it cannot be negative");
        }

        // Old entries are deleted only when new ones are written.
        ClusterTime now = ClusterTime.FromUtc(timeProvider.GetUtcNow());
        HashSet<AuditKind> kinds = [.. request.Kinds.Select(AuditCodec.Decode)];
        IEnumerable<AuditEntry> entries = view
            .AuditEntries.Where(entry => !AuditCommands.IsTooOld(entry, now))
            .Where(entry => entry.LastAt.Ticks >= request.SinceTicks)
            .Where(entry => request.UntilTicks == 0 || entry.At.Ticks < request.UntilTicks)
            .Where(entry => kinds.Count == 0 || kinds.Contains(entry.Kind))
            .Where(entry => request.Users.Count == 0 || request.Users.Any(user => IsOf(entry, user)));
        if (request.After.Length > 0)
        {
            return entries.SkipWhile(entry =>
                string.CompareOrdinal(PositionOf(entry.At.Ticks, entry.Id.ToString()), request.After) <= 0
            );
        }

        return request.Tail > 0 ? entries.TakeLast(request.Tail) : entries;
    }
}
