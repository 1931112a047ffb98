using Cluster.Control.Api;
using Cluster.Control.CertificateAuthority;
using Cluster.Control.Volumes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.Managers;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Testing.Histories;

namespace Cluster.Simulation.Workload;

/// <summary>
/// What people do with the cluster: found it, join nodes, create, scale, change, roll back and remove services, drain, label and remove nodes.
/// </summary>
internal sealed partial class WorkloadDriver
{
    private const int MostServices = 7;

    /// <summary>The leader takes a member that it has heard lately to be there; until it knows better nobody who looks demotes another.</summary>
    private static readonly TimeSpan LossIsSeenAfter = TimeSpan.FromSeconds(2);

    private readonly SimulationWorld _world;
    private readonly Random _random;
    private readonly Client _client;
    private readonly ServiceDrafts _drafts;
    private readonly SharedObjects _shared;
    private readonly StackFiles _stacks;
    private readonly MigratedStack? _migrated;
    private readonly SimulatedIssuer _issuer = new();
    private readonly JoinSecrets _secrets;
    private readonly HashSet<string> _released = [];
    private int _lastService;

    public WorkloadDriver(SimulationWorld world, Random random)
    {
        (_world, _random) = (world, random);
        _client = new Client(world, new Random(random.Next()));
        _drafts = new ServiceDrafts(new Random(random.Next()));
        _shared = new SharedObjects(world, new Random(random.Next()));
        _stacks = new StackFiles(world, _shared, new Random(random.Next()));
        _secrets = new JoinSecrets(world.Ids.Next(), world.Ids.Next());
        if (world.HasMigrations) _migrated = new MigratedStack(world, new Random(random.Next()));
    }

    /// <summary>Operations of services and nodes so far, without founding and joining.</summary>
    public int Operations { get; private set; }

    /// <summary>Promotions and demotions that have no answer yet.</summary>
    public int OpenRoleChanges { get; private set; }

    public bool IsQuiet => _client.Outstanding == 0;

    /// <summary>Whether somebody has given up data that the service waits for.</summary>
    public bool HasReleased(string service) => _released.Contains(service);

    public void FoundAndJoin()
    {
        Found();
        foreach (AgentNode node in _world.Agents.Skip(1)) JoinLater(node, _random.OneIn(4) ? _random.Between(5, 120) : _random.Between(0.5, 10));
    }

    public void Start()
    {
        PlanNext();
        PlanRead();
        if (_world.HasReleases) PlanVisits();
        _migrated?.Start();
        PlanNodeChange();
    }

    public void CreateService(ServiceSpec spec) => _client.Issue(Create(spec));

    /// <summary>With a key of its own; asked again and again with the same key it stays one node.</summary>
    public void JoinLater(AgentNode node, TimeSpan delay) => _world.Queue.Schedule(delay, () =>
    {
        if (node.IsMember) return;
        if (_world.Volumes is not null) FreeName(node, node.Key);
        bool isManager = node.Endpoint.Number < _world.Plan.Managers;
        AdmissionRequest request = new()
        {
            SubjectPublicKeyInfoDer = node.Key,
            TokenSecret = isManager ? _secrets.Manager : _secrets.Worker,
            Description = node.Description with { Hostname = node.WantedName },
            Address = node.Name,
        };
        NodeSpec joined = new() { Name = request.Description.Hostname, Role = isManager ? NodeRole.Manager : NodeRole.Worker };
        _client.Issue(new Operation(
            "node.join",
            $"{node.Name} joins",
            default,
            tx => IdOf(Admit(tx, request), record => record.Id.Value),
            (view, id) => view.GetNode(new NodeId(id)) is not { } row
                || row.Certificate.PublicKeyDigest.AsSpan().SequenceEqual(PublicKeyDigest.Of(request.SubjectPublicKeyInfoDer.Span).AsSpan()))
        {
            IsStubborn = true,
            Effect = state => HistoryStep<ObjectState>.To(state.Spec is null ? new(joined) : state),
            Succeeded = id => node.Joined(new NodeId(id)),
        });
    });

