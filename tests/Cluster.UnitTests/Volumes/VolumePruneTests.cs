using Cluster.Agent.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Volumes;

public sealed class VolumePruneTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly FakeVolumes _volumes = new();

    [Theory]
    [InlineData("data", "data", true)]
    [InlineData("data", "data2", false)]
    [InlineData("data-{{.Task.Slot}}", "data-3", true)]
    [InlineData("data-{{.Task.Slot}}", "data-4711", true)]
    [InlineData("data-{{.Task.Slot}}", "data-old", false)]
    [InlineData("pg17{{.Task.Slot}}", "pg1742", true)]
    [InlineData("{{.Service.Name}}-{{.Node.Hostname}}", "db-w2", true)]
    [InlineData("{{.Service.Name}}-{{.Node.ID}}", "web-w2", false)]
    [InlineData("{{if eq .Task.Slot \"1\"}}primary{{else}}standby{{end}}", "primary", true)]
    [InlineData("scratch-{{.Task.ID}}", "scratch-1h9is9", false)]
    public void A_service_without_replicas_still_names_its_volumes(string source, string volume, bool isNamed)
    {
        ServiceVolumeNames names = new([Service(source, ServiceMode.Replicated)]);

        Assert.Equal(isNamed ? "db" : "", names.ServicesOf(volume));
    }

    [Fact]
    public void A_global_service_names_the_volumes_of_all_nodes()
    {
        ServiceRecord service = Service("data-{{.Task.Slot}}", ServiceMode.Global);

        Assert.Equal("db", new ServiceVolumeNames([service]).ServicesOf($"data-{new NodeId(99)}"));
        Assert.Empty(new ServiceVolumeNames([service with { Removing = true }]).ServicesOf("data-1"));
    }

    [Fact]
    public async Task Keeps_the_volumes_of_services_and_says_so()
    {
        V1.PruneVolumesResponse response = await PruneAsync(new OneService());

        Assert.Equal(["anonymous", "unused"], response.Names);
        Assert.Equal(KeyValuePair.Create("data", "db"), Assert.Single(response.Kept));
        Assert.Equal(["data"], _volumes.All.Keys);
    }

    [Fact]
    public async Task Removes_no_named_volume_without_a_manager()
    {
        V1.PruneVolumesResponse response = await PruneAsync(new ClusterServiceLookup(TimeProvider.System));

        Assert.Equal(["data", "unused"], _volumes.All.Keys);
        Assert.Contains("no session with a manager", response.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Needs_no_manager_outside_a_cluster()
    {
        ClusterServiceLookup lookup = new(TimeProvider.System) { IsInCluster = static () => false };

        Assert.Empty((await PruneAsync(lookup)).Error);
        Assert.Empty(_volumes.All);
    }

    private static ServiceRecord Service(string source, ServiceMode mode)
    {
        Mount mount = new()
        {
            Type = MountType.Volume,
            Source = source,
            Target = "/data",
        };
        ServiceSpec spec = new()
        {
            Name = "db",
            Mode = mode,
            Replicas = 0,
            Container = new ContainerSpec { Image = "db:1", Mounts = [mount] },
        };
        return new ServiceRecord
        {
            Id = new ServiceId(1),
            Spec = spec,
            Template = default,
        };
    }

    private async Task<V1.PruneVolumesResponse> PruneAsync(IServiceLookup services)
    {
        await _volumes.CreateAsync("anonymous", new VolumeSettings(AnonymousVolume.Labels, null), None);
        await _volumes.CreateAsync("data", VolumeSettings.None, None);
        await _volumes.CreateAsync("unused", VolumeSettings.None, None);
        return await new VolumePruner(_volumes, services).PruneAsync(new V1.PruneVolumesRequest(), None);
    }

    private sealed class OneService : IServiceLookup
    {
        public Task<IReadOnlyDictionary<string, string>> FindAsync(IReadOnlyList<string> volumes, CancellationToken ct)
        {
            Dictionary<string, string> services = volumes
                .Where(static volume => volume == "data")
                .ToDictionary(static volume => volume, static _ => "db");
            return Task.FromResult<IReadOnlyDictionary<string, string>>(services);
        }
    }
}
