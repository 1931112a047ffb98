using Cluster.Agent.Doctor;
using Cluster.Model.Doctor;
using Xunit;

namespace Cluster.UnitTests.Doctor;

public sealed class TaskObstacleStateTests
{
    private static readonly Finding Full = Finding.Obstacle(Checks.Disk, "full", "free up space");

    private readonly TaskObstacleState _state = new();

    [Theory]
    [InlineData("xxx.xxx.xxx.", "            ")]
    [InlineData("xxxxx....", "   !!!!  ")]
    [InlineData("xxxx..x..x...", "   !!!!!!!!! ")]
    public void Needs_several_samples_in_a_row_for_each_change(string samples, string expected)
    {
        Assert.Equal(expected, string.Concat(samples.Select(sample => Add(sample == 'x' ? Full : null) ? '!' : ' ')));
    }

    [Fact]
    public void Waits_longer_after_each_relapse_until_the_node_has_been_well_for_long()
    {
        Assert.Equal([3, 6, 12, 24, 48, 60, 60], Enumerable.Range(0, 7).Select(_ => SamplesToRecover()));
        for (int sample = 0; sample < TaskObstacleState.SamplesToForget; sample++)
        {
            Add(null);
        }

        Assert.Equal(3, SamplesToRecover());
    }

    [Fact]
    public void Changes_its_text_only_for_another_cause()
    {
        Raise();
        Add(Full with { Problem = "fuller" });
        Assert.Equal(Full, _state.Obstacle);

        Finding silent = Finding.Obstacle(Checks.Containerd, "silent", "start it");
        Add(silent);
        Assert.Equal(silent, _state.Obstacle);
    }

    private int SamplesToRecover()
    {
        Raise();
        int samples = 1;
        while (Add(null))
        {
            samples++;
        }

        return samples;
    }

    private void Raise()
    {
        for (int sample = 0; sample < TaskObstacleState.SamplesToRaise; sample++)
        {
            Add(Full);
        }
    }

    private bool Add(Finding? found)
    {
        _state.Add(found);
        return _state.Obstacle is not null;
    }
}
