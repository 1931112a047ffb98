namespace Cluster.Containers.Runtime;

/// <summary>Stands for the people of a container when nobody serves them any more: what it prints goes on into its log.</summary>
internal sealed class Nobody : IExecClient
{
    public IAsyncEnumerable<ExecInput> ReadAsync(CancellationToken ct) => AsyncEnumerable.Empty<ExecInput>();

    public Task WriteAsync(ContainerStream stream, ReadOnlyMemory<byte> data, CancellationToken ct) => Task.CompletedTask;
}
