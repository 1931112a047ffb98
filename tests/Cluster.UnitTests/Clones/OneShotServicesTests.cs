using Cluster.Control.Api;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.UnitTests.Control;
using Xunit;

namespace Cluster.UnitTests.Clones;

/// <summary>The service <c>seed</c> uses the secret <c>smtp</c>, and is not restarted after it has succeeded.</summary>
public sealed class OneShotServicesTests
{
    [Theory]
    [InlineData("replicated", TaskState.Complete, 0)]
    [InlineData("global", TaskState.Complete, 0)]
    [InlineData("replicated", TaskState.Running, 1)]
    [InlineData("replicated", TaskState.Failed, 1)]
    public void A_clone_runs_only_what_has_not_finished(string mode, TaskState state, int tasks)
    {
        CloneScene scene = Run(mode, state);

        scene.CreateAndStart(CloneScene.Plain);
        Pass(scene);

        Assert.Equal(tasks, TasksOf(scene, "try_seed").Length);
    }

    [Theory]
    [InlineData("replicated")]
    [InlineData("global")]
    public void A_new_secret_reaches_only_the_next_run(string mode)
    {
        CloneScene scene = Run(mode, TaskState.Complete);
        TaskId[] finished = TasksOf(scene, "prod_seed");

        UpdateSecret(scene, "smtp", 3);
        SecretId newest = UpdateSecret(scene, "smtp", 4);
        Assert.Empty(scene.Deploy(FileOf(mode), "prod").Changes);
        Pass(scene);
        Assert.Equal(finished, TasksOf(scene, "prod_seed"));

        if (mode == "global")
        {
            scene.Control.AddNode("c");
        }
        else
        {
            ServiceRecord seed = scene["prod_seed"];
            scene.Control.Do(tx =>
                ServiceCommands.Update(tx, seed.Id, seed.Meta.Version, seed.Spec with { ForceUpdate = 1 })
            );
        }

        Pass(scene);
        Assert.Equal(newest, SecretOfRunningTask(scene));
    }

    [Fact]
    public void A_new_secret_replaces_a_task_that_still_runs()
    {
        CloneScene scene = Run("replicated", TaskState.Running);

        SecretId newest = UpdateSecret(scene, "smtp", 3);

        Assert.Equal(newest, SecretOfRunningTask(scene));
    }

    [Fact]
    public void A_new_secret_does_not_start_what_a_clone_has_skipped()
    {
        CloneScene scene = Run("replicated", TaskState.Complete);
        scene.CreateAndStart(CloneScene.Plain);

        UpdateSecret(scene, scene["try_seed"].Spec.Container.Secrets[0].Name, 3);

        Assert.Empty(TasksOf(scene, "try_seed"));
    }

    private static string FileOf(string mode) =>
        $$"""
            services:
              seed: { image: seed, secrets: [smtp], deploy: { mode: {{mode}}, restart_policy: { condition: none } } }
            secrets: { smtp: { external: true } }
            """;

    private static CloneScene Run(string mode, TaskState state)
    {
        CloneScene scene = new(FileOf(mode));
        Pass(scene);
        foreach (
            TaskRecord task in scene.Control.TasksOf(scene["prod_seed"].Id).Where(task => task.Status.State != state)
        )
        {
            scene.Control.Report(task, state);
        }

        Pass(scene);
        return scene;
    }

    private static SecretId UpdateSecret(CloneScene scene, string name, byte content)
    {
        SecretRecord now = scene.Control.State.FindSecretByName(SecretKind.Secret, name)!;
        SecretRecord next = scene.Control.Do(tx =>
            SecretCommands.Update(
                tx,
                now.Kind,
                now.Id,
                now.Meta.Version,
                now.Labels,
                [content],
                refresh: null,
                scene.Control.Ids
            )
        );
        Pass(scene);
        return next.Id;
    }

    private static TaskId[] TasksOf(CloneScene scene, string service) =>
        [.. scene.Control.TasksOf(scene[service].Id).Select(static task => task.Id)];

    private static SecretId SecretOfRunningTask(CloneScene scene)
    {
        TaskRecord running = Assert.Single(scene.Control.TasksOf(scene["prod_seed"].Id), static task =>
            task.Status.State == TaskState.Running
        );
        return scene.Control.State.GetTemplate(running.Template)!.Container.Secrets[0].Id;
    }

    private static void Pass(CloneScene scene)
    {
        for (int second = 0; second < 20; second++)
        {
            scene.Control.AgentsObey();
            scene.Control.Advance(TimeSpan.FromSeconds(1));
            ControlInvariants.Check(scene.Control.State);
        }
    }
}
