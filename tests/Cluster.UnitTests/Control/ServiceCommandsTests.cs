using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class ServiceCommandsTests
{
    private static readonly ServiceSpec Spec = new() { Name = "web", Replicas = 2, Container = new ContainerSpec { Image = "lab/web:1" } };

    private readonly ControlScene _scene = new();

    [Fact]
    public void Tells_a_retry_what_became_of_the_first_answer()
    {
        ServiceRecord web = _scene.Do(t => ServiceCommands.Create(t, Spec, _scene.Ids));
        UInt128 kept = ServiceCommands.CreateRequest.ObjectOf(web);
        Assert.Equal(web, ServiceCommands.CreateRequest.Again(_scene.State, kept).Value);
        _scene.Do(t => ServiceCommands.Remove(t, web.Id));
        _scene.Settle();
        Assert.Equal(ErrorKind.NotFound, ServiceCommands.CreateRequest.Again(_scene.State, kept).Error?.Kind);
        Assert.Equal(web.Id, ServiceCommands.RemoveRequest.Again(_scene.State, kept).Value);
    }

    [Fact]
    public void Name_in_use_is_refused()
    {
        Create();
        Refuses(ErrorKind.AlreadyExists, t => ServiceCommands.Create(t, Spec, _scene.Ids));
    }

    [Fact]
    public void Name_is_free_as_soon_as_its_service_is_removed()
    {
        _scene.AddNode();
        ServiceId first = Create();
        _scene.AgentsObey();
        _scene.Do(t => ServiceCommands.Remove(t, first));
        Assert.Equal(first, Lookup.Service(_scene.State, Spec.Name).Value.Id);
        ServiceId second = Create();
        Assert.NotEmpty(_scene.TasksOf(first));
        Assert.Equal(second, Lookup.Service(_scene.State, Spec.Name).Value.Id);
        _scene.Do(t => ServiceCommands.Remove(t, second));
        Assert.Equal(second, Lookup.Service(_scene.State, Spec.Name).Value.Id);
        ServiceId third = Create();
        _scene.AgentsObey();
        Assert.Equal([third], _scene.State.Services.Select(service => service.Id));
    }

    /// <summary>The runtime mounts it in the container's own network.</summary>
    [Fact]
    public void Refuses_a_share_of_another_machine_for_who_reaches_none()
    {
        _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "back", IsInternal = true }, _scene.Ids));
        _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "front" }, _scene.Ids));
        VolumeStorage storage = new() { FileSystem = "nfs", Device = ":/a", Options = "addr=10.1.1.1" };
        Mount share = new() { Type = MountType.Volume, Source = "data", Target = "/a", Storage = storage };
        ServiceSpec spec = Spec with { Container = Spec.Container with { Mounts = [share] }, Networks = [new("back", default, [])] };
        Refuses(ErrorKind.Invalid, t => ServiceCommands.Create(t, spec, _scene.Ids));
        spec = spec with { Networks = [.. spec.Networks, new("front", default, [])] };
        _scene.Do(t => ServiceCommands.Create(t, spec, _scene.Ids));
    }

    [Fact]
    public void Changes_what_needs_no_new_container()
    {
        ServiceId web = Create();
        ServiceRecord before = _scene.State.GetService(web)!;
        ServiceSpec spec = Spec with { Replicas = 5, Labels = Labels.Empty.With("a", "b"), Restart = new RestartPolicy { MaxAttempts = 3 } };
        ServiceRecord after = _scene.Do(t => ServiceCommands.Update(t, web, before.Meta.Version, spec));
        Assert.Equal(spec, after.Spec);
        Assert.Equal(before.Template, after.Template);
        Assert.True(after.SpecVersion > before.SpecVersion);
    }

    [Fact]
    public void Refuses_updates_from_an_old_version_with_swarms_words()
    {
        ServiceId web = Create();
        ClusterError error = Refuses(ErrorKind.OutOfSequence, t => ServiceCommands.Update(t, web, 1, Spec));
        Assert.Contains("update out of sequence", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_change_of_the_spec_outdates_a_version()
    {
        ServiceRecord seen = _scene.UpdateImage(Create(), "lab/web:2");
        _scene.Change(t => t.Put(seen with { Update = seen.Update! with { Message = "goes on" } }));

        _scene.Do(t => ServiceCommands.Update(t, seen.Id, seen.Meta.Version, Spec with { Replicas = 7 }));

        Refuses(ErrorKind.OutOfSequence, t => ServiceCommands.Update(t, seen.Id, seen.Meta.Version, Spec));
        Assert.Equal(7, _scene.State.GetService(seen.Id)!.Spec.Replicas);
    }

    [Fact]
    public void Refuses_a_version_that_a_restore_has_lost()
    {
        ServiceRecord saved = _scene.UpdateImage(Create(), "lab/web:2");
        Cluster.Store.WorkingTransaction restored = new(_scene.State.BeginIncarnation(2), _scene.State.Time);
        restored.Put(saved with { Update = saved.Update! with { Message = "goes on" } });

        Result<ServiceRecord> updated = ServiceCommands.Update(restored, saved.Id, saved.Meta.Version + 1, Spec);

        Assert.Equal(ErrorKind.OutOfSequence, updated.Error?.Kind);
    }

    [Fact]
    public void Refuses_another_name_and_another_mode()
    {
        ServiceId web = Create();
        ClusterError error = Refuses(
            ErrorKind.Unsupported, t => ServiceCommands.Update(t, web, t.GetService(web)!.Meta.Version, Spec with { Name = "other" }));
        Assert.Contains("create", error.Message, StringComparison.Ordinal);
        Refuses(
            ErrorKind.Unsupported, t => ServiceCommands.Update(t, web, t.GetService(web)!.Meta.Version, Spec with { Mode = ServiceMode.Global }));
    }

    [Fact]
    public void Begins_an_update_where_new_containers_are_needed_and_keeps_the_spec_of_before()
    {
        ServiceId web = Create();
        ServiceRecord before = _scene.State.GetService(web)!;
        ServiceRecord after = _scene.UpdateImage(web, "lab/web:2");
        Assert.Equal((Spec, UpdateState.Updating, _scene.Now), (after.PreviousSpec, after.Update!.State, after.Update.StartedAt));
        Assert.NotEqual(before.Template, after.Template);
        Assert.NotNull(_scene.State.GetTemplate(after.Template));
        Assert.NotEqual(after.Template, _scene.Update(web, spec => spec with { ForceUpdate = spec.ForceUpdate + 1 }).Template);
    }

    [Fact]
    public void Writes_nothing_for_an_equal_spec()
    {
        ServiceId web = Create();
        _scene.Change(t =>
        {
            Assert.True(ServiceCommands.Update(t, web, t.GetService(web)!.Meta.Version, Spec with { Labels = Labels.Empty }).IsOk);
            Assert.True(t.IsEmpty);
        });
    }

    [Fact]
    public void Goes_back_and_forward_again()
    {
        ServiceId web = Create();
        ClusterError error = Refuses(ErrorKind.FailedPrecondition, t => ServiceCommands.Rollback(t, web, t.GetService(web)!.Meta.Version));
        Assert.Contains("has not been changed", error.Message, StringComparison.Ordinal);
        ServiceSpec second = _scene.UpdateImage(web, "lab/web:2").Spec;
        ServiceRecord back = _scene.Rollback(web);
        Assert.Equal((Spec, second, UpdateState.RollbackStarted), (back.Spec, back.PreviousSpec, back.Update!.State));
        Assert.Equal(second, _scene.Rollback(web).Spec);
        Refuses(ErrorKind.OutOfSequence, t => ServiceCommands.Rollback(t, web, 1));
    }

    [Fact]
    public void Scaling_during_an_update_is_not_undone_by_its_rollback()
    {
        ServiceId web = Create();
        _scene.UpdateImage(web, "lab/web:2");
        _scene.Scale(web, 5);
        Assert.Equal(Spec with { Replicas = 5 }, _scene.Rollback(web).Spec);
    }

    [Fact]
    public void Refuses_to_change_what_is_being_removed()
    {
        ServiceId web = Create();
        _scene.Do(t => ServiceCommands.Remove(t, web));
        Refuses(ErrorKind.FailedPrecondition, t => ServiceCommands.Update(t, web, t.GetService(web)!.Meta.Version, Spec with { Replicas = 3 }));
    }

    [Fact]
    public void Refuses_the_port_of_a_manager()
    {
        NodeId node = _scene.AddNode("m1", role: NodeRole.Manager);
        _scene.SetNode(node, n => n with { Manager = new ManagerInfo(1, "192.0.2.1:7000") });
        ClusterError error = Refuses(
            ErrorKind.Invalid,
            t => ServiceCommands.Create(t, Spec with { Ports = [new(PortProtocol.Tcp, 80, 7000, PublishMode.Host)] }, _scene.Ids));
        Assert.Contains("192.0.2.1:7000", error.Message, StringComparison.Ordinal);
        Assert.True(_scene.Do(
            t => ServiceCommands.Create(t, Spec with { Ports = [new(PortProtocol.Tcp, 80, 7001, PublishMode.Ingress)] }, _scene.Ids)).Spec.Ports.Count
            == 1);
    }

    [Fact]
    public void Refuses_networks_and_secrets_that_are_not_there()
    {
        Refuses(ErrorKind.NotFound, t => ServiceCommands.Create(t, Spec with { Networks = [new("back", default, [])] }, _scene.Ids));
        SecretReference secret = new(SecretKind.Secret, "password", default, "password", 0, 0, SecretReference.DefaultMode);
        Refuses(ErrorKind.NotFound, t => ServiceCommands.Create(t, Spec with { Container = Spec.Container with { Secrets = [secret] } }, _scene.Ids));
    }

    [Fact]
    public void Finds_by_id_name_and_unique_prefix()
    {
        ServiceId web = Create();
        ServiceId other = _scene.AddService("other", 1);
        Assert.Equal(web, Lookup.Service(_scene.State, web.ToString()).Value.Id);
        Assert.Equal(other, Lookup.Service(_scene.State, "other").Value.Id);
        Assert.Equal(ErrorKind.NotFound, Lookup.Service(_scene.State, "none").Error!.Kind);
        Assert.Contains("ambiguous", Lookup.Service(_scene.State, "0000").Error!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Finds_tasks_by_prefix_without_a_walk()
    {
        _scene.AddNode();
        ServiceId web = Create();
        _scene.Settle();
        TaskRecord task = _scene.TasksOf(web)[0];
        Assert.Equal(task.Id, Lookup.Task(_scene.State, task.Id.ToString()).Value.Id);
        string name = _scene.State.GetService(task.ServiceId)!.Spec.Name;
        Assert.Equal(task.Id, Lookup.Task(_scene.State, $"{name}.{task.Slot}").Value.Id);
        Assert.Equal(ErrorKind.NotFound, Lookup.Task(_scene.State, $"{name}.99").Error!.Kind);
        Assert.Contains("ambiguous", Lookup.Task(_scene.State, "00").Error!.Message, StringComparison.Ordinal);
        Assert.Equal(ErrorKind.NotFound, Lookup.Task(_scene.State, "zz").Error!.Kind);
        Assert.Equal(ErrorKind.NotFound, Lookup.Task(_scene.State, "").Error!.Kind);
    }

    private ServiceId Create() => _scene.Do(t => ServiceCommands.Create(t, Spec, _scene.Ids)).Id;

    private ClusterError Refuses<T>(ErrorKind kind, Func<WorkingTransaction, Result<T>> command)
    {
        ClusterError? error = null;
        _scene.Change(t =>
        {
            error = command(t).Error;
            Assert.True(t.IsEmpty);
        });
        Assert.Equal(kind, error?.Kind);
        return error!;
    }
}
