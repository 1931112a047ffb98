using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>While a manager of the last release may lead, specs mean what they meant there.</summary>
public sealed class ResourceLevelTests
{
    private readonly ControlScene _scene = new(featureLevel: FeatureLevels.Third);

    [Fact]
    public void Limits_have_no_effect_and_a_count_names_the_first_GPUs()
    {
        ResourceRequirements resources = new()
        {
            Cgroup = new() { Cpus = "0" },
            LayerBytes = 1 << 30,
            Generic = [new("nvidia.com/gpu", 2)],
        };

        ServiceSpec stored = _scene
            .Update(_scene.AddService("train", 0), spec => spec with { Resources = resources })
            .Spec;

        Assert.Equal(new ResourceRequirements(), stored.Resources);
        Assert.Equal(["nvidia.com/gpu=0", "nvidia.com/gpu=1"], stored.Container.Privileges.Devices);
    }

    [Fact]
    public void A_priority_is_refused()
    {
        ServiceSpec spec = new()
        {
            Name = "web",
            Container = new() { Image = "lab/web:1" },
            Placement = new() { Priority = 1 },
        };
        ClusterError error = _scene.Refuses(t => ServiceCommands.Create(t, spec, _scene.Ids));
        Assert.Contains("until all managers run this version", error.Message, StringComparison.Ordinal);
    }
}
