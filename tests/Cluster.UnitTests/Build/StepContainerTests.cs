using System.Text;
using Cluster.Agent.Build;
using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Model.Specs;
using Cluster.UnitTests.Agent.Standalone;
using Xunit;

namespace Cluster.UnitTests.Build;

/// <summary>Containers in which images are built: nothing of them stays.</summary>
public sealed class StepContainerTests : LocalMachineTest
{
    [Fact]
    public async Task Says_how_it_ended_and_leaves_nothing()
    {
        await using (IStepContainer container = await CreateAsync("exit", "7"))
            Assert.Equal(7, await container.RunAsync(static (_, _) => Task.CompletedTask, Ct));
        Assert.True(Machine.Machine.IsEmpty);
        Assert.Empty(Machine.Containers.All);
    }

    [Theory]
    [InlineData(137, true, true)]
    [InlineData(2, true, true)] // make, after its compiler was killed
    [InlineData(137, false, false)]
    public async Task Names_a_lack_of_memory_that_has_failed_it(int exitCode, bool wasKilled, bool isNamed)
    {
        await using IStepContainer container = await CreateAsync("print", "hello");
        Task<int> running = container.RunAsync(static (_, _) => Task.CompletedTask, Ct);
        await Machine.Containers.All.Single().UntilAsync(static one => one.Status.State == LocalState.Running, Ct);

        ContainerExit exit = new(exitCode, DateTimeOffset.UnixEpoch, wasKilled, WasNodeFull: wasKilled);
        Machine.Runtime.Change(() => Machine.Machine.End(container.Id, exit));

        Assert.Equal(exitCode, await running);
        string error = StepFailedException.Of(["make"], exitCode, container).Message;
        Assert.Equal(isNamed, error.Contains("ran out of memory", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Goes_with_who_gives_up_and_with_the_daemon()
    {
        string printed = "";
        using CancellationTokenSource givingUp = new();
        await using (IStepContainer container = await CreateAsync("print", "hello"))
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => container.RunAsync((_, output) =>
            {
                printed = Encoding.UTF8.GetString(output.Span);
                return givingUp.CancelAsync();
            }, givingUp.Token));
        }

        Assert.Equal("hello\n", printed);
        Assert.True(Machine.Machine.IsEmpty);
        await CreateAsync("serve");
        await Machine.RestartAsync(isReboot: false);
        await Task.WhenAll(Machine.Containers.All.Select(controller => controller.UntilAsync(static _ => false, Ct)));
        Assert.Empty(Directory.GetFiles(Machine.StateDirectory));
    }

    private Task<IStepContainer> CreateAsync(params string[] command) => ((IStepRunner)Machine.Containers).CreateAsync(
        new StandaloneSpec { Container = new ContainerSpec { Image = "build", Command = command.ToValueList() }, IsAttached = true },
        "sha256:" + new string('a', 64), Ct);
}
