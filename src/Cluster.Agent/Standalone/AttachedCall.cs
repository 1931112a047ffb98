using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Grpc.Core;

namespace Cluster.Agent.Standalone;

/// <summary>The bidirectional call of one client that is attached to a process.</summary>
internal sealed class AttachedCall(RelayedExecClient call, AttachedClients people)
{
    /// <summary>Serves the call until the output ends.</summary>
    /// <param name="printed">The output for this client.</param>
    /// <param name="endsInput">Closes the process's input when a client that has sent input ends it or disconnects. A
    /// client that only watches closes nothing.</param>
    /// <param name="ct">Cancelled when the client disconnects.</param>
    public async Task ServeAsync(IAsyncEnumerable<AttachedClients.Printed> printed, bool endsInput, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task typing = TypeAsync(endsInput, ending.Token);
        try
        {
            await foreach ((ContainerStream stream, ReadOnlyMemory<byte> data) in printed) await call.WriteAsync(stream, data, ct);
        }
        finally
        {
            await ending.CancelAsync(); // what is read next stays for whoever ends the call
            await typing;
        }
    }

    /// <summary>Never throws.</summary>
    private async Task TypeAsync(bool endsInput, CancellationToken ct)
    {
        bool isTyping = false;
        try
        {
            await foreach (ExecInput input in call.ReadAsync(ct))
            {
                isTyping |= input is ExecInput.Typed or ExecInput.End;
                if (input is ExecInput.End) break;
                await people.TypeAsync(input, ct);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException or IOException or InvalidOperationException)
        {
            // The client has disconnected, or the process has exited.
        }

        if (endsInput && isTyping) people.EndInput();
    }
}
