namespace Cluster.Containers.Runtime;

/// <summary>
/// Stands in for a container's attached clients when none is served any more, so that its output still reaches its log.
/// </summary>
internal sealed class NullExecClient : IExecClient
{
    public IAsyncEnumerable<ExecInput> ReadAsync(CancellationToken ct) => AsyncEnumerable.Empty<ExecInput>();

    public Task WriteAsync(ContainerStream stream, ReadOnlyMemory<byte> data, CancellationToken ct) => Task.CompletedTask;
}
