using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Cluster.UnitTests.Compose;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>A stack file with an empty entrypoint, which the releases stored without a record of that.</summary>
public sealed class ClearedEntrypointTests
{
    private const string File = """
        services:
          web: {image: web, entrypoint: [], command: [sleep, "1"]}
          job: {image: web, entrypoint: [], command: [date], deploy: {mode: replicated-job}}
        """;

    private readonly StackSpec _stack = new ComposeDirectory().Read(File).Stack!;

    [Theory]
    [InlineData(FeatureLevels.Third, false)]
    [InlineData(FeatureLevels.Fourth, true)]
    public void Nodes_get_the_command_as_the_program_at_every_level(int level, bool isRecorded)
    {
        ControlScene scene = new(featureLevel: level);
        Deploy(scene, _stack);

        ServiceRecord web = scene.State.FindServiceByName("app_web")!;
        ContainerSpec run = scene.State.GetTemplate(web.Template)!.Container;
        Assert.Equal(isRecorded, web.Spec.Container.IsEntrypointCleared);
        Assert.Equal(["sleep", "1"], run.Command);
        Assert.Equal((0, false), (run.Args.Count, run.IsEntrypointCleared));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_same_file_after_an_upgrade_adds_the_record_and_runs_nothing_again(bool isProduction)
    {
        ControlScene scene = new();
        scene.AddNode();
        scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster.Spec with { Production = isProduction } }));
        Deploy(scene, _stack with { Services = [.. _stack.Services.Select(AsReleased)] });
        string[] tasks = [.. scene.State.Tasks.Select(static task => task.Id.ToString())];

        StackDeployment again = Deploy(scene, _stack);

        Assert.Empty(again.Changes);
        Assert.Equal(2, tasks.Length);
        Assert.Equal(tasks, scene.State.Tasks.Select(static task => task.Id.ToString()));
        Assert.All(scene.State.Services, static service => Assert.True(service.Spec.Container.IsEntrypointCleared));
    }

    [Fact]
    public void Removing_the_command_is_refused()
    {
        ControlScene scene = new();
        Deploy(scene, _stack);
        ServiceRecord web = scene.State.FindServiceByName("app_web")!;
        ServiceSpec empty = web.Spec with
        {
            Container = web.Spec.Container.WithProgram(ContainerProgram.NoEntrypoint, args: []),
        };

        ClusterError error = scene.Refuses(t => ServiceCommands.Update(t, web.Id, web.Meta.Version, empty));

        Assert.Contains("an empty entrypoint needs a command", error.Message, StringComparison.Ordinal);
    }

    private static ServiceSpec AsReleased(ServiceSpec spec) => spec with { Container = spec.Container.AsRun() };

    private static StackDeployment Deploy(ControlScene scene, StackSpec stack)
    {
        StackDeployment deployment = scene.Do(t => new DeployOrder(stack, default).Apply(t, scene.Ids));
        scene.AgentsObey();
        scene.Advance(TimeSpan.FromMinutes(1));
        return deployment;
    }
}
