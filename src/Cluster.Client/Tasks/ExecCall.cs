using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Client.Tasks;

/// <summary>Runs an exec in a task's container, from the first message to the exit code.</summary>
internal static class ExecCall
{
    /// <summary>The help text for how to name a task.</summary>
    public const string TaskForm = "SERVICE.SLOT as in web.1, or a task id or id prefix, as shown by 'cluster service ps'";

    /// <param name="context">Receives the output.</param>
    /// <param name="daemon">Any manager, or the local daemon for a standalone container.</param>
    /// <param name="isLocal">Whether the target is a standalone container.</param>
    /// <param name="start">The command, and where to run it.</param>
    /// <param name="feed">Sends input once the request has been sent. Never throws.</param>
    /// <param name="ct">Cancels the call.</param>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(
        CliContext context, DaemonConnection daemon, bool isLocal, ExecStart start, Action<IClientStreamWriter<ExecInput>> feed, CancellationToken ct)
    {
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call =
            isLocal ? daemon.Containers.RunInContainer(cancellationToken: ct) : daemon.Exec.Run(cancellationToken: ct);
        try
        {
            await call.RequestStream.WriteAsync(new ExecInput { Start = start }, ct);
            feed(call.RequestStream);
            return await PrintAsync(context, call.ResponseStream, ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }
    }

    /// <summary>Starts a detached command in a standalone container.</summary>
    public static async Task LeaveAsync(DaemonConnection daemon, ExecStart start, CancellationToken ct)
    {
        CommandResponse created = await daemon.CallAsync(
            () => daemon.Containers.CreateCommandAsync(new CreateCommandRequest { Start = start }, daemon.Soon(ct)));
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = daemon.Containers.RunInContainer(cancellationToken: ct);
        await call.RequestStream.WriteAsync(new ExecInput { Start = new ExecStart { TaskId = created.Command.Id, Detached = true } }, ct);
        await call.ResponseStream.MoveNext(ct);
    }

    /// <summary>Prints the output until the exit code arrives.</summary>
    public static async Task<int> PrintAsync(CliContext context, IAsyncStreamReader<ExecOutput> answers, CancellationToken ct)
    {
        await using Stream output = context.OpenOutput(), errors = context.OpenError();
        while (await answers.MoveNext(ct))
        {
            ExecOutput answer = answers.Current;
            await output.WriteAsync(answer.Stdout.Memory, ct);
            await errors.WriteAsync(answer.Stderr.Memory, ct);
            if (answer.Error.Length > 0) throw new CliException(answer.Error);
            if (answer.HasExitCode) return answer.ExitCode;
        }

        throw new CliException("the connection to the daemon was lost during the command: it may still be running");
    }
}
