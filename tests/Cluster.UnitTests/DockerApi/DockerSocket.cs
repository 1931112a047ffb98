using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.DockerApi;
using Cluster.Manager.EventLoop;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager.Raft;

namespace Cluster.UnitTests.DockerApi;

/// <summary>Docker's API on a socket of its own, with a daemon behind it that has nothing behind it; spoken to by HTTP.</summary>
internal sealed class DockerSocket : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("docker-").FullName;
    private readonly RecordedLog _log = new(static () => { });
    private readonly DockerApiServer _server;
    private readonly HttpClient _client;

    private DockerSocket(FakeDaemon daemon, TimeSpan? longestSilence)
    {
        Daemon = daemon;
        DockerApiOptions options = Options();
        _server = new DockerApiServer(options with { Connections = Connections, LongestSilence = longestSilence ?? options.LongestSilence });
        _client = new HttpClient(new SocketsHttpHandler
        {
            ConnectCallback = async (_, ct) => await ConnectAsync(ct),
        })
        {
            BaseAddress = new Uri("http://docker"),
        };
    }

    public FakeDaemon Daemon { get; }

    public ConnectionCounts Connections { get; } = new();

    /// <summary>What went wrong unforeseen stands here.</summary>
    public IReadOnlyCollection<string> Logged => _log.Lines;

    public string Path => System.IO.Path.Combine(_directory, "docker.sock");

    /// <param name="longestSilence">Null: as usual.</param>
    public static async Task<DockerSocket> OpenAsync(TimeSpan? longestSilence = null)
    {
        DockerSocket docker = new(await FakeDaemon.StartAsync(), longestSilence);
        await docker._server.StartAsync(CancellationToken.None);
        return docker;
    }

    /// <summary>Another one for the same path.</summary>
    public DockerApiServer NewServer() => new(Options());

    private DockerApiOptions Options() => new()
    {
        SocketPath = Path,
        NodeSocketPath = Daemon.Socket,
        Ids = new SystemIds(),
        TimeProvider = TimeProvider.System,
        Logger = _log.CreateLogger(""),
    };

    /// <summary>Nothing has been said yet.</summary>
    public async Task<NetworkStream> ConnectAsync(CancellationToken ct)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(Path), ct);
        return new NetworkStream(socket, ownsSocket: true);
    }

    public async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, string? body = null, params (string Name, string Value)[] headers)
    {
        using HttpRequestMessage request = new(method, path);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        foreach ((string name, string value) in headers) request.Headers.Add(name, value);
        return await SendAsync(request, CancellationToken.None);
    }

    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken ct) =>
        _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, ct);

    /// <summary>Expects success; what was answered.</summary>
    public async Task<JsonNode> GetAsync(string path) => await ReadAsync(await SendAsync(HttpMethod.Get, path));

    /// <inheritdoc cref="GetAsync"/>
    public async Task<JsonNode> PostAsync(string path, string body) => await ReadAsync(await SendAsync(HttpMethod.Post, path, body));

    /// <summary>Expects a refusal: its status and message.</summary>
    public async Task<(int Status, string Message)> RefusedAsync(HttpMethod method, string path, string? body = null)
    {
        using HttpResponseMessage response = await SendAsync(method, path, body);
        string text = await response.Content.ReadAsStringAsync();
        if (response.IsSuccessStatusCode) throw new InvalidOperationException($"{method} {path} was answered: {text}");
        return ((int)response.StatusCode, JsonNode.Parse(text)!["message"]!.GetValue<string>());
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
        await Daemon.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private static async Task<JsonNode> ReadAsync(HttpResponseMessage response)
    {
        using (response)
        {
            string text = await response.Content.ReadAsStringAsync();
            if (!response.IsSuccessStatusCode) throw new InvalidOperationException($"{(int)response.StatusCode}: {text}");
            return text.Trim().Length == 0 ? new JsonObject() : JsonNode.Parse(text)!;
        }
    }
}
