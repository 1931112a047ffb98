using System.Globalization;
using Cluster.Model.Addresses;
using Cluster.Network.Dns;

namespace Cluster.Network.Discovery;

/// <summary>
/// Answers one task's DNS queries from the names of its networks, and forwards the rest upstream. A name that is known
/// here is never forwarded, whatever the record type.
/// </summary>
/// <param name="task">The task that sends the queries.</param>
/// <param name="networks">The task's networks.</param>
/// <param name="others">The upstream name servers.</param>
/// <param name="names">Returns the current names.</param>
/// <param name="forwarder">Null if the task may not resolve other names.</param>
internal sealed class TaskNameServer(
    TaskId task, ValueList<NetworkId> networks, Func<IReadOnlyList<IPAddress>> others,
    Func<IReadOnlyDictionary<NetworkId, DnsRecords>> names, DnsForwarder? forwarder)
{
    private const string ReverseZone = ".in-addr.arpa", Ipv6ReverseZone = ".ip6.arpa";

    /// <summary>
    /// The golden ratio. Its multiples are spread evenly, even if only every second or third one is used.
    /// </summary>
    private const uint Spread = 0x9e3779b9;

    private uint _turn;

    public async Task<byte[]?> AnswerAsync(ReadOnlyMemory<byte> query, bool overTcp, CancellationToken ct)
    {
        if (!DnsQuestion.TryParse(query.Span, out DnsQuestion question)) return DnsAnswer.Unreadable(query.Span);
        if (!question.IsInternet) return DnsAnswer.Refusal(query.Span, question);
        if (AnswerFromHere(query.Span, question, overTcp) is { } known) return known;
        if (forwarder is null) return DnsAnswer.NoSuchName(query.Span, question);
        return await forwarder.AskAsync(others(), query, question, overTcp, ct) ?? DnsAnswer.Failure(query.Span, question);
    }

    private byte[]? AnswerFromHere(ReadOnlySpan<byte> query, DnsQuestion question, bool overTcp)
    {
        IReadOnlyDictionary<NetworkId, DnsRecords> known = names();
        List<DnsRecords> own = [.. networks.Where(known.ContainsKey).Select(network => known[network])];
        if (question.Type == DnsType.Pointer)
        {
            return ReverseAddress(question.Name) is { } address
                && own.Select(network => network.FindName(address)).FirstOrDefault(name => name is not null) is { } found
                ? DnsAnswer.Pointer(query, question, found)
                : null;
        }

        bool isIpv6 = question.Type == DnsType.Ipv6Address;
        string? stack = own.Select(network => network.StackOf(task)).FirstOrDefault(static stack => stack is not null);
        List<IReadOnlyList<IPAddress>> addresses = stack is null ? [] : Find(DnsRecords.InStack(stack, question.Name));
        if (addresses.Count == 0) addresses = Find(question.Name);
        if (addresses.Count == 0) return null;
        IReadOnlyList<IPAddress> all = isIpv6 || question.Type == DnsType.Address ? Rotate([.. addresses.SelectMany(list => list)]) : [];
        return DnsAnswer.Addresses(query, question, all, overTcp ? ushort.MaxValue : question.MaxUdpBytes);

        List<IReadOnlyList<IPAddress>> Find(string name) =>
            [.. own.Select(network => isIpv6 ? network.FindIpv6(name) : network.Find(name)).OfType<IReadOnlyList<IPAddress>>()];
    }

    /// <summary>
    /// Most programs use the first address. Plain round-robin would give the same order every time to a client that
    /// always sends two queries.
    /// </summary>
    private List<IPAddress> Rotate(List<IPAddress> addresses)
    {
        int first = (int)((ulong)(Interlocked.Increment(ref _turn) * Spread) * (uint)addresses.Count >> 32);
        return [.. addresses[first..], .. addresses[..first]];
    }

    /// <summary>
    /// Returns the address in a name like <c>5.1.0.10.in-addr.arpa</c>. The IPv6 form has 32 digits (RFC 3596).
    /// </summary>
    internal static IPAddress? ReverseAddress(string name)
    {
        if (name.EndsWith(Ipv6ReverseZone, StringComparison.Ordinal)) return ReverseIpv6Address(name[..^Ipv6ReverseZone.Length]);
        if (!name.EndsWith(ReverseZone, StringComparison.Ordinal)) return null;
        string[] parts = name[..^ReverseZone.Length].Split('.');
        return parts.Length == 4 && IPAddress.TryParse(string.Join('.', parts.Reverse()), out IPAddress? address) ? address : null;
    }

    private static IPAddress? ReverseIpv6Address(string name)
    {
        const int digits = 32;
        if (name.Length != digits * 2 - 1 || name.Where((_, i) => i % 2 == 1).Any(c => c != '.')) return null;
        string hex = string.Concat(name.Where((_, i) => i % 2 == 0).Reverse());
        return UInt128.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out UInt128 number)
            ? new NetworkAddress(number).ToIPAddress()
            : null;
    }
}
