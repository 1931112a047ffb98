namespace Cluster.Network;

/// <summary>
/// Rules for the namespace of a task that is about to be stopped. They drop new connections silently, without a reset.
/// Pure.
/// </summary>
internal static class ConnectionDrainRules
{
    public const string Rules = """
        table inet cluster_closed
        delete table inet cluster_closed
        table inet cluster_closed {
            chain closed {
                type filter hook prerouting priority raw; policy accept;
                iifname != "lo" tcp flags syn / syn,ack drop
            }
        }

        """;
}
