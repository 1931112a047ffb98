using Cluster.Api.V1;
using Cluster.Cli.Terminals;
using Cluster.Client.Tasks;
using Grpc.Core;

namespace Cluster.Cli.Containers;

/// <summary>
/// Runs a standalone container in the foreground: it forwards input and shows output until the container exits.
/// </summary>
internal static class ContainerScreen
{
    /// <summary>The signal that a terminal sends on Ctrl-C.</summary>
    private const string Interrupt = "SIGINT";

    /// <param name="context">Receives the container's output.</param>
    /// <param name="daemon">The local daemon.</param>
    /// <param name="id">The container's id.</param>
    /// <param name="typed">The container's input.</param>
    /// <param name="beginAsync">Called once no output can be missed, because the container may exit and be removed
    /// immediately.</param>
    /// <param name="ct">Interrupts the container.</param>
    /// <returns>The container's exit code, or 0 if the user detaches.</returns>
    public static async Task<int> ShowAsync(
        CliContext context, DaemonConnection daemon, string id, TypedInput typed, Func<Task> beginAsync, CancellationToken ct)
    {
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = daemon.Containers.AttachContainer(cancellationToken: CancellationToken.None);
        await call.RequestStream.WriteAsync(new ExecInput { Start = new ExecStart { TaskId = id } }, ct);
        await call.ResponseStream.MoveNext(ct);
        await beginAsync();
        await using CancellationTokenRegistration interrupted = ct.Register(() => _ = StopAsync(daemon, id));
        if (typed.Size is { } size) await call.RequestStream.WriteAsync(new ExecInput { Terminal = size }, CancellationToken.None);
        typed.Feed(call.RequestStream);
        try
        {
            return await ExecCall.PrintAsync(context, call.ResponseStream, typed.Left);
        }
        catch (Exception e) when (typed.Left.IsCancellationRequested && e is OperationCanceledException or RpcException)
        {
            return 0; // it runs on
        }
    }

    /// <summary>Never throws. The code that waits for the container's exit sees any failure.</summary>
    private static async Task StopAsync(DaemonConnection daemon, string id)
    {
        try
        {
            await daemon.Containers.StopContainerAsync(new StopContainerRequest { Container = id, Signal = Interrupt });
        }
        catch (RpcException)
        {
            // The container has already exited.
        }
    }
}
