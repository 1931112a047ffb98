using Cluster.Agent.Runtime;
using Cluster.Containers.Files;
using Cluster.Model.Specs;
using Cluster.UnitTests.Containers.Spec;
using Xunit;

namespace Cluster.UnitTests.Containers.Files;

public sealed class EtcFilesTests : IDisposable
{
    private readonly TemporaryDirectory _temporary = new();

    public void Dispose() => _temporary.Dispose();

    /// <summary>It may have filled its /etc/hostname with whatever it likes, and as much.</summary>
    [Fact]
    public void Reads_nothing_that_a_container_has_written_to_tell_it_of_its_network()
    {
        EtcFiles files = new(_temporary.Path);
        ContainerPlan plan = SpecFixture.Input(new ContainerSpec { Image = "lab/web:1", Hostname = "web" }).Plan;
        files.MakeDirectory(plan.TaskId);
        string hostname = files.Write(plan, "web").Single(static mount => mount.Destination == "/etc/hostname").Source;
        File.WriteAllText(hostname, new string('x', 1 << 20));
        files.Refresh(plan, SpecFixture.Host);
        Assert.Equal("web\n", File.ReadAllText(hostname));
        Assert.DoesNotContain("xxx", File.ReadAllText(Path.Combine(files.PathOf(plan.TaskId), "hosts")), StringComparison.Ordinal);
    }
}
