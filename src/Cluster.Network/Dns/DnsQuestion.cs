using System.Text;

namespace Cluster.Network.Dns;

/// <summary>The question of a DNS query (RFC 1035, 4.1). Pure.</summary>
/// <param name="Name">The name in lower case, without the trailing dot. Empty for the root.</param>
/// <param name="End">The offset at which the question ends in the message.</param>
/// <param name="MaxUdpBytes">The largest UDP response that the client accepts.</param>
/// <param name="HasOptions">Whether the query uses EDNS (RFC 6891), in which case the response must too.</param>
internal sealed record DnsQuestion(string Name, DnsType Type, int End, int MaxUdpBytes, bool HasOptions)
{
    public const int HeaderBytes = 12;

    public const int OperationMask = 0x78;

    private const int UsualUdpBytes = 512, MaxNameBytes = 255, MaxLabelBytes = 63;
    private const int ResponseFlag = 0x80, InternetClass = 1;

    /// <summary>The class is that of the Internet, and not another one such as CHAOS.</summary>
    public bool IsInternet { get; init; } = true;

    /// <summary>False for a message that is no ordinary query with one question.</summary>
    public static bool TryParse(ReadOnlySpan<byte> message, out DnsQuestion question)
    {
        question = null!;
        if (message.Length < HeaderBytes || (message[2] & (ResponseFlag | OperationMask)) != 0 || Number(message, 4) != 1) return false;
        StringBuilder name = new();
        int at = HeaderBytes;
        while (true)
        {
            if (at >= message.Length) return false;
            int length = message[at++];
            if (length == 0) break;
            if (length > MaxLabelBytes || at + length > message.Length || at + length - HeaderBytes > MaxNameBytes) return false;
            if (name.Length > 0) name.Append('.');
            name.Append(Encoding.Latin1.GetString(message.Slice(at, length)).ToLowerInvariant());
            at += length;
        }

        if (at + 4 > message.Length) return false;
        bool isInternet = Number(message, at + 2) == InternetClass;
        DnsType type = (DnsType)Number(message, at);
        at += 4;
        int? offered = OfferedBytes(message, at);
        question =
            new DnsQuestion(name.ToString(), type, at, Math.Max(offered ?? 0, UsualUdpBytes), offered is not null)
        {
            IsInternet = isInternet,
        };
        return true;
    }

    /// <summary>
    /// Returns the UDP size offered by an OPT pseudo-record, which must be the only record after the question.
    /// </summary>
    private static int? OfferedBytes(ReadOnlySpan<byte> message, int at)
    {
        const int optionBytes = 11;
        bool isAlone = Number(message, 6) == 0 && Number(message, 8) == 0 && Number(message, 10) == 1;
        if (!isAlone || at + optionBytes > message.Length || message[at] != 0 || (DnsType)Number(message, at + 1) != DnsType.Options) return null;
        return Number(message, at + 3);
    }

    private static int Number(ReadOnlySpan<byte> message, int at) => BinaryPrimitives.ReadUInt16BigEndian(message[at..]);
}
