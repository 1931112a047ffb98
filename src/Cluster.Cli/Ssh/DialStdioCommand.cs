using System.Net.Sockets;
using System.Text;
using Cluster.Client.Ssh;

namespace Cluster.Cli.Ssh;

/// <summary><c>dial-stdio</c>: connects standard input and output to the daemon's socket, for clients behind ssh.</summary>
internal sealed class DialStdioCommand : CliCommand
{
    public DialStdioCommand(CliContext context)
        : base(context, DaemonTunnel.Verb, "Connect standard input and output to the daemon; SSH contexts run it") =>
        Hidden = true;

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string path = daemon.SocketPath ?? throw daemon.OnlyHere();
        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), ct);
        }
        catch (SocketException e)
        {
            throw new CliException(
                e.SocketErrorCode == SocketError.AccessDenied
                    ? $"permission denied at {path}: the login must be root or in the group cluster"
                    : $"clusterd is not running: nothing listens at {path}; see 'journalctl -u clusterd' there"
            );
        }

        await using NetworkStream connection = new(socket);
        Stream output = Context.OpenOutput();
        await output.WriteAsync(Encoding.ASCII.GetBytes(DaemonTunnel.Connected + "\n"), ct);

        // HTTP/2 never closes only one direction, so the end of either is the end of the connection.
        await Task.WhenAny(Context.OpenInput().CopyToAsync(connection, ct), connection.CopyToAsync(output, ct));
    }
}
