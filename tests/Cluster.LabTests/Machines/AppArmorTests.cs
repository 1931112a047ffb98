using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Machines;

/// <summary>The default AppArmor profile, in a virtual machine, because not every kernel has AppArmor.</summary>
[Trait("Suite", "machines")]
public sealed class AppArmorTests
{
    private static readonly string Script = Path.GetFullPath(
        "../tests/Cluster.LabTests/Machines/apparmor.sh",
        Path.GetDirectoryName(Lab.Script)!
    );

    [Fact]
    public async Task Containers_are_confined_by_default()
    {
        using CancellationTokenSource deadline = new(TimeSpan.FromMinutes(15));

        CommandResult machine = (await Command.RunAsync(Script, [], deadline.Token)).OrThrow();

        Assert.True(machine.Lines.Contains("exit code 0"), machine.Output);
    }
}
