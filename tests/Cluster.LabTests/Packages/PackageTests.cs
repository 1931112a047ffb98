using Cluster.LabTests.Containers;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Packages;

/// <summary>The Debian package on a machine of its own, which <c>life.sh</c> makes.</summary>
[Collection(PackagedBinaryTests.Collection)]
public sealed class PackageTests(ITestOutputHelper output)
{
    private static readonly string Project = Path.GetDirectoryName(Path.GetDirectoryName(Lab.Script)!)!;

    [Fact]
    public async Task Runs_services_through_an_upgrade_and_leaves_nothing_running_when_it_is_removed()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(15), TimeProvider.System);
        var package = (await Command.RunAsync(Path.Combine(Project, "deploy", "package"), [], limit.Token)).OrThrow().Output;
        var image = Path.GetTempFileName();
        try
        {
            await File.WriteAllBytesAsync(image, new BusyboxImage().Build(), limit.Token);
            var script = Path.Combine(Project, "tests", "Cluster.LabTests", "Packages", "life.sh");
            var life = await Command.RunAsync(script, [package, image], limit.Token);
            output.WriteLine($"{life.Errors}\n{life.Output}");
            life.OrThrow();
        }
        finally
        {
            File.Delete(image);
        }
    }
}
