using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>Programs for Node.js speak to Docker by <c>dockerode</c>: each kind of object, against a manager.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class NodeLibraryTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    /// <summary>Where its packages are.</summary>
    private static readonly string Modules = Environment.GetEnvironmentVariable("CLUSTER_TEST_NODE_MODULES") ?? "/usr/lib/node_modules";

    private static readonly string Script =
        Path.Combine(Path.GetDirectoryName(Lab.Script)!, "..", "tests", "Cluster.LabTests", "Docker", "dockerode", "service.js");

    [Fact]
    public async Task Makes_a_service_with_all_that_it_needs_and_takes_it_away() => await fixture.RunAsync(output, async (lab, ct) =>
        (await lab.ExecuteAsync(lab.Managers[0], ["env", "NODE_PATH=" + Modules, "node", Script], ct)).OrThrow());
}
