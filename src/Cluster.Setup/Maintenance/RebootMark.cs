using System.Security.Cryptography;
using System.Text;
using Cluster.Api.V1;

namespace Cluster.Setup.Maintenance;

/// <summary>
/// The label of a node that <c>node reboot</c> has not finished. It changes together with the availability, so any
/// operator's next command knows what to restore.
/// </summary>
/// <param name="Run">Identifies the set of nodes that the command was given.</param>
/// <param name="BootId">The node's boot id when the command began. Another one proves the reboot.</param>
/// <param name="Former">The availability before the drain. Unspecified if the command has not drained the node.</param>
internal sealed record RebootMark(string Run, string BootId, NodeAvailability Former = NodeAvailability.Unspecified)
{
    public const string Label = "cluster.reboot";

    private const int RunDigits = 12;

    public static string RunOf(IEnumerable<Node> nodes)
    {
        string ids = string.Join(',', nodes.Select(static node => node.Id).Order(StringComparer.Ordinal));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(ids)))[..RunDigits];
    }

    public static RebootMark? Of(NodeSpec spec) =>
        spec.Labels.GetValueOrDefault(Label, "").Split(',') is [var run, var bootId, var former]
        && Enum.TryParse(former, out NodeAvailability availability)
            ? new RebootMark(run, bootId, availability)
            : null;

    /// <summary>Returns the nodes that the same command has left unfinished, or all if there was no such command.</summary>
    public static Node[] FindUnfinished(IReadOnlyList<Node> wanted)
    {
        string run = RunOf(wanted);
        Node[] unfinished = [.. wanted.Where(node => Of(node.Spec)?.Run == run)];
        return unfinished.Length > 0 ? unfinished : [.. wanted];
    }

    /// <summary>Drains a marked node, and notes what it was.</summary>
    public static void Drain(NodeSpec spec)
    {
        if (spec.Availability != NodeAvailability.Drain && Of(spec) is { } mark)
        {
            (mark with { Former = spec.Availability }).WriteTo(spec);
            spec.Availability = NodeAvailability.Drain;
        }
    }

    /// <summary>Undoes <see cref="Drain"/>, unless somebody has chosen another availability meanwhile.</summary>
    public static void Restore(NodeSpec spec)
    {
        if (Of(spec) is not { Former: not NodeAvailability.Unspecified } mark)
        {
            return;
        }

        if (spec.Availability == NodeAvailability.Drain)
        {
            spec.Availability = mark.Former;
        }

        (mark with { Former = NodeAvailability.Unspecified }).WriteTo(spec);
    }

    public static void Remove(NodeSpec spec)
    {
        Restore(spec);
        spec.Labels.Remove(Label);
    }

    public void WriteTo(NodeSpec spec) => spec.Labels[Label] = $"{Run},{BootId},{Former}";
}
