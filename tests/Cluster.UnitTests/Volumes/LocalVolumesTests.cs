using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Agent.Volumes;
using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.UnitTests.Agent.Standalone;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>What containers of a machine mount: volumes with names, and those that nobody has named.</summary>
public sealed class LocalVolumesTests : LocalMachineTest
{
    [Fact]
    public async Task Has_the_volumes_of_another_container_where_it_names_no_others()
    {
        Mount[] mounts = [Volume("data", "/data"), Volume("", "/own"), Volume("old", "/mine")];
        ContainerController db = (await Machine.Containers.CreateAsync(WithMounts(Spec("db"), mounts), Ct)).Value;
        StandaloneSpec spec = WithMounts(Spec("backup") with { VolumesFrom = ["db:ro"] }, Volume("new", "/mine"), Volume("", "/own"));
        ContainerController backup = await Machine.StartAsync(spec, Ct);
        ContainerPlan plan = Machine.Machine.Containers[backup.Container.Id].Plan;
        Assert.Equal(["new"], plan.Container.Mounts.Select(static mount => mount.Source));
        Assert.Equal(["data", Assert.Single(db.Container.AnonymousVolumes)], plan.SharedMounts.Select(static mount => mount.Source));
        Assert.All(plan.SharedMounts, static mount => Assert.True(mount.ReadOnly));
        Assert.Contains("data", backup.Container.Needs.Volumes);
        ClusterError missing = (await Machine.Containers.CreateAsync(Spec("other") with { VolumesFrom = ["none"] }, Ct)).Error!;
        Assert.Equal((ErrorKind.Invalid, "volumes from none: No such container: none"), (missing.Kind, missing.Message));
    }

    [Fact]
    public async Task Needs_its_image_and_volumes_before_it_has_run()
    {
        ContainerSpec spec = new()
        {
            Image = "lab/web:1",
            Mounts =
            [
                new Mount { Type = MountType.Volume, Source = "data", Target = "/data" }, new Mount { Type = MountType.Volume, Target = "/own" },
                new Mount { Type = MountType.Bind, Source = "/srv", Target = "/srv" },
            ],
        };
        StandaloneContainer container = (await Machine.Containers.CreateAsync(Spec("web") with { Container = spec }, Ct)).Value.Container;
        ValueList<string> volumes = ["data", .. container.AnonymousVolumes];
        Assert.Equal(2, volumes.Count);
        Assert.Equal(new ContainerNeeds(container.Id, [$"lab/web@{container.ImageDigest}"], volumes), Assert.Single(Machine.Containers.Needs));
    }

    /// <summary>As with Docker: <c>rm -v</c> and <c>--rm</c> take them along.</summary>
    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task Leaves_a_volume_that_nobody_has_named_unless_it_is_to_go_along(bool withVolumes, bool isRemovedAtEnd, bool stays)
    {
        StandaloneSpec spec = WithMounts(Spec("db"), Volume("", "/data"), Volume("named", "/named")) with { IsRemovedAtEnd = isRemovedAtEnd };
        ContainerController controller = (await Machine.Containers.CreateAsync(spec, Ct)).Value;
        string volume = Assert.Single(controller.Container.AnonymousVolumes);
        Assert.Matches("^[0-9a-f]{64}$", volume);
        foreach (string name in (string[])[volume, "named"]) await Machine.Volumes.CreateAsync(name, VolumeSettings.None, Ct);
        await LocalMachine.RunAsync(controller, Ct);
        await Machine.RestartAsync(isReboot: false);
        await Machine.Containers.WhenRunningAsync(Ct);
        controller = Machine.Containers.Find("db").Value;
        Assert.Equal(volume, Assert.Single(controller.Container.AnonymousVolumes));
        controller.Change(container => container.Remove(withVolumes));
        await controller.UntilAsync(static _ => false, Ct);
        Assert.Equal(stays ? new SortedSet<string>([volume, "named"], StringComparer.Ordinal) : ["named"], Machine.Volumes.All.Keys);
    }

    /// <summary>What is stored of it names none.</summary>
    [Fact]
    public async Task Volumes_of_containers_of_former_versions_get_names()
    {
        StandaloneSpec spec = WithMounts(Spec("db"), Volume("", "/data"));
        StandaloneContainer container = (await Machine.Containers.CreateAsync(spec, Ct)).Value.Container;
        new StandaloneContainerStore(Machine.StateDirectory).Write(container with { SharedMounts = [] });
        await Machine.RestartAsync(isReboot: false);
        await Machine.Containers.WhenRunningAsync(Ct);
        Assert.Equal(container.SharedMounts, Machine.Containers.Find("db").Value.Container.SharedMounts);
    }

    private static StandaloneSpec Spec(string name) => LocalMachine.Spec(name);

    private static StandaloneSpec WithMounts(StandaloneSpec spec, params Mount[] mounts) =>
        spec with { Container = spec.Container with { Mounts = [.. mounts] } };

    private static Mount Volume(string name, string target) => new() { Type = MountType.Volume, Source = name, Target = target };
}