    /// <summary>
    /// A forced new cluster has made workers of managers, also of one that has not heard yet that it is in: its people are told so, and take the
    /// other token.
    /// </summary>
    private Result<NodeRecord> Admit(WorkingTransaction transaction, AdmissionRequest request)
    {
        // The histories of clients know no join that renames the node which has left.
        if (transaction.FindNodeByName(request.Description.Hostname) is { Status.HasLeft: true })
            return ClusterError.FailedPrecondition("the former node has yet to be removed");
        Result<NodeRecord> admitted = NodeAdmission.Admit(transaction, request, _issuer, _world.Ids);
        return admitted.Error is { Kind: ErrorKind.FailedPrecondition } && request.TokenSecret == _secrets.Manager
            ? NodeAdmission.Admit(transaction, request with { TokenSecret = _secrets.Worker }, _issuer, _world.Ids)
            : admitted;
    }

    /// <summary>A manager says which member of the group it is.</summary>
    public void Announce(NodeId node, ulong incarnation, ulong member, string address, Action ended) => _client.Issue(new Operation(
        "manager.announce",
        $"{address} announces itself as member {member:x}",
        default,
        tx => IdOf(ManagerCommands.Announce(tx, node, incarnation, new ManagerInfo(member, address, _world.FeatureLevel)), record => record.Id.Value),
        (_, _) => true)
    {
        Ended = ended,
    });

    /// <summary>One manager is left: people make others, most of the time.</summary>
    public void ManagersLost()
    {
        foreach (ManagerMachine machine in _world.Managers.Where(m => m.Endpoint.Number < _world.Plan.Managers))
        {
            if (!_random.OneIn(3)) _world.Queue.Schedule(_random.Between(2, 40), () => Promote(machine));
        }
    }

    private void Promote(ManagerMachine machine)
    {
        if (_world.History.Head.GetNode(_world.AgentOf(machine).Id) is { Spec.Role: NodeRole.Worker } node) _client.Issue(ChangeRole(node));
    }

    /// <summary>The first node is the first manager's, and has an agent as every node.</summary>
    private void Found()
    {
        AgentNode first = _world.Agents[0];
        ClusterInit init = new()
        {
            ClusterId = new ClusterId(_world.Ids.Next()),
            Spec = _world.Plan.Cluster,
            Root = new RootAuthority([1, 2, 3], [4, 5, 6]),
            JoinSecrets = _secrets,
            NodeId = new NodeId(_world.Ids.Next()),
            PublicKeyDigest = PublicKeyDigest.Of(first.Key),
            CertificateDer = [.. first.Key],
            NodeSpec = new NodeSpec { Name = first.WantedName },
            Description = first.Description,
            Manager = new ManagerInfo(_world.Managers[0].Member.Value, _world.Managers[0].Address, _world.FeatureLevel),
        };
        _client.Issue(new Operation(
            "cluster.init", "found the cluster", default, tx => IdOf(ClusterCommands.Init(tx, init), _ => init.NodeId.Value), (view, id) =>
                view.Cluster is not null && view.GetNode(new NodeId(id)) is not null)
        {
            IsStubborn = true,
            Effect = state => HistoryStep<ObjectState>.To(state.Spec is null ? new(init.NodeSpec with { Role = NodeRole.Manager }) : state),
            Succeeded = id => first.Joined(new NodeId(id)),
        });
    }

    private void PlanNext() => _world.Queue.Schedule(_random.Around(_world.Plan.OperationPeriod), () =>
    {
        if (_world.IsCalm) return;
        if (_world.History.Head.Cluster is not null && Draw(_world.History.Head) is { } operation)
        {
            Operations++;
            _client.Issue(operation);
        }

        PlanNext();
    });

