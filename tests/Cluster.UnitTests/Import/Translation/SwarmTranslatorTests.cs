using Cluster.DockerFormat;
using Cluster.Import.Translation;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Import.Translation;

public sealed class SwarmTranslatorTests
{
    private const string Template = "Spec/TaskTemplate/";
    private const string Container = Template + "ContainerSpec/";

    private readonly DockerObjects _docker = Recording.Load("swarm");

    [Fact]
    public void The_original_file_changes_only_the_finished_service()
    {
        StackSpec file = Recording.ReadCompose(Recording.Text("stack.yml"));
        TranslatedStack shop = Translate();
        Assert.All(["agent", "db", "web"], name =>
            Assert.Empty(SpecDifference.Of(shop.Spec.Service(name), file.Service(name)))
        );
        Assert.Equal(["Updated shop_migrate"], Recording.Adopt(shop, file));
    }

    [Fact]
    public void Lists_the_differences_without_changing_its_input()
    {
        SwarmTranslator.Translate(_docker);
        IReadOnlyList<TranslatedStack> all = SwarmTranslator.Translate(_docker);
        Assert.Equal(
            [("job", false), ("shop", true), ("solo", false)],
            all.Select(one => (one.Spec.Name, one.IsStack))
        );
        Assert.Empty(all.SelectMany(one => one.Obstacles));
        Assert.Equal(Recording.Text("swarm.notes.txt"), all.SelectMany(one => one.Notes).Lines());
    }

    [Fact]
    public void Separates_members_from_external_objects()
    {
        TranslatedStack shop = Translate();
        Assert.Equal(
            ["shop_back 10.0.90.0/24", "shop_default "],
            shop.Spec.Networks.Select(one => $"{one.Name} {one.Subnet}")
        );
        Assert.Equal(
            [
                new NetworkSpec
                {
                    Name = "proxy",
                    IsEncrypted = true,
                    IsAttachable = true,
                },
            ],
            shop.ExternalNetworks
        );
        Assert.Equal(
            [("shop_password", true), ("shop_site", true), ("token", false)],
            shop.Files.Select(one => (one.Spec.Name, one.IsMember)).Order()
        );
    }

    [Fact]
    public void Copies_the_volumes_of_slots_that_were_scaled_away()
    {
        _docker.Set("shop_web", "Spec/Mode/Replicated/Replicas", "1");
        Assert.Equal(["archive", "cache-1", "cache-2", "shop_data"], Translate().Volumes.Select(volume => volume.Name));
    }

    [Fact]
    public void Mounts_a_network_share_instead_of_copying_it()
    {
        _docker.Set("archive", "Options", "{'type':'cifs','device':'//nas/a','o':'password=hidden'}");
        TranslatedStack shop = Translate();
        Assert.Empty(shop.Obstacles);
        Assert.Equal("//nas/a", shop.Spec.Service("db").Container.Mounts[0].Storage?.Device);
        Assert.DoesNotContain(shop.Volumes, volume => volume.Name == "archive");
        Assert.DoesNotContain("hidden", shop.Notes.Lines(), StringComparison.Ordinal);
    }

    [Fact]
    public void Names_the_anonymous_volume_of_a_single_task()
    {
        TranslatedStack solo = Translate("solo");
        Assert.True(VolumeTranslator.IsAnonymous(solo.Volumes.Single(volume => volume.Name == "solo_data").Source));
        Assert.Equal("solo_data", solo.Spec.Services[0].Container.Mounts[0].Source);
    }

    [Fact]
    public void Copies_the_anonymous_volume_of_each_replica_if_one_was_written_to()
    {
        DockerObjects written = _docker with
        {
            WrittenVolumes = new HashSet<string> { DataVolumeOf("/shop_web.2."), DataVolumeOf("/shop_agent.") },
        };

        TranslatedStack shop = SwarmTranslator.Translate(written).Single(stack => stack.Spec.Name == "shop");

        Dictionary<string, string> sources = shop.Volumes.ToDictionary(volume => volume.Name, volume => volume.Source);
        Assert.Equal(DataVolumeOf("/shop_web.1."), sources["shop_web_data_1"]);
        Assert.Equal(DataVolumeOf("/shop_web.2."), sources["shop_web_data_2"]);
        Assert.Equal(DataVolumeOf("/shop_agent."), sources["shop_agent_data"]);
        Assert.Contains(shop.Spec.Service("web").Container.Mounts, mount =>
            mount is { Source: "shop_web_data_{{.Task.Slot}}", Target: "/data" }
        );

        string DataVolumeOf(string prefix) =>
            VolumeTranslator
                .MountedAt(
                    "/data",
                    _docker.Containers.Where(one => one.TextAt("Name").StartsWith(prefix, StringComparison.Ordinal))
                )
                .Single();
    }

