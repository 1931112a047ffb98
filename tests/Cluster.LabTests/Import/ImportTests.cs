using Cluster.LabTests.Ssh;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Import;

/// <summary><c>cluster import</c> from Debian's Docker, while a client writes to the imported database.</summary>
[Collection(Collection)]
[Trait("Suite", "setup")]
public sealed class ImportTests(ITestOutputHelper output)
{
    public const string Collection = "docker hosts";

    [Fact]
    [Trait("Suite", "long")]
    public Task Resumes_or_undoes_an_import_that_is_killed_at_any_step_without_losing_a_row() =>
        HostScript.RunAsync(output, "Import/swarm.sh");

    [Fact]
    public Task Imports_a_Swarm_stack_and_a_Compose_project_on_the_same_machines() =>
        HostScript.RunAsync(output, "Import/same-machines.sh");
}
