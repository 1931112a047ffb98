using System.Globalization;
using System.Text;

namespace Cluster.UnitTests.Routes.Isolation;

/// <summary>Splits the bytes of an HTTP/1.1 connection into requests, without validating or decoding them.</summary>
internal sealed class Http1RequestReader(Stream input)
{
    /// <exception cref="IOException">The connection has ended.</exception>
    public async Task<RawRequest> ReadAsync()
    {
        string method = await ReadUntilAsync(" ");
        string target = await ReadUntilAsync(" HTTP/1.1\r\n");
        RawRequest request = new(method, target) { Headers = await ReadHeadersAsync() };
        if (request.Header("transfer-encoding") is not null)
        {
            return request with { Body = await ReadChunksAsync(), Trailers = await ReadHeadersAsync() };
        }

        int length = int.Parse(request.Header("content-length") ?? "0", CultureInfo.InvariantCulture);
        return request with { Body = await ReadBytesAsync(length) };
    }

    private async Task<List<RawHeader>> ReadHeadersAsync()
    {
        List<RawHeader> headers = [];
        while (await ReadUntilAsync("\r\n") is { Length: > 0 } line)
        {
            string[] parts = line.Split(": ", 2);
            headers.Add(new RawHeader(parts[0].ToLowerInvariant(), parts.ElementAtOrDefault(1) ?? ""));
        }

        return headers;
    }

    private async Task<string> ReadChunksAsync()
    {
        StringBuilder body = new();
        while (await ReadUntilAsync("\r\n") is not "0" and var size)
        {
            body.Append(await ReadBytesAsync(Convert.ToInt32(size, 16)));
            body.Append(await ReadUntilAsync("\r\n"));
        }

        return body.ToString();
    }

    private async Task<string> ReadUntilAsync(string end)
    {
        string text = "";
        while (!text.EndsWith(end, StringComparison.Ordinal))
        {
            text += await ReadBytesAsync(1);
        }

        return text[..^end.Length];
    }

    private async Task<string> ReadBytesAsync(int count)
    {
        byte[] bytes = new byte[count];
        await input.ReadExactlyAsync(bytes);
        return Encoding.Latin1.GetString(bytes);
    }
}
