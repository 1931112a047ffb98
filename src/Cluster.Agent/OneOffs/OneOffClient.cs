using System.Runtime.CompilerServices;
using Cluster.Agent.Runtime;
using Grpc.Core;

namespace Cluster.Agent.OneOffs;

/// <summary>
/// Stands between the container of a one-off task and its only client. Once the client has gone, output is discarded,
/// so that the container never blocks while it is stopped. Thread-safe.
/// </summary>
internal sealed class OneOffClient : IExecClient
{
    private readonly TaskCompletionSource<Attachment?> _attachment = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly TaskCompletionSource _sized = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _gone = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when a client has attached, or none can any more.</summary>
    public Task Settled => _attachment.Task;

    /// <summary>Completes when the container's terminal, if it has one, has the client's size.</summary>
    public Task Sized => _sized.Task;

    public Task Gone => _gone.Task;

    /// <param name="leaving">Cancelled when the client must no longer be read or written.</param>
    /// <returns>False if the task has or had a client.</returns>
    public bool TryAttach(IExecClient client, TerminalSize? terminal, CancellationToken leaving)
    {
        bool isFirst = _attachment.TrySetResult(new Attachment(client, terminal, leaving));
        if (isFirst && terminal is null)
        {
            _sized.TrySetResult();
        }

        return isFirst;
    }

    public void Started() => _started.TrySetResult();

    public void Leave()
    {
        _attachment.TrySetResult(null);
        _gone.TrySetResult();
    }

    public async IAsyncEnumerable<ExecInput> ReadAsync([EnumeratorCancellation] CancellationToken ct)
    {
        if (await _attachment.Task.WaitAsync(ct) is not { } attachment)
        {
            yield break;
        }

        try
        {
            if (attachment.Terminal is { } size)
            {
                yield return new ExecInput.Resized(size);
            }
        }
        finally
        {
            _sized.TrySetResult();
        }

        await _started.Task.WaitAsync(ct);
        await foreach (ExecInput input in attachment.Client.ReadAsync(ct))
        {
            yield return input;
        }
    }

    public async Task WriteAsync(ContainerStream stream, ReadOnlyMemory<byte> data, CancellationToken ct)
    {
        if (Gone.IsCompleted || await _attachment.Task.WaitAsync(ct) is not { } attachment)
        {
            return;
        }

        try
        {
            await attachment.Client.WriteAsync(stream, data, attachment.Leaving);
        }
        catch (Exception e)
            when (e is RpcException or IOException or InvalidOperationException or OperationCanceledException)
        {
            Leave();
        }
    }

    private sealed record Attachment(IExecClient Client, TerminalSize? Terminal, CancellationToken Leaving);
}
