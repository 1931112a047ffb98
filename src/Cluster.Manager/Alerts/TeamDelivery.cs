using System.Net;
using System.Net.Sockets;
using Cluster.Control.Teams;
using Cluster.Manager.Scopes;
using Cluster.Model.Alerts;
using Cluster.Store;

namespace Cluster.Manager.Alerts;

/// <summary>
/// Holds the messages for a team's receiver to the team's rights. The leader sends them from the host's network, so it
/// checks the address of each connection: a name may resolve to another one than when the receiver was added.
/// </summary>
internal sealed class TeamDelivery(ScopedView view, ReceiverSpec receiver)
{
    /// <summary>Returns the message as the receiver may get it.</summary>
    public static AlertMessage Limit(AlertMessage message, StoreView store, ReceiverRecord receiver)
    {
        if (receiver.Teams.IsEmpty)
        {
            return message;
        }

        ScopedView view = new(store, TeamRights.ScopeOf(store, receiver.Teams));
        AlertContent content = message.Content with
        {
            Summary = view.Redact(message.Content.Summary),
            Reason = view.Redact(message.Content.Reason),
            NextCommand = view.Redact(message.Content.NextCommand),
            Related = [.. message.Content.Related.Select(summary => view.Redact(summary))],
        };
        return message with { Alert = message.Alert with { Content = content }, Team = new(view, receiver.Spec) };
    }

    /// <summary>Refuses a new receiver whose server is out of reach already.</summary>
    public static async Task<ClusterError?> CheckAsync(ScopedView view, string address, CancellationToken ct)
    {
        if (!Uri.TryCreate(address, UriKind.Absolute, out Uri? url))
        {
            return null;
        }

        int port = url.Port > 0 ? url.Port : SmtpDelivery.PortOf(url);
        return view.CheckServer(await ServerRights.ResolveAsync(url.IdnHost, ct), port, "the receiver's server");
    }

    /// <param name="target">The receiver's server, or the HTTP proxy of the daemon.</param>
    /// <exception cref="UnauthorizedAccessException">The team may not reach the server.</exception>
    public async Task<Socket> ConnectAsync(DnsEndPoint target, CancellationToken ct)
    {
        Uri url = new(receiver.Url);
        bool isDirect = target.Host.Trim('[', ']').Equals(url.IdnHost, StringComparison.OrdinalIgnoreCase);
        IPAddress[] addresses = await ServerRights.ResolveAsync(url.IdnHost, ct);
        if (view.CheckServer(addresses, isDirect ? target.Port : url.Port, "the receiver's server") is { } denial)
        {
            throw new UnauthorizedAccessException(denial.Message);
        }

        if (isDirect && addresses.Length == 0)
        {
            throw new SocketException((int)SocketError.HostNotFound);
        }

        Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await (isDirect ? socket.ConnectAsync(addresses, target.Port, ct) : socket.ConnectAsync(target, ct));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
