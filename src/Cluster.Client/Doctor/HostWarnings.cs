using Cluster.Api.V1;
using Grpc.Core;
using NodeRecord = Cluster.Model.Objects.NodeRecord;

namespace Cluster.Client.Doctor;

/// <summary>Prints the problems of hosts on stderr, for commands that have other work to do.</summary>
internal static class HostWarnings
{
    private const int MaxNodes = 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Warns about this machine before it becomes a node.</summary>
    public static async Task WriteAsync(CliContext context, DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            CallOptions options = new(deadline: daemon.Within(Timeout), cancellationToken: ct);
            HostReport report = await daemon.CallAsync(() =>
                daemon.LocalDoctor.CheckHostAsync(new() { Quick = true }, options)
            );
            foreach (HostFinding finding in report.Findings)
            {
                await context.Error.WriteLineAsync(Visible.Value($"Warning: {finding.Problem}. Fix: {finding.Fix}."));
            }
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            // An older daemon has no checks. The command itself reports every other failure.
        }
    }

    /// <summary>Returns the notes below a list of nodes, whose columns are fixed.</summary>
    public static IEnumerable<string> OfObstructed(IEnumerable<Node> nodes) =>
        Describe(nodes.Select(static node => node.ToModel()).Where(static node => node.IsObstructed))
            .Select(static line => $"Warning: {line}");

    /// <summary>Returns the warning about the nodes without which a global service has converged, or nothing.</summary>
    public static IReadOnlyList<string> OfLeftOut(string service, IEnumerable<NodeRecord> obstructed)
    {
        string[] reasons = [.. Describe(obstructed).Select(static line => $"  {line}")];
        return reasons.Length == 0 ? [] : [$"warning: service {service} was not deployed to every node:", .. reasons];
    }

    /// <summary>Says for each of these nodes why it cannot start tasks.</summary>
    public static IEnumerable<string> Describe(IEnumerable<NodeRecord> nodes)
    {
        NodeRecord[] obstructed = [.. nodes.OrderBy(static node => node.Spec.Name, StringComparer.Ordinal)];
        foreach (NodeRecord node in obstructed.Take(MaxNodes))
        {
            string name = node.Spec.Name;
            yield return $"{name} cannot start tasks: {node.Description.TaskObstacle}. 'cluster doctor {name}' shows the fix.";
        }

        if (obstructed.Length > MaxNodes)
        {
            yield return $"{obstructed.Length - MaxNodes} more nodes cannot start tasks. 'cluster doctor --all' shows them.";
        }
    }
}
