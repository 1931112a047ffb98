using System.IO.Pipelines;
using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Proxy.RouteLogs;

/// <summary>Counts the bytes of a response's body, which Kestrel does not tell. It copies nothing.</summary>
internal sealed class CountingBody(IHttpResponseBodyFeature inner) : AsyncStream, IHttpResponseBodyFeature
{
    private CountingWriter? _writer;
    private long _streamed;

    public long Bytes => _streamed + (_writer?.Bytes ?? 0);

    public Stream Stream => this;

    public PipeWriter Writer => _writer ??= new(inner.Writer);

    public static CountingBody Install(IFeatureCollection features)
    {
        // The indexer is much cheaper than the generic methods of an interface.
        CountingBody body = new((IHttpResponseBodyFeature)features[typeof(IHttpResponseBodyFeature)]!);
        features[typeof(IHttpResponseBodyFeature)] = body;
        return body;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _streamed += buffer.Length;
        return inner.Stream.WriteAsync(buffer, cancellationToken);
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.Stream.FlushAsync(cancellationToken);

    public void DisableBuffering() => inner.DisableBuffering();

    public Task StartAsync(CancellationToken cancellationToken = default) => inner.StartAsync(cancellationToken);

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        SendFileFallback.SendFileAsync(this, path, offset, count, cancellationToken);

    public Task CompleteAsync() => inner.CompleteAsync();
}
