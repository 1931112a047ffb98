using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Containers.Images;
using Cluster.Containers.Mounts;
using Cluster.Containers.Spec;
using Cluster.Containers.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Xunit;
using WireMount = Cluster.Containers.Wire.Types.Mount;

namespace Cluster.UnitTests.Containers.Mounts;

public sealed class MountPlanTests
{
    private static readonly TaskId Id = TaskId.Parse("0123456789abcdefghijklmno");

    [Fact]
    public void Plans_every_kind_of_mount()
    {
        MountPlan plan = Plan(
            new Mount { Type = MountType.Bind, Source = "/src", Target = "/bound/", ReadOnly = true, Propagation = "rslave" },
            new Mount { Type = MountType.Tmpfs, Target = "/tmp", TmpfsSizeBytes = 4096, TmpfsMode = 0x1c0 },
            new Mount { Type = MountType.Volume, Source = "data", Target = "/data", NoCopy = true },
            new Mount { Type = MountType.Volume, Target = "/own" },
            new Mount { Type = MountType.Volume, Source = "data", Target = "/part", Subpath = "a" },
            new Mount { Type = MountType.Image, Source = "lab/tools:1", Target = "/tools", Subpath = "bin" });
        Assert.Equal(["/bound rslave ro", "/tmp nodev size=4096 mode=700"], plan.Mounts.Select(
            mount => mount.Destination + " " + string.Join(' ', mount.Options.Where(option => option is not ("rbind" or "noexec" or "nosuid")))));
        Assert.Equal(
            [
                new VolumeUse("data", "/data", false, false), new VolumeUse(VolumeStore.Anonymous(Id, 1), "/own", false, true),
                new VolumeUse("data", "/part", false, false) { Subpath = "a" },
            ],
            plan.Volumes);
        Assert.Equal([new ImageUse("lab/tools:1", "/tools", "bin")], plan.Images);
    }

    /// <summary>Volumes without a name are of one container, which alone can give them to others.</summary>
    [Fact]
    public void What_a_container_has_can_be_had_by_others()
    {
        ContainerPlan plan = PlanOf(
            new Mount { Type = MountType.Bind, Source = "/src", Target = "/bound" }, new Mount { Type = MountType.Tmpfs, Target = "/tmp" },
            new Mount { Type = MountType.Volume, Target = "/own" });
        ValueList<Mount> shared = MountPlan.SharedOf(plan, new ImageConfig { Volumes = ["/image"] });
        string own = VolumeStore.Anonymous(Id, 0), ofImage = VolumeStore.Anonymous(Id, 1);
        Assert.Equal(["/src", own, ofImage], shared.Select(static mount => mount.Source));
        MountPlan other = MountPlan.Of(new TaskId(1), new ContainerSpec { Image = "x" }, new ImageConfig(), _ => true, shared);
        Assert.Equal([(own, "/own"), (ofImage, "/image")], other.Volumes.Select(static volume => (volume.Name, volume.Target)));
    }

    [Theory]
    [InlineData("nfs", ":/a", "addr=127.0.0.1,vers=4", "nfs :/a addr=127.0.0.1 vers=4 ro")]
    [InlineData("nfs", ":/a", "addr=localhost", "nfs :/a addr=127.0.0.1 ro")]
    [InlineData("nfs4", "localhost:/a", "", "nfs4 localhost:/a ro addr=127.0.0.1")]
    [InlineData("cifs", "//localhost/a", "username=b", "cifs //localhost/a username=b ro addr=127.0.0.1")]
    [InlineData("cifs", "//nowhere.invalid/a", "ip=127.0.0.1", "cifs //nowhere.invalid/a ip=127.0.0.1 ro")]
    [InlineData("none", "/srv/a", "bind", "bind /srv/a bind ro rprivate")]
    [InlineData("tmpfs", "tmpfs", "size=1m", "tmpfs tmpfs size=1m ro")]
    public void Has_the_runtime_mount_what_no_node_keeps(string fileSystem, string device, string options, string mounted)
    {
        VolumeStorage storage = new() { FileSystem = fileSystem, Device = device, Options = options };
        MountPlan plan = Plan(new Mount { Type = MountType.Volume, Source = "share", Target = "/a", ReadOnly = true, Storage = storage });
        Assert.Empty(plan.Volumes);
        OciMount mount = Assert.Single(plan.Mounts);
        Assert.Equal(fileSystem == "none" ? [("/srv/a", "/a")] : [], plan.Filled);
        Assert.Equal(mounted, $"{mount.Type} {mount.Source} {string.Join(' ', mount.Options)}");
    }

