using Cluster.LabTests.Labs;
using Cluster.LabTests.Network;
using Xunit;

namespace Cluster.LabTests.Machines;

/// <summary>The network's contract in a kernel that has IPVS, which is a program here: see deploy/kernel.</summary>
[Trait("Suite", "machines")]
public sealed class IpvsContractTests
{
    /// <summary>Enough to build the kernel before, on a busy machine.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    private static readonly string Boot = Path.Combine(Path.GetDirectoryName(Lab.Script)!, "kernel", "boot");

    /// <summary>Mapping memory and compiling are slow in there, and the contract's code runs too briefly for a second compilation.</summary>
    private static readonly string[] Runtime = ["DOTNET_EnableWriteXorExecute=0", "DOTNET_TC_CallCounting=0", "DOTNET_EnableDiagnostics=0"];

    [Fact]
    public async Task Holds_with_ipvs()
    {
        using CancellationTokenSource timeout = new(Limit, TimeProvider.System);
        CommandResult result = await Command.RunAsync(
            Boot, ["env", .. Runtime, Environment.ProcessPath!, "exec", typeof(DriverContract).Assembly.Location, "ipvs"], timeout.Token);
        string[] passed =
            [.. result.Output.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.StartsWith("passed ", StringComparison.Ordinal))];
        Assert.True(passed.SequenceEqual(DriverContract.Cases.Keys.Select(name => "passed " + name)), result.Output + result.Errors);
    }
}
