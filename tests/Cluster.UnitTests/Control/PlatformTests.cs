using Cluster.Control.Scheduler;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Tasks go where their image runs.</summary>
public sealed class PlatformTests
{
    private readonly ControlScene _scene = new();
    private readonly NodeId _amd, _arm;

    public PlatformTests()
    {
        _amd = _scene.AddNode("amd");
        _arm = _scene.AddNode("arm");
        _scene.SetNode(_arm, node => node with { Description = node.Description with { Architecture = "aarch64" } });
    }

    [Fact]
    public void Chooses_nodes_that_the_image_suits_and_says_what_is_wrong_with_others()
    {
        ServiceId web = _scene.AddService("web", 3, For("arm64"));
        _scene.AgentsObey();
        Assert.All(_scene.CurrentOf(web), task => Assert.Equal(_arm, task.NodeId));
        FilterReason reason = Assert.Single(PlacementReport.Of(_scene.State, _scene.State.GetService(web)!)[0].Reasons);
        Assert.Equal("the image is for linux/arm64, and the node is linux/amd64", reason.Detail);

        ServiceId none = _scene.AddService("none", 1, For("s390x"));
        _scene.Settle();
        Assert.Equal("no suitable node (unsupported platform on 2 nodes)", _scene.TasksOf(none).Single().Status.Error);
        _scene.SetNode(_amd, node => node with { Description = node.Description with { Architecture = "" } });
        _scene.AgentsObey();
        Assert.Equal(_amd, _scene.CurrentOf(none).Single().NodeId);
    }

    [Fact]
    public void An_update_moves_tasks_one_by_one_and_the_way_back_brings_the_platforms_back()
    {
        UpdatePolicy slow = new() { Delay = TimeSpan.FromMinutes(1) };
        ServiceId web = _scene.AddService("web", 4, spec => For("amd64")(spec with { Update = slow }));
        _scene.AgentsObey();
        _scene.Update(web, spec => For("arm64")(spec.WithImage("lab/web:2")));
        _scene.AgentsObey();
        Assert.Equal(3, _scene.CurrentOf(web).Count(task => task.NodeId == _amd));

        // What is restarted meanwhile has the old image, and goes where that runs.
        _scene.Report(_scene.CurrentOf(web).Last(task => task.NodeId == _amd), TaskState.Failed);
        _scene.Advance(TimeSpan.FromSeconds(6));
        _scene.AgentsObey();
        Assert.All(_scene.CurrentOf(web), task => Assert.Equal(ImageOf(task) == "lab/web:1" ? _amd : _arm, task.NodeId));

        _scene.Rollback(web);
        Assert.Equal([new ImagePlatform("linux", "amd64")], _scene.State.GetService(web)!.Spec.Placement.Platforms);
        for (int i = 0; i < 20; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(5));
        }

        Assert.All(_scene.CurrentOf(web), task => Assert.Equal(_amd, task.NodeId));
    }

    /// <summary>Such as one that was built on another kind of machine by mistake.</summary>
    [Theory]
    [InlineData(ServiceMode.Replicated)]
    [InlineData(ServiceMode.Global)]
    public void An_image_for_no_node_costs_nothing(ServiceMode mode)
    {
        ServiceId web = _scene.AddService("web", mode == ServiceMode.Global ? 1 : 2, spec => spec with { Mode = mode });
        _scene.AgentsObey();
        _scene.Update(web, spec => For("s390x")(spec.WithImage("lab/web:2")));
        _scene.AgentsObey();
        _scene.Advance(TimeSpan.FromMinutes(30));
        _scene.AgentsObey();
        Assert.Equal(["lab/web:1", "lab/web:1"], _scene.CurrentOf(web).Where(task => task.Status.State == TaskState.Running).Select(ImageOf));
        Assert.Contains("unsupported platform on", _scene.State.GetService(web)!.Update!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_global_service_leaves_out_nodes_that_its_image_does_not_suit()
    {
        ServiceId agent = _scene.AddService("agent", 1, spec => For("arm64")(spec with { Mode = ServiceMode.Global }));
        _scene.AgentsObey();
        Assert.Equal(_arm, _scene.TasksOf(agent).Single().NodeId);
        _scene.Update(agent, spec => For("arm64", "amd64")(spec));
        _scene.AgentsObey();
        Assert.Equal([_amd, _arm], _scene.CurrentOf(agent).Select(task => task.NodeId).Order());
    }

    private static Func<ServiceSpec, ServiceSpec> For(params string[] architectures) => spec =>
        spec with { Placement = new() { Platforms = [.. architectures.Select(architecture => new ImagePlatform("linux", architecture))] } };

    private string ImageOf(TaskRecord task) => _scene.State.GetTemplate(task.Template)!.Container.Image;
}
