using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Text;

namespace Cluster.Proxy.Tls;

/// <summary>What a TLS client asks for in its first record (RFC 8446, 4.1.2).</summary>
/// <param name="Name">Empty if the client names no server, or the record is malformed.</param>
/// <param name="IsChallenge">Whether an ACME server asks for the answer to its challenge.</param>
internal readonly record struct ClientHello(string Name, bool IsChallenge)
{
    private const int RecordHead = 5, Handshake = 22, ServerName = 0, Protocols = 16;

    /// <summary>The type and length of the message, the version, and the random bytes.</summary>
    private const int FixedBytes = 4 + 2 + 32;

    /// <summary>Reads the first record and leaves it in the pipe.</summary>
    public static async Task<ClientHello> PeekAsync(PipeReader input, CancellationToken ct)
    {
        while (true)
        {
            ReadResult read = await input.ReadAsync(ct);
            byte[] head = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, RecordHead)).ToArray();
            int length = head.Length < RecordHead
                ? RecordHead
                : RecordHead + BinaryPrimitives.ReadUInt16BigEndian(head.AsSpan(3));
            if (read.Buffer.Length >= length || read.IsCompleted || head is [not Handshake, ..])
            {
                ClientHello hello = read.Buffer.Length >= length
                    ? Parse(read.Buffer.Slice(RecordHead, length - RecordHead).ToArray())
                    : new("", false);
                input.AdvanceTo(read.Buffer.Start);
                return hello;
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    private static ClientHello Parse(ReadOnlySpan<byte> rest)
    {
        ClientHello hello = new("", false);
        rest = rest[Math.Min(rest.Length, FixedBytes)..];
        foreach (int lengthBytes in (ReadOnlySpan<int>)[1, 2, 1])
            Take(ref rest, lengthBytes); // session, ciphers, compression
        for (ReadOnlySpan<byte> extensions = Take(ref rest, 2); extensions.Length >= 4;)
        {
            int type = BinaryPrimitives.ReadUInt16BigEndian(extensions);
            extensions = extensions[2..];
            ReadOnlySpan<byte> content = Take(ref extensions, 2), list = Take(ref content, 2);
            if (type == ServerName && list is [0, .. var name])
                hello = hello with { Name = Encoding.ASCII.GetString(Take(ref name, 2)) };
            if (type == Protocols)
                hello = hello with { IsChallenge =
                    Encoding.ASCII.GetString(Take(ref list, 1)) == SiteChallenge.Protocol };
        }

        return hello;
    }

    /// <summary>Takes a field that begins with its length, or as much of it as there is.</summary>
    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> rest, int lengthBytes)
    {
        if (rest.Length < lengthBytes) return rest = default;
        int length = Math.Min(
            rest.Length - lengthBytes, lengthBytes == 1 ? rest[0] : BinaryPrimitives.ReadUInt16BigEndian(rest));
        ReadOnlySpan<byte> field = rest.Slice(lengthBytes, length);
        rest = rest[(lengthBytes + length)..];
        return field;
    }
}
