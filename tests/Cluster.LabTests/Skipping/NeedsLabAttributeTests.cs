using Cluster.UnitTests.Skipping;
using Xunit;

namespace Cluster.LabTests.Skipping;

[Trait("Suite", "hosts")]
public sealed class NeedsLabAttributeTests
{
    /// <summary>The other test runs this one without <c>deploy/test</c>.</summary>
    [Fact]
    public void Lab_tests_run_as_root() => Assert.True(Environment.IsPrivilegedProcess);

    [Fact]
    public async Task A_plain_run_skips_lab_tests_even_for_root()
    {
        ChildTestRun run = await ChildTestRun.OfAsync(
            typeof(NeedsLabAttributeTests),
            nameof(Lab_tests_run_as_root),
            underDeployTest: false
        );

        Assert.Equal("NotExecuted", run.Outcome);
        Assert.Equal(
            "needs root and a lab: run 'sudo deploy/test --filter NeedsLabAttributeTests.Lab_tests_run_as_root hosts'",
            run.Message
        );
    }
}
