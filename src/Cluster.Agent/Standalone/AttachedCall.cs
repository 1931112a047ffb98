using Cluster.Agent.Runtime;
using Cluster.Agent.Sessions;
using Grpc.Core;

namespace Cluster.Agent.Local;

/// <summary>The call of somebody who is attached to a process, both ways.</summary>
internal sealed class AttachedCall(ExecCall call, AttachedPeople people)
{
    /// <summary>Until nothing more is printed.</summary>
    /// <param name="printed">What is for them.</param>
    /// <param name="endsInput">When who types has typed all, or has gone, nobody else types. Who only watches ends nothing.</param>
    /// <param name="ct">They have gone.</param>
    public async Task ServeAsync(IAsyncEnumerable<AttachedPeople.Printed> printed, bool endsInput, CancellationToken ct)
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
            // They have gone, or the process has.
        }

        if (endsInput && isTyping) people.EndInput();
    }
}
