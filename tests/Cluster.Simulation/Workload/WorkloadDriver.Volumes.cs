using Cluster.Control.Api;
using Cluster.Control.Volumes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Workload;

/// <summary>What people do in a world with volumes: they keep a few databases for long, and move them around.</summary>
internal sealed partial class WorkloadDriver
{
    /// <summary>Services 4 and 5 share a volume, and the replicas of 6 have different volumes of one name.</summary>
    private static readonly (int Replicas, string[] Volumes, int Copies)[] Databases =
    [
        (1, ["one"], 2), (1, ["tables", "log"], 3), (2, ["part-{{.Task.Slot}}"], 0), (1, ["plain"], 0),
            (1, ["both", "own"], 2),
        (1, ["both"], 0), (2, ["same"], 0),
    ];

    public void Issue(Operation operation) => _client.Issue(operation);

    public void RemoveByForce(NodeRecord node) => Issue(RemoveNode(node, force: true));

    public void Release(ServiceRecord service)
    {
        Operation release = Change(service, service.Spec, releases: true);
        _world.Data!.Promises.Allow(release.Request);
        _world.Counts.Add("data: release is requested");
        Issue(release);
    }

    /// <summary>Lets every task run on every node, and removes the nodes whose machines are gone. False: nothing was left to do.</summary>
    public bool RemoveObstacles(StoreSnapshot view)
    {
        foreach (NodeRecord node in view.Nodes)
        {
            bool isGone = _world.Agents.All(agent => agent.Id != node.Id);
            if (isGone && node.Spec.Role == NodeRole.Manager) Issue(ChangeRole(node));
            else if (isGone) RemoveByForce(node);
            else if (node.Spec.Availability != NodeAvailability.Active) Issue(SetAvailability(node, NodeAvailability.Active));
        }

        foreach (ServiceRecord service in view.Services.Where(static service => !service.Removing && service.Spec.Placement != new Placement()))
            Issue(Change(service, view, service.Spec with { Placement = new() }));
        return !IsQuiet;
    }

    /// <summary>A machine that rejoins under its name is told to remove its former node first.</summary>
    private void FreeName(AgentNode node, byte[] key) => _world.Queue.Schedule(_random.Between(1, 15), () =>
    {
        if (node.IsMember || !node.Key.AsSpan().SequenceEqual(key)) return;
        if (_world.History.Head.FindNodeByName(node.WantedName) is { } former && former.Id != _world.History.Head.FindNodeByPublicKey(
            Control.CertificateAuthority.PublicKeyDigest.Of(key).AsSpan())?.Id) RemoveByForce(former);
        FreeName(node, key);
    });

    private Operation RemoveVolume(VolumeClaim claim)
    {
        RequestId request = NewRequest();
        _world.Data!.Promises.Allow(request);
        return new(
            "volume.remove", $"remove volume {claim.Key.Volume}", request,
            tx => IdOf(VolumeCommands.Remove(tx, claim.Key.Volume, claim.NodeId), static volume => volume.Id.Value), static (_, _) => true);
    }

    private Operation? DrawForVolumes(StoreSnapshot view)
    {
        int number = _random.Next(Databases.Length);
        if (view.FindServiceByName($"db{number}") is not { } service) return Create(Database(number));
        NodeRecord node = _random.Pick([.. view.Nodes]);
        VolumeClaim? claim = view.VolumeClaimsOfService(service.Spec.Name).Where(static one => !one.NodeId.IsNone)
            .ToArray() is { Length: > 0 } all
            ? _random.Pick(all)
            : null;
        ServiceSpec spec = service.Spec;
        int copies = _random.Next(4);
        return _random.Next(100) switch
        {
            < 12 when claim is not null => OfVolume(
                "volume.move", $"move {claim.Key.Volume} to {Short.Of(node.Id)}", tx =>
                    VolumeCommands.Move(tx, claim.Key.Volume, claim.NodeId, node.Id)),
            < 16 when claim is not null => OfVolume(
                "volume.update", $"give {claim.Key.Volume} {copies} copies",
                tx => VolumeCommands.Update(
                    tx, claim.Key.Volume, claim.NodeId, copies, copies > 1 ? TimeSpan.FromSeconds(4) : null)),
            < 18 when claim is not null => RemoveVolume(claim),
            < 21 => Change(service, view, spec with { Replicas = _random.OneIn(3) ? 0 : Databases[number].Replicas }),
            < 24 => Change(service, view, spec with { ForceUpdate = spec.ForceUpdate + 1 }),
            < 28 => Change(service, view, spec with { Placement = _drafts.Changed(spec).Placement }),
            < 29 => Remove(service),
            < 31 => OfCluster(
                "service.rebalance", tx => IdOf(RebalanceCommands.Begin(tx, null), static id => id.Value)),
            < 34 => SetAvailability(node, NodeAvailability.Drain),
            < 42 => UpdateNode(node),
            < 43 when _random.OneIn(3) => RemoveNode(node),
            _ when node.Spec.Availability != NodeAvailability.Active && _random.OneIn(3) =>
                SetAvailability(node, NodeAvailability.Active),
            _ => Change(service, view, spec with { Labels = spec.Labels.With("tier", $"{_random.Next(100)}") }),
        };
    }

    private ServiceSpec Database(int number)
    {
        (int replicas, string[] volumes, int copies) = Databases[number];
        Labels labels = copies == 0
            ? Labels.Empty
            : Labels.Empty.With(CopyPolicy.CopiesLabel, $"{copies}")
            .With(CopyPolicy.EveryLabel, $"{_random.Next(2, 12)}s");
        return new()
        {
            Name = $"db{number}",
            Replicas = replicas,
            Container = new()
            {
                Image = "web:1",
                Mounts = [.. volumes.Select((name, i) => new Mount { Type = MountType.Volume, Source = name,
                    Target = $"/v{i}", VolumeLabels = labels })],
            },
            Update = new() { Order = _random.OneIn(4) ? UpdateOrder.StartFirst : UpdateOrder.StopFirst },
        };
    }

    public Operation UpdateNode(NodeRecord node, NodeSpec spec)
    {
        return new Operation(
            NodeCommands.UpdateRequest.Operation,
            $"update node {Short.Of(node.Id)} to {spec.Availability}, zone {spec.Labels.Get(ServiceDrafts.Zone)}",
            NewRequest(),
            tx => IdOf(NodeCommands.Update(tx, node.Id, node.Meta.Version, spec), row => row.Id.Value),
            (view, id) => view.GetNode(new NodeId(id))?.Spec == spec)
        {
            Object = node.Id.Value,
            Effect = ObjectState.Changes<NodeSpec>(present => present == node.Spec ? spec : null),
        };
    }

    private Operation SetAvailability(NodeRecord node, NodeAvailability availability) =>
        UpdateNode(node, node.Spec with { Availability = availability });

    private static Operation OfVolume(
        string name, string what, Func<WorkingTransaction, Result<VolumeRecord>> command) =>
        new(name, what, default, tx => IdOf(command(tx), static volume => volume.Id.Value), static (_, _) => true);

    private static Operation OfCluster(string name, Func<WorkingTransaction, Result<UInt128>> command) =>
        new(name, name, default, command, static (_, _) => true);
}
