using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Control.Volumes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>Nodes a, b and c that report identities, and a service db with its data in the volume data on a.</summary>
internal sealed class VolumeScene
{
    public static readonly VolumeIdentity First = new(11, 5);
    public static readonly VolumeIdentity Newer = new(11, 9);
    public static readonly VolumeIdentity Older = new(11, 2);
    public static readonly VolumeIdentity Other = new(22, 7);

    public VolumeScene()
    {
        A = Join("a");
        B = Join("b");
        C = Join("c");
        Db = AddService("db", "data");
        Assert.Equal(A, RunningOn(Db));
        Report(A, Live(First));
    }

    public ControlScene Control { get; } = new();

    public NodeId A { get; }

    public NodeId B { get; }

    public NodeId C { get; }

    public ServiceId Db { get; }

    public VolumeClaim Claim => Control.State.GetVolumeClaim(new("db", 1, "data"))!;

    public VolumeRecord Record => Assert.Single(Control.State.Volumes);

    public static HeldVolume Live(VolumeIdentity identity, string name = "data") => new(name, identity);

    public static HeldVolume Replica(VolumeIdentity identity) =>
        new("data", identity, HeldVolumeKind.Replica) { Snapshot = "copy-x-" };

    public static HeldVolume Removed(VolumeIdentity identity) => new("data", identity, HeldVolumeKind.Removed);

    public static ServiceSpec WithVolumes(ServiceSpec spec, params string[] volumes)
    {
        IEnumerable<Mount> mounts = volumes.Select(
            static (name, i) =>
                new Mount
                {
                    Type = MountType.Volume,
                    Source = name,
                    Target = $"/v{i}",
                }
        );
        return spec with { Container = spec.Container with { Mounts = mounts.ToValueList() } };
    }

    public ServiceId AddService(string name, params string[] volumes)
    {
        ServiceId id = Control.AddService(name, 1, spec => WithVolumes(spec, volumes));
        Control.AgentsObey();
        return id;
    }

    public NodeId Join(string name, params HeldVolume[] volumes)
    {
        NodeId node = Control.AddNode(name);
        Control.Change(transaction => VolumeClaims.GiveBack(transaction, name, node));
        Report(node, volumes);
        return node;
    }

    public void Remove(NodeId node)
    {
        Control.SetState(node, NodeState.Down);
        Control.Do(transaction => NodeCommands.Remove(transaction, node, force: false));
        Settle();
    }

    /// <summary>Describes the node as its agent does.</summary>
    public void Report(NodeId node, params HeldVolume[] volumes)
    {
        NodeDescription description = Control.State.GetNode(node)!.Description with
        {
            CopiesVolumes = true,
            IdentifiesVolumes = true,
            Inventory = Control.State.GetNode(node)!.Description.Inventory with { Volumes = [.. volumes] },
        };
        Control.Do(transaction => NodeStatusUpdates.MarkReady(transaction, node, description, "10.0.0.1"));
        Settle();
    }

    /// <summary>Gives the volume a replica on b, as the reports of both nodes would.</summary>
    public void Replicate()
    {
        Control.Do(static transaction => VolumeCommands.Update(transaction, "data", default, 2, null));
        Settle();
        VolumeHolder holder = Record.FindHolder(B)! with { Copy = new(new(1, 1), Control.Now) };
        Control.Change(transaction => transaction.Put(Record.With(holder) with { IsGuarded = true }));
        Report(B, Replica(First));
    }

    /// <summary>Recovers the present state with c as its manager. No node has reported since.</summary>
    public void Recover()
    {
        NodeRecord survivor = Control.State.GetNode(C)! with
        {
            Manager = new ManagerInfo(7, "10.0.0.3:2377", FeatureLevels.Supported),
        };
        Control.Change(transaction => RecoveryCommands.KeepOneManager(transaction, survivor));
        Settle();
    }

    public void Scale(int replicas)
    {
        Control.Scale(Db, replicas);
        Settle();
    }

    public void Restart()
    {
        Scale(0);
        Scale(1);
    }

    public void Release() =>
        Control.Do(transaction =>
        {
            ServiceRecord service = transaction.GetService(Db)!;
            return ServiceCommands.Update(transaction, Db, service.Meta.Version, service.Spec, releasesVolumes: true);
        });

    /// <summary>Lets tasks start, and explanations be written.</summary>
    public void Settle()
    {
        Control.AgentsObey();
        Control.Advance(TimeSpan.FromSeconds(30));
        Control.AgentsObey();
    }

    public NodeId RunningOn(ServiceId service)
    {
        TaskRecord task = Assert.Single(Control.CurrentOf(service));
        Assert.Equal((TaskState.Running, ""), (task.Status.State, task.Status.Error));
        return task.NodeId;
    }

    /// <summary>Returns why the only task of db has no node.</summary>
    public string WhyWaiting()
    {
        TaskRecord task = Assert.Single(Control.CurrentOf(Db));
        Assert.Equal(TaskState.Pending, task.Status.State);
        return task.Status.Error;
    }
}
