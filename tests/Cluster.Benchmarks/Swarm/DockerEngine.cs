using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Swarm;

/// <summary>Docker's API on one host of the lab, whether dockerd or clusterd serves it.</summary>
internal sealed class DockerEngine(string host) : IDisposable
{
    /// <summary>Both products serve version 1.41.</summary>
    private readonly HttpClient _http = new(
        new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, ct) => ConnectAsync(host, ct) }
    )
    {
        BaseAddress = new Uri("http://localhost/v1.41/"),
    };

    public async Task<JsonNode> GetAsync(string path, CancellationToken ct)
    {
        using HttpResponseMessage response = await _http.GetAsync(path, ct);
        return await ReadAsync(path, response, ct);
    }

    /// <returns>Null if the request is refused.</returns>
    public async Task<JsonNode?> TryGetAsync(string path, CancellationToken ct)
    {
        using HttpResponseMessage response = await _http.GetAsync(path, ct);
        return response.IsSuccessStatusCode ? await ReadAsync(path, response, ct) : null;
    }

    public async Task<JsonNode> PostAsync(string path, object body, CancellationToken ct)
    {
        using HttpResponseMessage response = await _http.PostAsJsonAsync(path, body, JsonSerializerOptions.Default, ct);
        return await ReadAsync(path, response, ct);
    }

    /// <summary>The tasks of a service whose containers are running.</summary>
    public async Task<List<JsonNode>> RunningTasksAsync(string service, CancellationToken ct)
    {
        string filters = $$"""{"service":["{{service}}"],"desired-state":["running"]}""";
        JsonNode tasks = await GetAsync($"tasks?filters={Uri.EscapeDataString(filters)}", ct);
        return [.. tasks.Items().Where(task => task.Text("Status", "State") == "running")];
    }

    public void Dispose() => _http.Dispose();

    private async Task<JsonNode> ReadAsync(string path, HttpResponseMessage response, CancellationToken ct)
    {
        string body = await response.Content.ReadAsStringAsync(ct);
        if (!response.IsSuccessStatusCode)
        {
            throw new HttpRequestException($"{host} responded to /{path} with {response.StatusCode}: {body}");
        }

        return JsonNode.Parse(body) ?? throw new InvalidOperationException($"{host} responded to /{path} with null");
    }

    private static async ValueTask<Stream> ConnectAsync(string host, CancellationToken ct)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(BenchmarkLab.DockerSocketOf(host)), ct);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
