using System.Runtime.InteropServices;
using Cluster.Backups.Catalog;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Backups.Restoring;

/// <summary>Finds the nodes that a restore uses: it waits for them, or imagines them for a dry run.</summary>
internal sealed class NewNodes(DaemonConnection daemon, CliContext context, SavedState state, RestoreOptions options)
{
    private readonly RestoredCluster _cluster = new(daemon, context);

    public bool IsOld(NodeRecord node) => state.Nodes.Any(old => old.Id == node.Id);

    /// <summary>Returns the new nodes that can run tasks, once there are enough.</summary>
    public async Task<IReadOnlyList<NodeRecord>> WaitAsync(CancellationToken ct)
    {
        string told = "";
        while (true)
        {
            List<NodeRecord> joined = (await _cluster.ListNodesAsync(ct)).FindAll(node => !IsOld(node));
            List<NodeRecord> ready = joined.FindAll(IsUsable);
            string[] absent = [.. options.Map.Values.Except(ready.Select(static node => node.Name))];
            if (ready.Count >= options.Nodes && absent.Length == 0)
            {
                return ready;
            }

            // This machine needs only a moment, and no command.
            bool isStarting = joined.Exists(static node =>
                node is { Manager: not null, Status.State: NodeState.Unknown }
            );
            string names = absent.Length > 0 ? $"; missing: {string.Join(", ", absent)}" : "";
            int wanted = Math.Max(options.Nodes, ready.Count + absent.Length);
            string news = $"Waiting for nodes: {ready.Count} of {wanted} are ready and active{names}";
            if (!isStarting && news != told)
            {
                await (told.Length == 0 ? PrintJoinCommandAsync(ct) : Task.CompletedTask);
                await context.Output.WriteLineAsync(news);
                told = news;
            }

            await Task.Delay(RestoredCluster.PollPeriod, context.Time, ct);
        }
    }

    /// <summary>Completes the nodes that exist with this machine as the manager, and with workers.</summary>
    public IReadOnlyList<NodeRecord> Imagine(IEnumerable<NodeRecord> present)
    {
        List<NodeRecord> nodes = [.. present.Where(node => !IsOld(node) && IsUsable(node))];
        if (nodes.Count == 0)
        {
            string name = options.Node.Name.Length > 0 ? options.Node.Name : Environment.MachineName;
            nodes.Add(Imagine(name, NodeRole.Manager, options.Node.AdvertiseAddress));
        }

        foreach (string name in options.Map.Values.Except(nodes.Select(static node => node.Name)).ToArray())
        {
            nodes.Add(Imagine(name, NodeRole.Worker, address: ""));
        }

        while (nodes.Count < options.Nodes)
        {
            nodes.Add(Imagine($"(node {nodes.Count + 1})", NodeRole.Worker, address: ""));
        }

        return nodes;
    }

    private static bool IsUsable(NodeRecord node) =>
        node is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active };

    private static NodeRecord Imagine(string name, NodeRole role, string address) =>
        new()
        {
            Id = default,
            Spec = new NodeSpec { Name = name, Role = role },
            Description = new NodeDescription
            {
                Os = "linux",
                Architecture = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64",
            },
            Status = new NodeStatus { Address = address },
            Certificate = new NodeCertificate([], [], role),
        };

    private async Task PrintJoinCommandAsync(CancellationToken ct)
    {
        Api.V1.GetJoinTokensResponse tokens = await daemon.CallAsync(() =>
            daemon.Control.GetJoinTokensAsync(new(), daemon.Soon(ct))
        );
        await context.Output.WriteLineAsync(
            "Run this on each other machine:\n\n"
                + $"    cluster node join --token {tokens.Worker} {tokens.ManagerAddress}\n"
        );
    }
}
