using Cluster.LabTests.Containers;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Packages;

/// <summary>The Debian package and the archive on a machine of its own, which <c>life.sh</c> makes.</summary>
[Collection(PackagedBinaryTests.Collection)]
[Trait("Suite", "hosts")]
public sealed class PackageTests(ITestOutputHelper output)
{
    private static readonly string Project = Path.GetDirectoryName(Path.GetDirectoryName(Lab.Script)!)!;

    [Fact]
    public async Task Runs_services_through_an_upgrade_and_leaves_nothing_running_when_it_is_removed()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(15), TimeProvider.System);
        var directory = Directory.CreateTempSubdirectory("cluster-packages-").FullName;
        try
        {
            var packages = await PackAsync(directory, limit.Token);
            var image = Path.Combine(directory, "image.tar");
            await File.WriteAllBytesAsync(image, new BusyboxImage().Build(), limit.Token);
            var script = Path.Combine(Project, "tests", "Cluster.LabTests", "Packages", "life.sh");
            var life = await Command.RunAsync(script, [packages[0], image, packages[1]], limit.Token);
            output.WriteLine($"{life.Errors}\n{life.Output}");
            life.OrThrow();
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>Returns the Debian package and the archive, after checking that they alone are left, and match their checksums.</summary>
    private static async Task<string[]> PackAsync(string directory, CancellationToken ct)
    {
        var release = typeof(PackageTests).Assembly.GetName().Version!.ToString(3);
        var earlier = Path.Combine(directory, $"cluster_{release}+20200101000000.g00000000_arm64.deb");
        await File.WriteAllTextAsync(earlier, "an earlier build", ct);

        // The script writes as the user who called sudo.
        File.SetUnixFileMode(directory, (UnixFileMode)0b111_111_111);
        string[] options = ["--format", "deb", "--format", "archive", "--output", directory];
        var packages = (await Command.RunAsync(Path.Combine(Project, "deploy", "package"), options, ct)).OrThrow().Output.Split('\n');

        Assert.False(File.Exists(earlier));
        Assert.EndsWith($"_{BusyboxImage.Architecture}.deb", packages[0], StringComparison.Ordinal);
        Assert.EndsWith($"_linux_{BusyboxImage.Architecture}.tar.gz", packages[1], StringComparison.Ordinal);
        var verified = await Command.RunAsync("env", ["--chdir", directory, "LC_ALL=C", "sha256sum", "--check", "SHA256SUMS"], ct);
        Assert.Equal(packages.Select(path => $"{Path.GetFileName(path)}: OK"), verified.OrThrow().Output.Split('\n'));
        return packages;
    }
}
