using System.Diagnostics;
using Cluster.UnitTests.Skipping;
using Xunit;

namespace Cluster.UnitTests;

public sealed class NeedsAttributeTests
{
    /// <summary>The other tests run this one in a process that cannot find the program.</summary>
    [Fact]
    [Needs("true")]
    public async Task Runs_a_test_whose_program_is_installed()
    {
        using Process process = Process.Start("true");
        await process.WaitForExitAsync();

        Assert.Equal(0, process.ExitCode);
    }

    [Fact]
    public async Task Skips_a_test_whose_program_is_missing()
    {
        ChildTestRun run = await RunWithoutProgramAsync(underDeployTest: false);

        Assert.Equal("NotExecuted", run.Outcome);
        Assert.Equal(
            "needs true: run 'sudo deploy/test --filter NeedsAttributeTests.Runs_a_test_whose_program_is_installed unit'",
            run.Message
        );
    }

    [Fact]
    public async Task Fails_that_test_under_deploy_test()
    {
        ChildTestRun run = await RunWithoutProgramAsync(underDeployTest: true);

        Assert.Equal("Failed", run.Outcome);
        Assert.Contains("Win32Exception", run.Message, StringComparison.Ordinal);
    }

    private static Task<ChildTestRun> RunWithoutProgramAsync(bool underDeployTest) =>
        ChildTestRun.OfAsync(
            typeof(NeedsAttributeTests),
            nameof(Runs_a_test_whose_program_is_installed),
            underDeployTest
        );
}
