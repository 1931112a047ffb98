using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>The image's entrypoint is a web server. The service runs its own command instead.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class EmptyEntrypointTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string File = """
        services:
          app:
            image: lab/web:1
            entrypoint: []
            command: [sleep, "1000"]
            stop_signal: SIGKILL
            deploy: {update_config: {monitor: 0s}}
        """;

    [Fact]
    public Task New_arguments_replace_the_command() => fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        LabStack stack = new(lab, "bare", ct);
        (await stack.DeployAsync(File)).OrThrow();
        await RunsAsync("sleep 1000");

        (await lab.ClusterAsync(["service", "update", "--args", "sleep 2000", "bare_app"], ct)).OrThrow();
        await RunsAsync("sleep 2000");
        Assert.Equal("once", await stack.RunAsync("service run bare_app echo once"));

        CommandResult emptied = await lab.ClusterAsync(["service", "update", "--args", "", "bare_app"], ct);
        Assert.Contains("an empty entrypoint needs a command", emptied.Errors, StringComparison.Ordinal);
        Assert.Equal(1, emptied.ExitCode);
        await stack.RemoveAsync();

        Task RunsAsync(string words) => stack.ExecPrintsAsync("app", "xargs -0 echo </proc/1/cmdline", words);
    }
}