    [Fact]
    public void Keeps_the_port_that_Swarm_chose() =>
        Assert.Equal(30000, Translate("solo").Spec.Services[0].Ports.Single().PublishedPort);

    [Fact]
    public void Does_not_run_finished_work_again()
    {
        Assert.Equal(0, Translate("job").Spec.Services[0].Replicas);
        Assert.Equal(0, Translate().Spec.Service("migrate").Replicas);
        _docker.Set("job", "Spec/Mode", "{'GlobalJob':{}}");
        Assert.Empty(Translate("job").Spec.Services);
    }

    [Theory]
    [InlineData("shop_db", Container + "Future", "1", "TaskTemplate.ContainerSpec.Future is not supported")]
    [InlineData("shop_db", Container + "Env", "['MODE']", "the variable MODE has no value")]
    [InlineData("shop_db", Container + "CapabilityAdd", "['CAP_SYS_ADMIN']", "no default AppArmor profile")]
    [InlineData("shop_db", Container + "Privileges", "{'Seccomp':{'Mode':'unconfined'}}", "--allow privileged")]
    [InlineData("shop_db", Template + "LogDriver", "{'Name':'gelf'}", "the log driver gelf")]
    [InlineData("shop_db", Template + "Resources/MemorySwappiness", "5", "MemorySwappiness")]
    [InlineData("shop_web", Container + "Mounts/0/Source", "'c-{{.Task.ID}}'", "each new task gets an empty one")]
    [InlineData("shop_web", Container + "Mounts/0/Source", "'other'", "volume other: it was found on no node")]
    [InlineData("shop_db", Container + "Mounts", "[]", "volume shop_data: it is left out")]
    [InlineData("shop_db", Container + "Secrets", "[]", "secret shop_password: it is left out")]
    [InlineData("proxy", "Future", "true", "network proxy: Future is not supported")]
    [InlineData("token", "Spec/Future", "true", "secret token: Future is not supported")]
    public void Notes_what_differs(string name, string path, string json, string note)
    {
        _docker.Set(name, path, json);
        Assert.Empty(Translate().Obstacles);
        Assert.Contains(note, Translate().Notes.Lines(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("shop_db", "Spec/Mode", "{'ReplicatedJob':{}}", "the job is running")]
    [InlineData("shop_db", "UpdateStatus", "{'State':'updating'}", "an update is in progress")]
    [InlineData("shop_db", Container + "Env", "7", "Env: a list is required")]
    [InlineData("shop_db", Container + "Privileges/CredentialSpec", "{'File':'a'}", "CredentialSpec")]
    [InlineData("shop_db", Template + "Placement/Constraints", "['node.lables.a==b']", "node.lables.a")]
    [InlineData("shop_web", Container + "Mounts/0/Source", "'c-{{.Node.ID}}'", "an id that will change")]
    [InlineData("shop_web", Container + "Mounts/0/Type", "'cluster'", "the CSI volume")]
    [InlineData("cache-2", "Options", "{'type':'tmpfs'}", "its driver options differ")]
    [InlineData("archive", "Driver", "'rexray'", "the volume driver rexray")]
    [InlineData("proxy", "Driver", "'macvlan'", "the driver macvlan")]
    [InlineData("token", "Spec/Driver", "{'Name':'vault'}", "secret token: Driver is not supported")]
    public void Refuses_only_the_stack_that_cannot_be_imported(string name, string path, string json, string obstacle)
    {
        _docker.Set(name, path, json);
        Assert.Contains(obstacle, Translate().Obstacles.Lines(), StringComparison.Ordinal);
        Assert.Empty(Translate("job").Obstacles);
    }

    private TranslatedStack Translate(string name = "shop") =>
        SwarmTranslator.Translate(_docker).Single(stack => stack.Spec.Name == name);
}
