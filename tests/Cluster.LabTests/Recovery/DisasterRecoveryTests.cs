using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Recovery;

/// <summary>All machines are lost. Needs restic.</summary>
[Trait("Suite", "data")]
public sealed class DisasterRecoveryTests(ITestOutputHelper output)
{
    [Fact]
    public Task New_machines_serve_every_row_of_the_backup() =>
        new DisasterRehearsal(output, "dr", Environment.GetEnvironmentVariable("CLUSTER_TEST_WEED")).RunAsync();
}
