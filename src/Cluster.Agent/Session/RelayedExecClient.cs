using System.Runtime.CompilerServices;
using Cluster.Agent.Runtime;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Agent.Session;

/// <summary>An exec client at the other end of a gRPC call.</summary>
internal sealed class RelayedExecClient(IAsyncStreamReader<Api.V1.ExecInput> inputs, IAsyncStreamWriter<Api.V1.ExecOutput> outputs) : IExecClient
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private Task<bool>? _next;

    public async IAsyncEnumerable<ExecInput> ReadAsync([EnumeratorCancellation] CancellationToken ct)
    {
        while (await HasNextAsync(ct))
        {
            if (ExecCodec.ToModel(inputs.Current) is { } input) yield return input;
        }
    }

    /// <summary>Discards late input. Completes when the other side has seen the end of the command.</summary>
    public async Task DrainAsync(CancellationToken ct)
    {
        while (await HasNextAsync(ct)) { }
    }

    public async Task WriteAsync(ContainerStream stream, ReadOnlyMemory<byte> data, CancellationToken ct)
    {
        Api.V1.ExecOutput output = new();
        if (stream == ContainerStream.Stderr) output.Stderr = ByteString.CopyFrom(data.Span);
        else output.Stdout = ByteString.CopyFrom(data.Span);
        await _turn.WaitAsync(ct); // a stream takes one message at a time
        try
        {
            await outputs.WriteAsync(output, ct);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// Cancelling the wait leaves the call intact; passing the token to the stream would cancel the whole call.
    /// </summary>
    private async Task<bool> HasNextAsync(CancellationToken ct)
    {
        bool hasNext = await (_next ??= inputs.MoveNext(CancellationToken.None)).WaitAsync(ct);
        _next = null;
        return hasNext;
    }
}