    [Fact]
    public void A_volume_of_the_image_gives_way_to_a_mount_of_the_service()
    {
        ContainerSpec container = new() { Image = "x", Mounts = [new Mount { Type = MountType.Tmpfs, Target = "/a" }] };
        MountPlan plan = MountPlan.Of(Id, container, new ImageConfig { Volumes = ["/a", "/b"] }, _ => true);
        Assert.Equal("/b", Assert.Single(plan.Volumes).Target);
    }

    [Theory]
    [InlineData(MountType.Bind, "/missing", "/x", "bind source path does not exist")]
    [InlineData(MountType.Bind, "relative", "/x", "not absolute")]
    [InlineData(MountType.Volume, "../escape", "/x", "not a volume name")]
    [InlineData(MountType.Volume, ".anonymous-x", "/x", "not a volume name")]
    [InlineData(MountType.Tmpfs, "", "x", "must be absolute")]
    [InlineData(MountType.Tmpfs, "", "/a/..", "cannot be '/'")]
    public void Refuses_wrong_mounts_as_the_tasks_fault(MountType type, string source, string target, string message)
    {
        RuntimeException error = Assert.Throws<RuntimeException>(() => Plan(new Mount { Type = type, Source = source, Target = target }));
        Assert.False(error.IsTemporary);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Refuses_a_target_twice() =>
        Assert.Throws<RuntimeException>(
            () => Plan(new Mount { Type = MountType.Tmpfs, Target = "/a" }, new Mount { Type = MountType.Tmpfs, Target = "/a/" }));

    [Theory]
    [InlineData("", 0u, 0u, "")]
    [InlineData("web", 1000u, 1001u, "7")]
    [InlineData("1000", 1000u, 1001u, "7")]
    [InlineData("web:staff", 1000u, 7u, "")]
    [InlineData("77", 77u, 0u, "")]
    [InlineData("77:88", 77u, 88u, "")]
    public void Resolves_users_as_docker_does(string text, uint uid, uint gid, string groups)
    {
        UserDatabase database = new("root:x:0:0::/:\nweb:x:1000:1001::/:\nbroken\n", "staff:x:7:web,other\nempty:x:9:\n");
        ResolvedUser user = database.Resolve(text, []);
        Assert.Equal((uid, gid, groups), (user.Uid, user.Gid, string.Join(',', user.AdditionalGids)));
        Assert.Throws<RuntimeException>(() => database.Resolve("nobody", []));
        Assert.Throws<RuntimeException>(() => database.Resolve("web:nogroup", []));
        Assert.Equal([7u, 42u], database.Resolve("0", ["42", "staff"]).AdditionalGids);
    }

    [Fact]
    public void Shortens_the_layers_of_an_overlay()
    {
        WireMount mount = new() { Type = "overlay", Source = "overlay" };
        mount.Options.AddRange(["workdir=/s/3/work", "upperdir=/s/3/fs", "lowerdir=/s/2/fs:/s/1/fs"]);
        OverlayMount overlay = OverlayMount.Of([mount]);
        Assert.Equal(("/s", "lowerdir=2/fs:1/fs"), (overlay.Base, overlay.Options));
        WireMount single = new() { Type = "overlay", Options = { "lowerdir=/s/1/fs" } };
        Assert.Equal(("/s/1", "fs"), (OverlayMount.Of([single]).Base, Assert.Single(OverlayMount.Of([single]).Layers)));
    }

    [Fact]
    public void Options_of_a_tmpfs_replace_the_defaults() => Assert.Equal(
        ["nosuid", "nodev", "exec", "uid=5", "mode=1777"],
        Plan(new Mount { Type = MountType.Tmpfs, Target = "/tmp", TmpfsOptions = ["exec", "uid=5"] })
            .Mounts[0].Options);

    private static MountPlan Plan(params Mount[] mounts) =>
        MountPlan.Of(Id, new ContainerSpec { Image = "x", Mounts = mounts.ToValueList() }, new ImageConfig(), path => path == "/src");

    private static ContainerPlan PlanOf(params Mount[] mounts) => new()
    {
        TaskId = Id, ServiceId = default, TaskName = "x", Container = new ContainerSpec { Image = "x", Mounts = mounts.ToValueList() },
        Network = new NetworkSandbox(NetworkMode.None, null, [], []),
    };
}
