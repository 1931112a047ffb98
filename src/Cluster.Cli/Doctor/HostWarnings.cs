using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Doctor;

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
    public static IEnumerable<string> OfObstructed(IEnumerable<Node> nodes)
    {
        Node[] obstructed =
        [
            .. nodes
                .Where(static node => node is { Status.State: NodeState.Ready, Description.TaskObstacle.Length: > 0 })
                .OrderBy(static node => node.Spec.Name, StringComparer.Ordinal),
        ];
        foreach (Node node in obstructed.Take(MaxNodes))
        {
            string name = node.Spec.Name;
            yield return $"Warning: {name} cannot start tasks: {node.Description.TaskObstacle}. 'cluster doctor {name}' shows the fix.";
        }

        if (obstructed.Length > MaxNodes)
        {
            yield return $"Warning: {obstructed.Length - MaxNodes} more nodes cannot start tasks. 'cluster doctor --all' shows them.";
        }
    }
}