    /// <summary>What the operator sees is the committed state, which may be another one when the operation arrives.</summary>
    private Operation? Draw(StoreSnapshot view)
    {
        if (_world.Traffic is not null) return DrawForScaling(view);
        if (_world.Volumes is not null) return DrawForVolumes(view);
        if (_world.HasReleases) return DrawForReleases(view);
        if (_migrated is not null) return DrawForMigrations(_migrated, view);
        if ((_shared.Draw(view) ?? _stacks.Draw(view)) is { } other) return other;
        ServiceRecord[] services = [.. view.Services.Where(s => !s.Removing)];
        NodeRecord[] nodes = [.. view.Nodes];
        ServiceRecord? service = services.Length == 0 ? null : _random.Pick(services);
        int dice = _random.Next(100);
        if (service is null || (dice < 22 && services.Length < MostServices)) return Create(view);
        return dice switch
        {
            < 50 => Scale(service),
            < 62 => Change(service, view),
            < 66 => RollBack(service),
            < 76 => Remove(service),
            < 80 when _world.Plan.ChangesMembers && Seated(view) is { } seated => ChangeRole(seated),
            < 82 when view.Cluster is { } cluster => ChangeSettings(cluster),
            < 97 => UpdateNode(_random.Pick(nodes)),
            _ => RemoveNode(_random.Pick(nodes)),
        };
    }

    /// <summary>Between deployments, people do what adds tasks: they scale services, and drain and activate nodes.</summary>
    private Operation DrawForMigrations(MigratedStack stack, StoreSnapshot view)
    {
        ServiceRecord[] scalable = [.. view.Services.Where(static service => service.Spec.Mode == ServiceMode.Replicated)];
        if (scalable.Length == 0 || _random.OneIn(6)) return stack.Draw(view);
        if (_random.OneIn(2)) return Scale(_random.Pick(scalable));
        return SetAvailability(_random.Pick([.. view.Nodes]), _random.OneIn(4) ? NodeAvailability.Drain : NodeAvailability.Active);
    }

    private Operation Create(StoreSnapshot view)
    {
        // A name that was given up is taken again at once, while the tasks of before still stop.
        string? free = view.Services.FirstOrDefault(service => service.Removing && view.FindServiceByName(service.Spec.Name) is null)?.Spec.Name;
        return Create(_shared.Use(_drafts.New(free ?? $"svc{++_lastService}"), view));
    }

    private Operation Create(ServiceSpec spec)
    {
        MadeSpec made = new(spec);
        return new Operation(
            ServiceCommands.CreateRequest.Operation,
            $"create {spec.Name} with {(spec.Mode.IsGlobal() ? "global" : $"{spec.Replicas}")} replicas of {spec.Container.Image}",
            NewRequest(),
            tx => IdOf(ServiceCommands.Create(tx, spec, _world.Ids), made.Take),
            (view, id) => view.GetService(new ServiceId(id)) is { Removing: false } row && made.IsThatOf(row))
        {
            Effect = state => ObjectState.Becomes(made.Spec)(state),
        };
    }

    /// <summary>
    /// The command line reads the newest version and tries again when it was not the newest any more; that comes to reading it here.
    /// </summary>
    private Operation Scale(ServiceRecord service)
    {
        int replicas = _drafts.Replicas();
        if (service.Spec.Mode.IsGlobal()) replicas = service.Spec.Replicas;
        return new Operation(
            ServiceCommands.UpdateRequest.Operation,
            $"scale {service.Spec.Name} to {replicas}",
            NewRequest(),
            tx =>
            {
                ServiceRecord present = tx.GetService(service.Id) ?? service;
                return IdOf(
                    ServiceCommands.Update(tx, service.Id, present.Meta.Version, present.Spec with { Replicas = replicas }), row => row.Id.Value);
            },
            (view, id) => view.GetService(new ServiceId(id))?.Spec.Replicas == replicas)
        {
            Object = service.Id.Value,
            Effect = ObjectState.Changes<ServiceSpec>(present => present with { Replicas = replicas }),
        };
    }

