using System.Globalization;
using Cluster.Model.Doctor;

namespace Cluster.Agent.Doctor;

/// <summary>What a machine knows about its place in a cluster.</summary>
public sealed record Membership
{
    /// <summary>None for a machine in no cluster.</summary>
    public NodeId NodeId { get; init; }

    public bool IsWorker { get; init; }

    /// <summary>Why the node's roles are not running; empty if they are.</summary>
    public string Error { get; init; } = "";

    /// <summary>The managers, as HOST:PORT.</summary>
    public IReadOnlyList<string> Managers { get; init; } = [];

    public bool IsConnected { get; init; }

    /// <summary>Why the last attempt to connect failed. May be empty.</summary>
    public string ConnectionError { get; init; } = "";

    /// <summary>The default value if the node has no certificate, like <see cref="NotAfterUtc"/>.</summary>
    public DateTime NotBeforeUtc { get; init; }

    public DateTime NotAfterUtc { get; init; }
}

/// <summary>Judges a node's certificate, and its connection to the managers. Pure.</summary>
internal static class MembershipChecks
{
    private const string ClockFix = "set the clock with 'timedatectl set-ntp true'";

    /// <summary>A certificate is renewed after 80 % of its lifetime at the latest.</summary>
    private const double OverdueShare = 0.9;

    public static Finding? CheckCertificate(Membership node, DateTime nowUtc)
    {
        if (node.NotAfterUtc == default)
        {
            return null;
        }

        if (nowUtc < node.NotBeforeUtc)
        {
            return Finding.Failure(
                Checks.Certificate,
                $"the node's certificate is not valid before {Format(node.NotBeforeUtc)}, and its clock shows {Format(nowUtc)}",
                $"{ClockFix}; if it is right, check the managers' clocks"
            );
        }

        string fix =
            $"if the clock is wrong, {ClockFix}; otherwise 'journalctl -u clusterd' says why the renewal fails";
        if (nowUtc > node.NotAfterUtc)
        {
            return Finding.Failure(
                Checks.Certificate,
                $"the node's certificate expired at {Format(node.NotAfterUtc)}, and its clock shows {Format(nowUtc)}",
                fix
            );
        }

        bool isOverdue = nowUtc - node.NotBeforeUtc > (node.NotAfterUtc - node.NotBeforeUtc) * OverdueShare;
        string overdue = $"the node's certificate expires at {Format(node.NotAfterUtc)}, and has not been renewed";
        return isOverdue ? Finding.Warning(Checks.Certificate, overdue, fix) : null;
    }

    /// <param name="node">The node.</param>
    /// <param name="closed">The managers that accept no connection from it.</param>
    public static Finding? CheckManagers(Membership node, IReadOnlyCollection<string> closed)
    {
        if (closed.Count == 0)
        {
            return null;
        }

        return new Finding(
            Checks.Port,
            IsFailure: closed.Count == node.Managers.Count,
            $"cannot open a TCP connection to the manager at {string.Join(", ", closed)}",
            "start clusterd there, or allow that port: 'cluster firewall allow' on the manager, and in firewalls on the path; "
                + "if that manager's address has changed, restart its clusterd with --advertise-addr"
        );
    }

    public static Finding? CheckRunning(Membership node)
    {
        if (node.Error.Length == 0)
        {
            return null;
        }

        return Finding.Failure(
            Checks.Node,
            $"the node is not running: {node.Error}",
            "remove that cause, and the node starts by itself; 'journalctl -u clusterd' has details"
        );
    }

    public static Finding NotConnected(Membership node)
    {
        string reason = node.ConnectionError.Length > 0 ? $": {node.ConnectionError.ReplaceLineEndings(" ")}" : "";
        return Finding.Failure(
            Checks.Node,
            $"the node is not connected to a manager{reason}",
            "check with 'cluster node ls' on a manager that the cluster has a leader, and still lists this node"
        );
    }

    private static string Format(DateTime utc) =>
        utc.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
}
