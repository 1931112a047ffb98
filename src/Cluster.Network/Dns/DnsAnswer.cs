using System.Text;

namespace Cluster.Network.Dns;

/// <summary>Builds DNS responses (RFC 1035, 4.1), and reads the relevant fields of upstream responses. Pure.</summary>
internal static class DnsAnswer
{
    /// <summary>The TTL is short, because tasks come and go.</summary>
    private const int LifetimeSeconds = 5;

    private const int OptionBytes = 11, RecordHeaderBytes = 12;
    private const byte Response = 0x80, Truncated = 0x02, RecursionDesired = 0x01, RecursionAvailable = 0x80;

    /// <summary>An empty list means that the name exists but has no record of the requested type.</summary>
    /// <param name="maxBytes">Addresses that do not fit are omitted, and the response is marked as truncated.</param>
    public static byte[] Addresses(ReadOnlySpan<byte> query, DnsQuestion question, IReadOnlyList<IPAddress> addresses, int maxBytes) =>
        Build(query, question, DnsOutcome.Success, [.. addresses.Select(address => address.GetAddressBytes())], maxBytes);

    public static byte[] Pointer(ReadOnlySpan<byte> query, DnsQuestion question, string name)
    {
        List<byte> data = [];
        foreach (string label in name.Split('.')) data.AddRange([(byte)label.Length, .. Encoding.Latin1.GetBytes(label)]);
        return Build(query, question, DnsOutcome.Success, [[.. data, 0]], int.MaxValue);
    }

    public static byte[] Failure(ReadOnlySpan<byte> query, DnsQuestion question) =>
        Build(query, question, DnsOutcome.ServerFailure, [], int.MaxValue);

    public static byte[] NoSuchName(ReadOnlySpan<byte> query, DnsQuestion question) =>
        Build(query, question, DnsOutcome.NoSuchName, [], int.MaxValue);

    public static byte[] Refusal(ReadOnlySpan<byte> query, DnsQuestion question) =>
        Build(query, question, DnsOutcome.Refused, [], int.MaxValue);

    /// <summary>
    /// A bare header for a message without a readable question, so that the client does not wait. Null for a response
    /// or a fragment: two servers must not answer each other for ever.
    /// </summary>
    public static byte[]? Unreadable(ReadOnlySpan<byte> message)
    {
        if (message.Length < DnsQuestion.HeaderBytes || (message[2] & Response) != 0) return null;
        int operation = message[2] & DnsQuestion.OperationMask;
        byte[] answer = new byte[DnsQuestion.HeaderBytes];
        message[..2].CopyTo(answer);
        answer[2] = (byte)(Response | operation | (message[2] & RecursionDesired));
        answer[3] =
            (byte)(RecursionAvailable | (byte)(operation == 0 ? DnsOutcome.FormatError : DnsOutcome.NotImplemented));
        return answer;
    }

    /// <summary>
    /// Whether a message answers this query: the same number and the same question. A server without EDNS may send a
    /// bare header with FORMERR (RFC 6891, 7), after which the client asks again without EDNS.
    /// </summary>
    public static bool Fits(ReadOnlySpan<byte> query, DnsQuestion question, ReadOnlySpan<byte> answer)
    {
        const int header = DnsQuestion.HeaderBytes;
        if (answer.Length < header || (answer[2] & Response) == 0 || !answer[..2].SequenceEqual(query[..2]))
            return false;
        if (answer.Length == header) return OutcomeOf(answer) == DnsOutcome.FormatError;
        return answer.Length >= question.End && answer[header..question.End].SequenceEqual(query[header..question.End]);
    }

    public static DnsOutcome OutcomeOf(ReadOnlySpan<byte> answer) => (DnsOutcome)(answer[3] & 0x0f);

    private static byte[] Build(ReadOnlySpan<byte> query, DnsQuestion question, DnsOutcome outcome, IReadOnlyList<byte[]> records, int maxBytes)
    {
        int options = question.HasOptions ? OptionBytes : 0, length = question.End + options, count = 0;
        while (count < records.Count && length + RecordHeaderBytes + records[count].Length <= maxBytes)
            length += RecordHeaderBytes + records[count++].Length;
        byte[] answer = new byte[length];
        query[..question.End].CopyTo(answer);
        answer[2] = (byte)(Response | (query[2] & RecursionDesired) | (count < records.Count ? Truncated : 0));
        answer[3] = (byte)(RecursionAvailable | (byte)outcome);
        BinaryPrimitives.WriteUInt16BigEndian(answer.AsSpan(6), (ushort)count);
        BinaryPrimitives.WriteUInt16BigEndian(answer.AsSpan(8), 0);
        BinaryPrimitives.WriteUInt16BigEndian(answer.AsSpan(10), question.HasOptions ? (ushort)1 : (ushort)0);
        Span<byte> rest = answer.AsSpan(question.End);
        foreach (byte[] data in records.Take(count)) rest = WriteRecord(rest, question.Type, data);
        if (question.HasOptions) WriteOptions(rest);
        return answer;
    }

    /// <summary>The record's name is a pointer to the name in the question.</summary>
    private static Span<byte> WriteRecord(Span<byte> rest, DnsType type, byte[] data)
    {
        BinaryPrimitives.WriteUInt16BigEndian(rest, 0xC000 | DnsQuestion.HeaderBytes);
        BinaryPrimitives.WriteUInt16BigEndian(rest[2..], (ushort)type);
        BinaryPrimitives.WriteUInt16BigEndian(rest[4..], 1);
        BinaryPrimitives.WriteInt32BigEndian(rest[6..], LifetimeSeconds);
        BinaryPrimitives.WriteUInt16BigEndian(rest[10..], (ushort)data.Length);
        data.CopyTo(rest[RecordHeaderBytes..]);
        return rest[(RecordHeaderBytes + data.Length)..];
    }

    private static void WriteOptions(Span<byte> rest)
    {
        const ushort maxUdpBytes = 1232; // what passes everywhere in one packet
        BinaryPrimitives.WriteUInt16BigEndian(rest[1..], (ushort)DnsType.Options);
        BinaryPrimitives.WriteUInt16BigEndian(rest[3..], maxUdpBytes);
    }
}
