using System.Security.Cryptography;
using System.Threading.Channels;
using Cluster.DockerApi.Build.BuildKit.Wire;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>The progress of one build as BuildKit reports it. One step runs at a time, and one task writes.</summary>
internal sealed class BuildProgress(TimeProvider clock)
{
    /// <summary>The build waits for a client that is this many messages behind.</summary>
    private const int MostWaiting = 256;

    private readonly Channel<StatusResponse> _news = Channel.CreateBounded<StatusResponse>(MostWaiting);
    private Vertex _step = new();

    public ChannelReader<StatusResponse> News => _news.Reader;

    public Timestamp Now => Timestamp.FromDateTimeOffset(clock.GetUtcNow());

    /// <summary>Ends the present step and begins the next.</summary>
    public async Task BeginAsync(string title, CancellationToken ct)
    {
        await EndAsync(error: "", ct);
        _step = new Vertex
        {
            Digest = "sha256:" + RandomNumberGenerator.GetHexString(64, lowercase: true), Name = title, Started = Now,
        };
        await SendAsync(new StatusResponse { Vertexes = { _step.Clone() } }, ct);
    }

    public async Task EndAsync(string error, CancellationToken ct)
    {
        if (_step.Started is null || _step.Completed is not null) return;
        (_step.Completed, _step.Error) = (Now, error);
        await SendAsync(new StatusResponse { Vertexes = { _step } }, ct);
    }

    public void MarkCached() => _step.Cached = true;

    public Task PrintAsync(ByteString output, CancellationToken ct)
    {
        VertexLog log = new() { Vertex = _step.Digest, Timestamp = Now, Stream = 1, Data = output };
        return SendAsync(new StatusResponse { Logs = { log } }, ct);
    }

    /// <summary>Reports a finished part of the present step.</summary>
    public Task ReportAsync(string text, long bytes, Timestamp started, CancellationToken ct)
    {
        VertexStatus part = new()
        {
            Id = text, Vertex = _step.Digest, Current = bytes, Started = started, Timestamp = Now, Completed = Now,
        };
        return SendAsync(new StatusResponse { Statuses = { part } }, ct);
    }

    public Task WarnAsync(string text, CancellationToken ct)
    {
        VertexWarning warning = new() { Vertex = _step.Digest, Level = 1, Text = text };
        return SendAsync(new StatusResponse { Warnings = { warning } }, ct);
    }

    public void Complete() => _news.Writer.TryComplete();

    private async Task SendAsync(StatusResponse news, CancellationToken ct)
    {
        while (await _news.Writer.WaitToWriteAsync(ct))
            if (_news.Writer.TryWrite(news)) return;
    }
}
