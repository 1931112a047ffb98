using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cluster.Api.V1;
using Cluster.Model.Objects;
using Google.Protobuf;
using Grpc.Core;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Cli.Routes;

/// <summary>
/// <c>forward</c>: leads ports of this machine to a service, through the managers. Each connection chooses its task
/// anew, so the command outlives updates of the service.
/// </summary>
internal sealed class ForwardCommand : CliCommand
{
    private const int PieceBytes = 32 << 10;

    private readonly Argument<string> _service;
    private readonly Argument<string[]> _ports;
    private readonly Lock _printing = new();

    public ForwardCommand(CliContext context)
        : base(context, "forward",
            "Forward a local TCP port to a service until Ctrl-C; the service does not need to publish the port")
    {
        _service = One("SERVICE", "Service name or id");
        _ports = OneOrMore(
            "PORT", "[ADDRESS:]LOCAL:REMOTE as in 3000:80, one number for both, or :80 for a free port; ADDRESS defaults "
                + "to 127.0.0.1");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        (IPEndPoint Local, int Remote)[] ports = [.. flags.GetRequiredValue(_ports).Select(Parse)];
        Service service = (await daemon.GetServiceAsync(flags.GetRequiredValue(_service), ct)).Service;
        List<(TcpListener Listener, int Remote)> listeners = [];
        try
        {
            foreach ((IPEndPoint local, int remote) in ports)
            {
                listeners.Add((Listen(local), remote));
                await Output.WriteLineAsync(
                    $"forwarding {listeners[^1].Listener.LocalEndpoint} to port {remote} of {service.Spec.Name}");
            }

            await Output.FlushAsync(ct);
            await await Task.WhenAny(
                listeners.Select(port => AcceptAsync(daemon, service.Id, port.Listener, port.Remote, ct)));
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            // Ctrl-C is the normal way to end.
        }
        finally
        {
            foreach ((TcpListener listener, _) in listeners) listener.Dispose();
        }
    }

    internal static (IPEndPoint Local, int Remote) Parse(string text)
    {
        int colon = text.LastIndexOf(':');
        string local = colon < 0 ? text : colon == 0 ? "0" : text[..colon];
        if (local.All(char.IsAsciiDigit)) local = $"127.0.0.1:{local}";
        return IPEndPoint.TryParse(local, out IPEndPoint? endpoint)
            && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture,
                out ushort remote) && remote > 0
            ? (endpoint, remote)
            : throw new CliException($"'{text}' is not a pair of ports: write 3000:80, 0.0.0.0:3000:80, 80 or :80");
    }

    private static TcpListener Listen(IPEndPoint local)
    {
        TcpListener listener = new(local);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException e)
        {
            throw new CliException($"cannot listen on {local}: {e.Message}");
        }
    }

    private async Task AcceptAsync(
        DaemonConnection daemon, string service, TcpListener listener, int port, CancellationToken ct)
    {
        List<Task> open = [];
        for (int turn = 0; ; turn++)
        {
            Socket client = await listener.AcceptSocketAsync(ct);
            open.RemoveAll(static connection => connection.IsCompleted);
            open.Add(ServeAsync(daemon, service, client, port, turn, ct));
        }
    }

    private async Task ServeAsync(
        DaemonConnection daemon, string service, Socket client, int port, int turn, CancellationToken ct)
    {
        using Socket owned = client;
        client.NoDelay = true;
        try
        {
            TaskRecord[] tasks = [.. (await daemon.ListTasksAsync(service, "", ct))
                .Where(static task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running })];
            if (tasks.Any(static task => task.Status.IsReady))
                tasks = [.. tasks.Where(static task => task.Status.IsReady)];
            if (tasks.Length == 0) throw new CliException("the service has no running task");
            await CarryAsync(daemon,
                new ExecStart { TaskId = tasks[turn % tasks.Length].Id.ToString(), ForwardPort = port }, client, ct);
        }
        catch (Exception e) when (e is SocketException || ct.IsCancellationRequested)
        {
            // The local program has closed its connection, or the command ends.
        }
        catch (Exception e) when (ErrorText.Describe(e) is { } reason)
        {
            lock (_printing) Context.Error.WriteLine($"cluster: {reason}");
        }
    }

    private static async Task CarryAsync(DaemonConnection daemon, ExecStart start, Socket client, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = daemon.Exec.Run(cancellationToken: ending.Token);
        await call.RequestStream.WriteAsync(new ExecInput { Start = start }, ct);
        Task sending = SendAsync();
        try
        {
            await foreach (ExecOutput output in call.ResponseStream.ReadAllAsync(ct))
            {
                if (output.Error.Length > 0) throw new CliException(output.Error);
                if (output.ExitCode != 0)
                    throw new CliException(
                        $"the node of task {start.TaskId} cannot forward ports: upgrade its clusterd");
                await client.SendAsync(output.Stdout.Memory, ct);
            }
        }
        catch (RpcException) when (ending.IsCancellationRequested)
        {
            // The local program has broken the connection.
        }
        finally
        {
            await ending.CancelAsync();
            await sending;
        }

        async Task SendAsync()
        {
            byte[] buffer = new byte[PieceBytes];
            try
            {
                while (await client.ReceiveAsync(buffer, ending.Token) is > 0 and var count)
                    await call.RequestStream.WriteAsync(
                        new ExecInput { Data = ByteString.CopyFrom(buffer, 0, count) }, ending.Token);
                await call.RequestStream.WriteAsync(new ExecInput { End = true }, ending.Token);
            }
            catch (Exception e)
                when (e is SocketException or RpcException or OperationCanceledException or InvalidOperationException)
            {
                if (e is SocketException) await ending.CancelAsync();
            }
        }
    }
}
