using System.Globalization;

namespace Cluster.UnitTests.Routes.Isolation;

/// <summary>Generates requests that carry their visitor's name in every part, and unusual bytes in some.</summary>
internal sealed class RequestGenerator(int seed, bool isHttp2, bool hasWebSockets)
{
    /// <summary>The header that names the visitor. It never has unusual bytes.</summary>
    public const string VisitorHeader = "x-visitor";

    private static readonly string[] UnusualText =
    [
        "\u00c3\u00a9",
        "\u00c4\u008d\u00c4\u008a",
        "\u0080",
        "\u0085",
        "\u00ff",
        "\0",
        "\t",
        "\r",
        "\n",
        "\u007f",
        " ",
        "#",
        "?",
        "%",
        "%0d%0a",
        "%C3%A9",
        "\\",
        "@",
        " HTTP/1.1\r\nx-injected: ",
    ];

    private readonly Random _random = new(seed);

    public RawRequest Next(string visitor)
    {
        string path = Pick("/", "/api/") + Text(visitor, percent: 15);
        RawRequest request = new(
            Pick("GET", "POST", "PUT", $"X{Unusual(percent: 15)}X"),
            $"{path}?q={Text(visitor, percent: 30)}"
        )
        {
            Scheme = "https" + Unusual(percent: 2),
            Host = $"{visitor}{Unusual(percent: 5)}x.org{Pick("", ":443")}",
            Headers =
            [
                new(VisitorHeader, visitor),
                new("cookie", $"session={Text(visitor)}; task={Text(visitor)}"),
                new("referer", Text(visitor)),
                new("content-disposition", $"attachment; filename={Text(visitor)}"),
                new("x-forwarded-prefix", Text(visitor)),
                new("x-option", Text(visitor)),
                new($"x-{Text(visitor).Replace(':', '-').ToLowerInvariant()}", visitor),
            ],
        };
        return _random.Next(4) switch
        {
            0 => WithBody(request, visitor),
            1 when hasWebSockets => AsWebSocket(request),
            _ => request,
        };
    }

    private static RawRequest AsWebSocket(RawRequest request) =>
        request with
        {
            Method = "CONNECT",
            Headers = [new(":protocol", "websocket"), .. request.Headers],
        };

    private RawRequest WithBody(RawRequest request, string visitor)
    {
        request = request with
        {
            Body = Text(visitor, percent: 50),
            Trailers = [new("x-trailer", Text(visitor, percent: 30))],
        };
        if (_random.Next(2) == 0)
        {
            return request;
        }

        RawHeader length = new("content-length", request.Body.Length.ToString(CultureInfo.InvariantCulture));
        return request with { Headers = [.. request.Headers, length] };
    }

    /// <summary>The length varies, so that a part lies where other parts of earlier requests lay in a buffer.</summary>
    private string Text(string visitor, int percent = 8) =>
        visitor + Unusual(percent) + string.Concat(Enumerable.Repeat(visitor, _random.Next(1, 12)));

    private string Unusual(int percent)
    {
        if (_random.Next(100) >= percent)
        {
            return "";
        }

        string anyByte = ((char)_random.Next(256)).ToString();
        string text = Pick(anyByte, Pick(UnusualText));

        // In HTTP/1.1 a line feed ends a part instead of being in it.
        return isHttp2 ? text : text.Replace('\n', '\r');
    }

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];
}
