using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace Cluster.UnitTests.Routes.Isolation;

/// <summary>Sends one small request over a new HTTP/2 connection without validating it (RFC 9113, RFC 7541).</summary>
internal static class RawHttp2Client
{
    /// <summary>Stands for the status if the server resets the stream or ends the connection.</summary>
    public const int Reset = 0;

    private const int FrameHeaderBytes = 9;
    private const byte EndStream = 1;
    private const byte EndHeaders = 4;

    private enum FrameType : byte
    {
        Data = 0,
        Headers = 1,
        ResetStream = 3,
        Settings = 4,
        GoAway = 7,
    }

    /// <summary>Returns the status of the response.</summary>
    public static async Task<int> SendAsync(Stream connection, RawRequest request)
    {
        try
        {
            await connection.WriteAsync(Encode(request));
            return await ReadStatusAsync(connection);
        }
        catch (IOException)
        {
            return Reset;
        }
    }

    private static byte[] Encode(RawRequest request)
    {
        byte[] preface = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(FrameType.Settings, 0, [])];
        RawHeader[] headers =
        [
            new(":method", request.Method),
            new(":scheme", request.Scheme),
            new(":authority", request.Host),
            new(":path", request.Target),
            .. request.Headers,
        ];
        if (request.Body.Length == 0)
        {
            return [.. preface, .. Frame(FrameType.Headers, EndHeaders | EndStream, HeaderBlock(headers))];
        }

        return
        [
            .. preface,
            .. Frame(FrameType.Headers, EndHeaders, HeaderBlock(headers)),
            .. Frame(FrameType.Data, 0, Encoding.Latin1.GetBytes(request.Body)),
            .. Frame(FrameType.Headers, EndHeaders | EndStream, HeaderBlock(request.Trailers)),
        ];
    }

    private static byte[] Frame(FrameType type, byte flags, byte[] payload)
    {
        byte stream = type == FrameType.Settings ? (byte)0 : (byte)1;
        return [0, (byte)(payload.Length >> 8), (byte)payload.Length, (byte)type, flags, 0, 0, 0, stream, .. payload];
    }

    private static byte[] HeaderBlock(IEnumerable<RawHeader> headers)
    {
        const byte LiteralWithoutIndexing = 0;
        using MemoryStream block = new();
        using BinaryWriter writer = new(block);
        foreach (RawHeader header in headers)
        {
            writer.Write(LiteralWithoutIndexing);
            WriteLiteral(writer, header.Name);
            WriteLiteral(writer, header.Value);
        }

        return block.ToArray();
    }

    private static void WriteLiteral(BinaryWriter writer, string text)
    {
        const int MaxPrefix = 127;
        writer.Write((byte)Math.Min(text.Length, MaxPrefix));
        if (text.Length >= MaxPrefix)
        {
            writer.Write7BitEncodedInt(text.Length - MaxPrefix);
        }

        writer.Write(Encoding.Latin1.GetBytes(text));
    }

    private static async Task<int> ReadStatusAsync(Stream connection)
    {
        byte[] header = new byte[FrameHeaderBytes];
        while (true)
        {
            await connection.ReadExactlyAsync(header);
            byte[] payload = new byte[BinaryPrimitives.ReadInt32BigEndian(header) >> 8];
            await connection.ReadExactlyAsync(payload);
            switch ((FrameType)header[3])
            {
                case FrameType.Headers:
                    return StatusOf(payload);
                case FrameType.ResetStream or FrameType.GoAway:
                    return Reset;
            }
        }
    }

    /// <summary>Kestrel writes the status as an index into the static table, or else as three plain digits.</summary>
    private static int StatusOf(byte[] block) =>
        block[0] switch
        {
            0x88 => 200,
            0x8c => 400,
            0x8d => 404,
            0x8e => 500,
            _ => int.Parse(block.AsSpan(2, 3), CultureInfo.InvariantCulture),
        };
}
