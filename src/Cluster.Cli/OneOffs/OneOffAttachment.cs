using Cluster.Api.V1;
using Cluster.Cli.Terminals;
using Grpc.Core;
using ProgramExit = Cluster.Model.States.ProgramExit;

namespace Cluster.Cli.OneOffs;

/// <summary>
/// Attaches to a prepared one-off task, which starts its command, and carries input and output until it exits. The node
/// stops the command when the call ends, so the call is never repeated.
/// </summary>
internal sealed class OneOffAttachment(CliContext context, DaemonConnection daemon, string taskId)
{
    /// <summary>What a shell reports for a program that wrote to a closed pipe.</summary>
    private const int BrokenPipe = 141;

    private const string Lost =
        "the connection was lost during the command, so its result is unknown: the node stops it if it is still running";

    /// <summary>How long the command has to exit after Ctrl-C, before it is stopped like any task.</summary>
    private static readonly TimeSpan InterruptTimeout = TimeSpan.FromSeconds(10);

    /// <param name="interrupted">Cancelled by Ctrl-C, unless the command has the terminal and so gets the key.</param>
    /// <returns>The command's exit code.</returns>
    public async Task<int> RunAsync(bool hasTerminal, CancellationToken interrupted)
    {
        interrupted.ThrowIfCancellationRequested();
        using CancellationTokenSource ending = new(Timeout.InfiniteTimeSpan, context.Time);
        using TypedInput typed = new(context, isInteractive: true, hasTerminal);
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = daemon.Exec.Run(cancellationToken: ending.Token);
        Task interrupting = ForwardInterruptAsync(ending, interrupted);
        try
        {
            ExecStart start = new()
            {
                TaskId = taskId,
                Attach = true,
                Terminal = typed.Size,
            };
            await call.RequestStream.WriteAsync(new ExecInput { Start = start }, ending.Token);
            typed.Feed(call.RequestStream);
            return await PrintAsync(call.ResponseStream, ending.Token);
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.Internal)
        {
            throw new CliException(Lost);
        }
        finally
        {
            await ending.CancelAsync();
            await interrupting;
        }
    }

    private async Task<int> PrintAsync(IAsyncStreamReader<ExecOutput> responses, CancellationToken ct)
    {
        CancellationToken unread = context.WhenUnread();
        await using Stream output = context.OpenOutput();
        await using Stream errors = context.OpenError();
        while (await responses.MoveNext(ct))
        {
            ExecOutput response = responses.Current;
            if (!response.Stdout.IsEmpty && unread.IsCancellationRequested)
            {
                return BrokenPipe;
            }

            await output.WriteAsync(response.Stdout.Memory, ct);
            await errors.WriteAsync(response.Stderr.Memory, ct);
            if (response.Error.Length > 0)
            {
                throw new CliException(response.Error, ProgramExit.OfFailedStart(response.Error));
            }

            if (response.HasExitCode)
            {
                return response.ExitCode;
            }
        }

        throw new CliException(Lost);
    }

    /// <summary>Never throws. Returns when the attachment has ended, or is about to.</summary>
    private async Task ForwardInterruptAsync(CancellationTokenSource ending, CancellationToken interrupted)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(
            ending.Token,
            interrupted
        );
        await Task.Delay(Timeout.InfiniteTimeSpan, context.Time, either.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (ending.IsCancellationRequested)
        {
            return;
        }

        ending.CancelAfter(InterruptTimeout);
        try
        {
            using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = daemon.Exec.Run(
                cancellationToken: ending.Token
            );
            ExecStart signal = new() { TaskId = taskId, Signal = "SIGINT" };
            await call.RequestStream.WriteAsync(new ExecInput { Start = signal }, ending.Token);
            await call.ResponseStream.MoveNext(ending.Token);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or InvalidOperationException)
        {
            // The command has not started yet, or has just exited. The timeout covers both.
        }
    }
}
