using Cluster.Control;
using Cluster.Model.Ids;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>A service whose slots take many passes is disturbed half-way.</summary>
public sealed class GrowingServiceTests
{
    [Theory]
    [InlineData(100, false)]
    [InlineData(100, true)]
    [InlineData(5, false)]
    [InlineData(150, true)]
    public void Ends_with_one_task_in_each_slot(int replicas, bool losesTask)
    {
        ControlScene scene = new(options: new ControlLoopOptions { MaxRows = 20 });
        scene.AddNode();
        ServiceId service = scene.AddService("large", 100);
        for (int pass = 0; pass < 4; pass++) scene.Pass();
        Assert.InRange(scene.TasksOf(service).Count, 20, 80);

        if (losesTask) scene.Change(t => t.DeleteTask(scene.TasksOf(service)[3].Id));
        if (replicas != 100) scene.Scale(service, replicas);
        scene.Settle();

        Assert.Equal(Enumerable.Range(1, replicas), scene.CurrentOf(service).Select(static task => task.Slot));
    }
}
