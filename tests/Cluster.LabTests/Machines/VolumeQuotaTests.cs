using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Machines;

/// <summary>The size limits of volumes, in a virtual machine, because not every kernel has XFS quotas.</summary>
[Trait("Suite", "machines")]
public sealed class VolumeQuotaTests
{
    private static readonly string Script = Path.GetFullPath(
        "../tests/Cluster.LabTests/Machines/size-limits.sh",
        Path.GetDirectoryName(Lab.Script)!
    );

    [Fact]
    public async Task A_container_cannot_write_beyond_the_limit_of_its_volume()
    {
        using CancellationTokenSource deadline = new(TimeSpan.FromMinutes(15));

        CommandResult machine = (await Command.RunAsync(Script, [], deadline.Token)).OrThrow();

        Assert.True(machine.Lines.Contains("exit code 0"), machine.Output);
    }
}
