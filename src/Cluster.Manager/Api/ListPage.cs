using Google.Protobuf;

namespace Cluster.Manager.Api;

/// <summary>
/// One page of a list that fits into a response, both as records and as messages, and whether more pages follow.
/// </summary>
internal readonly record struct ListPage<TRow, TMessage>(IReadOnlyList<TRow> Rows, IReadOnlyList<TMessage> Items, bool HasMore);

internal static class ListPage
{
    /// <summary>Half of a client's default message size limit. A single record is always far smaller.</summary>
    private const int MaxBytes = 2 << 20;

    /// <param name="rows">The records after the end of the previous page, in order.</param>
    /// <param name="asked">The page size that the caller requested, or 0 for none.</param>
    public static ListPage<TRow, TMessage> Of<TRow, TMessage>(IEnumerable<TRow> rows, int asked, int max, Func<TRow, TMessage> toProto)
        where TMessage : IMessage
    {
        int limit = asked is > 0 && asked < max ? asked : max;
        (List<TRow> taken, List<TMessage> page) = ([], []);
        int bytes = 0;
        foreach (TRow row in rows)
        {
            if (page.Count == limit) return new(taken, page, true);
            TMessage message = toProto(row);
            bytes += message.CalculateSize();
            if (bytes > MaxBytes && page.Count > 0) return new(taken, page, true);
            taken.Add(row);
            page.Add(message);
        }

        return new(taken, page, false);
    }
}
