namespace Cluster.Network;

/// <summary>In the namespace of a task that is about to be stopped: who comes now is not answered, not even with a refusal. Pure.</summary>
internal static class ClosedDoor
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
