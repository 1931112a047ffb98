using System.Text;
using Cluster.Network.Rules;

namespace Cluster.Network;

/// <summary>
/// Rules for the namespace of a task that is about to be stopped. They drop new connections silently, without a reset.
/// Pure.
/// </summary>
internal static class ConnectionDrainRules
{
    private const string Table = "table inet cluster_closed";

    public static string Rules { get; } = Render();

    private static string Render()
    {
        StringBuilder text = new($"{Table}\ndelete {Table}\n{Table} {{\n");
        NftText.Chain(text, "cl_closed", "type filter hook prerouting priority raw; policy accept;", [
            "iifname != \"lo\" tcp flags syn / syn,ack drop"]);
        return text.Append("}\n").ToString();
    }
}
