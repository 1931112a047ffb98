using Cluster.Agent.Runtime;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Agent;
using Cluster.Testing.Store;
using Xunit;

namespace Cluster.UnitTests.Agent;

/// <summary>Tasks wait for the contents of their secrets and configs.</summary>
public sealed class AgentFilesTests
{
    private const int T = 1;
    private static readonly SecretId Id = new(5);

    [Fact]
    public void A_task_waits_for_its_files_and_says_so()
    {
        AgentScenario s = AgentScenario.Connected();
        s.AssignAndRun(
            new AssignmentBuilder(T)
                .With(c => c with { Secrets = [new SecretReference(SecretKind.Secret, "db-password", Id, "", 1, 2, 0x100)] }).Build());
        Assert.Equal((TaskState.Accepted, "waiting for the secret db-password"), (s.Status(T).State, s.Status(T).Message));
        s.Manager.Put(StoreRows.File(5));
        s.Run(10);
        Assert.Equal((TaskState.Running, ""), (s.Status(T).State, s.Status(T).Error));
        ContainerSecret file = Assert.Single(s.Machine.Containers[AssignmentBuilder.Id(T)].Plan.Secrets);
        Assert.Equal((SecretKind.Secret, "db-password", 1, 2, 0x100), (file.Kind, file.Target, file.Uid, file.Gid, file.Mode));
        Assert.Equal([1, 2, 3], file.Content.ToArray());
    }

    [Fact]
    public void A_container_that_runs_needs_no_content_after_a_restart_of_the_agent()
    {
        AgentScenario s = AgentScenario.Connected();
        s.Manager.Put(StoreRows.File(5, SecretKind.Config));
        s.AssignAndRun(
            new AssignmentBuilder(T).With(c => c with { Secrets = [new SecretReference(SecretKind.Config, "c", Id, "/c", 0, 0, 0)] }).Build());
        s.RestartAgent();
        s.Run(20);
        Assert.Equal(TaskState.Running, s.Reported(T));
    }

    [Fact]
    public void A_container_gets_another_content_as_it_runs()
    {
        AgentScenario s = AgentScenario.Connected();
        SecretRecord file = StoreRows.File(5, SecretKind.Config);
        s.Manager.Put(file);
        s.AssignAndRun(
            new AssignmentBuilder(T).With(c => c with { Secrets = [new SecretReference(SecretKind.Config, "c", Id, "/c", 0, 0, 0)] }).Build());
        s.Manager.Put(file with { Content = [9], Revision = 2, Refresh = new HotReload("HUP") });
        s.Run(10);
        ContainerSecret held = Assert.Single(s.Machine.Containers[AssignmentBuilder.Id(T)].Plan.Secrets);
        Assert.Equal((9, "HUP", 1), (held.Content[0], held.Refresh?.Signal, s.Machine.Starts[AssignmentBuilder.Id(T)]));
    }

    [Fact]
    public void A_file_does_not_print_its_content() =>
        Assert.Equal("Secret x ***", new ContainerSecret(SecretKind.Secret, "x", 0, 0, 0, [65]).ToString());
}
