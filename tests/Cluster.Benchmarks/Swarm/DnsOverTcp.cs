using System.Buffers.Binary;
using System.Net;
using System.Text;

namespace Cluster.Benchmarks.Swarm;

/// <summary>A query for A records (RFC 1035). It uses TCP because UDP responses hold only about 30 addresses.</summary>
internal static class DnsOverTcp
{
    private const int AnswerCountOffset = 6;
    private const int AddressLength = 4;

    /// <summary>Type, class, TTL and data length, which follow the name of a record.</summary>
    private const int RecordHeaderLength = 10;

    private const byte CompressionPointer = 0xc0;

    /// <summary>Id 1, recursion desired, one question.</summary>
    private static ReadOnlySpan<byte> QueryHeader => [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];

    private static ReadOnlySpan<byte> TypeAClassInternet => [0, 1, 0, 1];

    public static async Task<List<IPAddress>> ResolveAsync(Stream server, string name, CancellationToken ct)
    {
        byte[] query = BuildQuery(name);
        byte[] length = new byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16BigEndian(length, (ushort)query.Length);
        await server.WriteAsync((byte[])[.. length, .. query], ct);

        await server.ReadExactlyAsync(length, ct);
        byte[] response = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await server.ReadExactlyAsync(response, ct);
        return ReadAddresses(response, query.Length);
    }

    private static byte[] BuildQuery(string name)
    {
        List<byte> query = [.. QueryHeader];
        foreach (string label in name.Split('.'))
        {
            query.Add((byte)label.Length);
            query.AddRange(Encoding.ASCII.GetBytes(label));
        }

        return [.. query, 0, .. TypeAClassInternet];
    }

    /// <summary>A response repeats the header and the question, so its answers begin at the length of the query.</summary>
    private static List<IPAddress> ReadAddresses(byte[] response, int position)
    {
        int count = BinaryPrimitives.ReadUInt16BigEndian(response.AsSpan(AnswerCountOffset));
        List<IPAddress> addresses = [];
        while (addresses.Count < count)
        {
            position = SkipName(response, position) + RecordHeaderLength;
            addresses.Add(new IPAddress(response.AsSpan(position, AddressLength)));
            position += AddressLength;
        }

        return addresses;
    }

    private static int SkipName(byte[] message, int position)
    {
        while (message[position] != 0)
        {
            if (message[position] >= CompressionPointer)
            {
                return position + sizeof(ushort);
            }

            position += 1 + message[position];
        }

        return position + 1;
    }
}