    private Operation Change(ServiceRecord service, StoreSnapshot view)
    {
        ValueList<PortSpec> ofNodes = service.Spec.Ports.Where(port => port.Mode == PublishMode.Host).ToValueList();
        return Change(service, view, _random.OneIn(5)
            ? _shared.Use(service.Spec with { Ports = ofNodes }, view) : _drafts.Changed(service.Spec));
    }

    /// <summary>In a world with volumes, VolumeOperator decides about releases.</summary>
    private Operation Change(ServiceRecord service, StoreSnapshot view, ServiceSpec spec) =>
        Change(service, spec, releases: _world.Volumes is null && WaitsForRemovedNode(view, service));

    private Operation Change(ServiceRecord service, ServiceSpec spec, bool releases)
    {
        MadeSpec made = new(spec);
        if (releases) _released.Add(service.Spec.Name);
        return new Operation(
            ServiceCommands.UpdateRequest.Operation,
            $"update {service.Spec.Name} from v{service.Meta.Version}{(releases ? " and release its volumes" : "")}",
            NewRequest(),
            tx => IdOf(ServiceCommands.Update(tx, service.Id, service.Meta.Version, spec, releases), made.Take),
            (view, id) => made.IsThatOf(view.GetService(new ServiceId(id))))
        {
            Object = service.Id.Value,
            Effect = ObjectState.Changes<ServiceSpec>(present => present == service.Spec ? made.Spec : null),
        };
    }

    private static bool WaitsForRemovedNode(StoreSnapshot view, ServiceRecord service) =>
        view.VolumeClaimsOfService(service.Spec.Name).Any(claim => VolumeClaims.IsOfRemovedNode(view, claim)
            && view.TasksOfSlot(service.Id, claim.Key.Slot).Any(static task => task is { DesiredState: <= TaskState.Running, NodeId.IsNone: true }));

    private Operation RollBack(ServiceRecord service)
    {
        Revision[] kept = [.. _world.History.Head.RevisionsOf(service.Id.Value)];
        Revision? revision = kept.Length > 0 && _random.OneIn(2) ? _random.Pick(kept) : null;
        MadeSpec made = new(revision is null ? service.PreviousSpec : revision.Services[0] with { Replicas = service.Spec.Replicas });
        return new Operation(
            ServiceCommands.RollbackRequest.Operation,
            $"roll back {service.Spec.Name} from v{service.Meta.Version} to revision {revision?.Key.Number}",
            NewRequest(),
            tx => IdOf(ServiceCommands.Rollback(tx, service.Id, service.Meta.Version, revision?.Key.Number ?? 0), made.Take),
            (view, id) => made.IsThatOf(view.GetService(new ServiceId(id))))
        {
            Object = service.Id.Value,
            Effect = ObjectState.Changes<ServiceSpec>(present => present == service.Spec ? made.Spec : null),
        };
    }

    private Operation Remove(ServiceRecord service)
    {
        return new Operation(
            ServiceCommands.RemoveRequest.Operation,
            $"remove {service.Spec.Name}",
            NewRequest(),
            tx => IdOf(ServiceCommands.Remove(tx, service.Id), id => id.Value),
            (view, id) => view.GetService(new ServiceId(id)) is null or { Removing: true })
        {
            Object = service.Id.Value,
            Effect = ObjectState.Becomes(null),
        };
    }

    private Operation UpdateNode(NodeRecord node)
    {
        NodeAvailability availability = _random.OneIn(2)
            ? node.Spec.Availability
            : _random.Next(6) switch { 0 => NodeAvailability.Drain, 1 => NodeAvailability.Pause, _ => NodeAvailability.Active };
        Labels labels = _random.OneIn(2) ? node.Spec.Labels : node.Spec.Labels.With(ServiceDrafts.Zone, _random.Pick(ServiceDrafts.Zones));
        string name = _random.OneIn(4) ? $"renamed-{node.Id}" : node.Spec.Name;
        return UpdateNode(node, node.Spec with { Name = name, Availability = availability, Labels = labels });
    }

