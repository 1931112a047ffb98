using Cluster.Model.Addresses;
using Cluster.Network.Rules;
using Microsoft.Extensions.Logging;

namespace Cluster.Network.Forwarding;

/// <summary>
/// Leaves a published port to a local program that listens on it, even for connections from the node itself. Used under
/// the network driver's lock.
/// </summary>
internal sealed partial class ListenerWatch(ILogger logger)
{
    private readonly AppliedRules _rules = new();
    private List<Listener> _known = [];

    /// <summary>This component's tables in the kernel.</summary>
    public IEnumerable<string> Tables => _rules.Tables;

    /// <param name="published">The ports that this node forwards to containers.</param>
    public void Apply(HashSet<(PortProtocol Protocol, int Port)> published)
    {
        List<Listener> listeners =
            published.Count == 0 ? [] : [.. Listener.ReadAll().Where(listener => published.Contains((listener.Protocol, listener.Port))).Distinct()
                .OrderBy(listener => listener.Protocol).ThenBy(listener => listener.Port).ThenBy(listener => NetworkAddress.From(listener.Address))];
        foreach (Listener listener in listeners.Except(_known)) LogKept(listener.Port, listener.Protocol, listener.Address.ToString());
        _known = listeners;
        _rules.Apply(listeners.Count == 0 ? ListenerRules.Removal : ListenerRules.Render(listeners, IpVersion.Known));
    }

    public void Forget() => _rules.Forget();

    [LoggerMessage(
        LogLevel.Warning,
        "port {Port} ({Protocol}) is published, but another program on this node listens on it at {Address}, and gets the connections there")]
    private partial void LogKept(int port, PortProtocol protocol, string address);
}
