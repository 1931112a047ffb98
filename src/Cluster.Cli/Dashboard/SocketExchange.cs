using System.Collections.Specialized;
using System.Globalization;
using System.Net;
using System.Text;
using System.Web;
using Cluster.Dashboard;

namespace Cluster.Cli.Dashboard;

/// <summary>
/// One HTTP/1.1 request of a browser on this machine, and its response. A request's body must have a length. A response
/// without a length ends with the connection.
/// </summary>
internal sealed class SocketExchange : PageExchange
{
    private const int MaxHeadBytes = 64 << 10;
    private const int MaxBodyBytes = 2 << 20;

    private readonly Stream _output;
    private readonly Dictionary<string, string> _headers;
    private readonly NameValueCollection _query;
    private readonly byte[] _body;
    private byte[] _head = [];

    private SocketExchange(Stream output, string method, string target, Dictionary<string, string> headers, byte[] body)
    {
        string[] parts = target.Split('?', 2);
        (_output, Method, Path, _headers, _body) = (output, method, parts[0], headers, body);
        _query = HttpUtility.ParseQueryString(parts is [_, var query] ? query : "");
    }

    public override string Method { get; }

    public string Path { get; }

    public override Stream Body => new MemoryStream(_body, writable: false);

    /// <summary>Whether the response had a length, so that another request can follow.</summary>
    public bool KeepsConnection { get; private set; }

    /// <summary>Reads the next request of a connection.</summary>
    /// <exception cref="IOException">The connection has ended.</exception>
    /// <exception cref="InvalidDataException">The request is malformed or too large.</exception>
    public static async Task<SocketExchange> ReadAsync(BufferedStream input, Stream output, CancellationToken ct)
    {
        string[] lines = await ReadHeadAsync(input, ct);
        if (lines[0].Split(' ') is not [var method, ['/', ..] target, "HTTP/1.1"])
            throw new InvalidDataException("this is not an HTTP/1.1 request");
        Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase);
        foreach (string line in lines.Skip(1))
        {
            if (line.Split(':', 2) is not [var name, var value])
                throw new InvalidDataException("a header has no value");

            // A repeated Host, Origin or length becomes a list, which no check accepts.
            headers[name] = headers.TryGetValue(name, out string? first) ? $"{first}, {value.Trim()}" : value.Trim();
        }

        string given = headers.GetValueOrDefault("Content-Length", "0");
        if (headers.ContainsKey("Transfer-Encoding")
            || !int.TryParse(given, NumberStyles.None, CultureInfo.InvariantCulture, out int length)
            || length > MaxBodyBytes) throw new InvalidDataException(
                $"a body needs a length of at most {MaxBodyBytes}");
        byte[] body = new byte[length];
        await input.ReadExactlyAsync(body, ct);
        return new SocketExchange(output, method, target, headers, body);
    }

    public override string? Header(string name) => _headers.GetValueOrDefault(name);

    public override string? Query(string name) => _query[name];

    protected override void Begin(
        HttpStatusCode status, string type, int? length, IEnumerable<KeyValuePair<string, string>> headers)
    {
        // The response to HEAD must have no body, so the body of its refusal would be taken for the next response.
        KeepsConnection = length is not null && Method != "HEAD" && Header("Connection") != "close";
        string[] lines =
        [
            $"HTTP/1.1 {(int)status} {status}",
            $"Content-Type: {type}",
            KeepsConnection ? $"Content-Length: {length}" : "Connection: close",
            .. headers.Select(static header => $"{header.Key}: {header.Value}"),
        ];
        _head = Encoding.ASCII.GetBytes(string.Join("\r\n", lines) + "\r\n\r\n");
    }

    protected override async Task WriteAsync(ReadOnlyMemory<byte> content, CancellationToken ct)
    {
        try
        {
            await _output.WriteAsync(_head.Length == 0 ? content : (byte[])[.. _head, .. content.Span], ct);
            _head = [];
        }
        catch (IOException e)
        {
            throw new BrowserGoneException(e);
        }
    }

    private static async Task<string[]> ReadHeadAsync(BufferedStream input, CancellationToken ct)
    {
        StringBuilder head = new();
        byte[] next = new byte[1];
        while (head is not [.., '\r', '\n', '\r', '\n'])
        {
            if (head.Length == MaxHeadBytes) throw new InvalidDataException("the headers are too long");
            await input.ReadExactlyAsync(next, ct);
            head.Append((char)next[0]);
        }

        return head.ToString(0, head.Length - 4).Split("\r\n");
    }
}