    private Operation ChangeSettings(ClusterRecord cluster)
    {
        ClusterSpec spec = cluster.Spec with { HeartbeatPeriod = TimeSpan.FromSeconds(_random.Next(1, 6)), TaskHistoryLimit = _random.Next(0, 6) };
        return new Operation(
            "cluster.update",
            $"change the cluster's heartbeat period to {spec.HeartbeatPeriod.TotalSeconds} s, its history to {spec.TaskHistoryLimit}",
            NewRequest(),
            tx => IdOf(ClusterCommands.Update(tx, cluster.Meta.Version, spec, []), row => row.Id.Value),
            (view, _) => view.Cluster?.Spec == spec);
    }

    /// <summary>A node that may be promoted or demoted.</summary>
    private NodeRecord? Seated(StoreSnapshot view)
    {
        ManagerMachine machine = _random.Pick(_world.Managers);
        return _world.Queue.Elapsed < _world.Group.LostAt + LossIsSeenAfter ? null : view.GetNode(_world.AgentOf(machine).Id);
    }

    private Operation ChangeRole(NodeRecord node)
    {
        NodeSpec spec = node.Spec with { Role = node.Spec.Role == NodeRole.Manager ? NodeRole.Worker : NodeRole.Manager };
        OpenRoleChanges++;
        return new Operation(
            NodeCommands.UpdateRequest.Operation,
            $"make node {Short.Of(node.Id)} a {spec.Role}",
            NewRequest(),
            tx => IdOf(NodeCommands.Update(tx, node.Id, node.Meta.Version, spec), row => row.Id.Value),
            (view, id) => view.GetNode(new NodeId(id))?.Spec == spec)
        {
            Object = node.Id.Value,
            Effect = ObjectState.Changes<NodeSpec>(present => present == node.Spec ? spec : null),
            Ended = () => OpenRoleChanges--,
        };
    }

    private Operation RemoveNode(NodeRecord node) => RemoveNode(node, force: _random.OneIn(2));

    private Operation RemoveNode(NodeRecord node, bool force)
    {
        return new Operation(
            NodeCommands.RemoveRequest.Operation,
            $"remove node {Short.Of(node.Id)}{(force ? " by force" : "")}",
            NewRequest(),
            tx => IdOf(NodeCommands.Remove(tx, node.Id, force), id => id.Value),
            (view, id) => view.GetNode(new NodeId(id)) is null)
        {
            Object = node.Id.Value,
            Effect = ObjectState.Becomes(null),
        };
    }

    /// <summary>What happens on the machines themselves. A seat's node does not leave: it would have to be demoted first.</summary>
    private void PlanNodeChange() => _world.Queue.Schedule(_random.Around(_world.Plan.OperationPeriod * 5), () =>
    {
        if (_world.IsCalm) return;
        AgentNode node = _random.Pick(_world.Agents);
        if (!node.IsMember || !_random.OneIn(4) || node.Endpoint.Number < _world.Managers.Length) node.Change(_drafts.Changed(node.Description));
        else node.Leave();
        PlanNodeChange();
    });

    private void PlanRead() => _world.Queue.Schedule(_random.Around(_world.Plan.OperationPeriod), () =>
    {
        if (_world.IsCalm) return;
        StoreSnapshot view = _world.History.Head;
        ServiceRecord[] services = [.. view.Services];
        NodeRecord[] nodes = [.. view.Nodes];
        if (services.Length > 0 && !_random.OneIn(4)) Read(_random.Pick(services).Id);
        else if (nodes.Length > 0) Read(_random.Pick(nodes).Id);
        PlanRead();
    });

    private void Read(ServiceId id) => _client.Read(id.Value, view => ObjectState.Of(view.GetService(id)));

    private void Read(NodeId id) => _client.Read(id.Value, view => ObjectState.Of(view.GetNode(id)));

    private RequestId NewRequest() => new(_world.Ids.Next());

    public static Result<UInt128> IdOf<T>(Result<T> result, Func<T, UInt128> id)
    {
        if (result.Error is { } error) return error;
        return id(result.Value);
    }
}
