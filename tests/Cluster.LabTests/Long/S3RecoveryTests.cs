using Cluster.LabTests.Recovery;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>Disaster recovery with a real S3 server: SeaweedFS, from conda-forge.</summary>
[Trait("Suite", "long")]
public sealed class S3RecoveryTests(ITestOutputHelper output)
{
    [Fact]
    public async Task New_machines_serve_every_row_of_the_backup()
    {
        string weed = $"{Environment.GetEnvironmentVariable("CLUSTER_TEST_CLIENTS")}/bin/weed";
        Assert.True(File.Exists(weed), "SeaweedFS is missing: 'deploy/test long' installs it with micromamba");
        await new DisasterRehearsal(output, "drs", weed).RunAsync();
    }
}
