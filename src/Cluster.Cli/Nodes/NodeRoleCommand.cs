using Cluster.Api.V1;

namespace Cluster.Cli.Nodes;

/// <summary>
/// <c>node promote</c> and <c>node demote</c>: change a running node's role without affecting its containers.
/// </summary>
internal sealed class NodeRoleCommand : CliCommand
{
    private readonly NodeRole _role;
    private readonly Argument<string[]> _nodes;

    private NodeRoleCommand(CliContext context, NodeRole role, string name, string description)
        : base(context, name, description)
    {
        _role = role;
        _nodes = OneOrMore("NODE", "Node name, id, id prefix or 'self'");
    }

    public static NodeRoleCommand Promote(CliContext context) => new(
        context, NodeRole.Manager, "promote", "Promote workers to managers");

    public static NodeRoleCommand Demote(CliContext context) => new(
        context, NodeRole.Worker, "demote", "Demote managers to workers, and wait until the quorum no longer counts them");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<string> promoted = [];
        foreach (string name in flags.GetRequiredValue(_nodes))
        {
            bool isChanged = await NodeChange.ApplyAsync(daemon, name, TakeRole, ct);
            string what = _role == NodeRole.Manager ? "a manager" : "a worker";
            await Output.WriteLineAsync(!isChanged ? $"Node {name} is already {what}."
                : _role == NodeRole.Manager ? $"Node {name} promoted to {what} in the cluster."
                : $"Manager {name} demoted in the cluster.");
            if (isChanged && _role == NodeRole.Manager) promoted.Add(name);
        }

        if (promoted.Count > 0) await NodeText.TellPromotionAsync(Context, promoted, ct);
        if (_role == NodeRole.Manager) return;
        await Output.FlushAsync(ct);
        foreach (string name in flags.GetRequiredValue(_nodes)) await NodeDemotion.WaitAsync(Context, daemon, name, ct);
    }

    private bool TakeRole(NodeSpec spec)
    {
        if (spec.Role == _role) return false;
        spec.Role = _role;
        return true;
    }
}
