using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Packages;

/// <summary>The binaries as the Debian package ships them.</summary>
[Collection(Collection)]
[Trait("Suite", "hosts")]
public sealed class PackagedBinaryTests
{
    /// <summary>Tests that run deploy/package take turns, because they write the same file.</summary>
    public const string Collection = "package";

    private static readonly string PackageScript = Path.Combine(Path.GetDirectoryName(Lab.Script)!, "package");

    [Fact]
    public async Task Both_are_hardened_and_have_the_version_of_the_package()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(15), TimeProvider.System);
        string package = await RunAsync(PackageScript, [], limit.Token);
        string version = await RunAsync("dpkg-deb", ["--field", package, "Version"], limit.Token);
        DirectoryInfo root = Directory.CreateTempSubdirectory("cluster-package-");
        try
        {
            await RunAsync("dpkg-deb", ["--extract", package, root.FullName], limit.Token);
            foreach (string name in new[] { "clusterd", "cluster" })
            {
                string binary = Path.Combine(root.FullName, "usr/bin", name);
                await AssertHardenedAsync(binary, limit.Token);
                Assert.Equal(version, await RunAsync(binary, ["--version"], limit.Token));
            }

            Assert.Matches(@"^\d+\.\d+\.\d+\+\d{14}\.(g[0-9a-f]{12}|local[0-9a-f]{8})$", version);
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    private static async Task AssertHardenedAsync(string binary, CancellationToken ct)
    {
        string headers = await RunAsync(
            "env",
            ["LC_ALL=C", "readelf", "--wide", "--segments", "--dynamic", binary],
            ct
        );

        // Position-independent, which ASLR needs.
        Assert.Contains("file type is DYN", headers, StringComparison.Ordinal);

        // Full RELRO: symbols are resolved at startup, and their table is read-only afterwards.
        Assert.Contains("GNU_RELRO", headers, StringComparison.Ordinal);
        Assert.Contains("BIND_NOW", headers, StringComparison.Ordinal);

        // An executable stack would have the flags RWE.
        Assert.Matches("GNU_STACK .* RW ", headers);
    }

    private static async Task<string> RunAsync(string program, string[] arguments, CancellationToken ct)
    {
        CommandResult result = await Command.RunAsync(program, arguments, ct);
        return result.OrThrow().Output;
    }
}
