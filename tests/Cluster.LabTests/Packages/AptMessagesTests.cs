using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Packages;

/// <summary>apt says much that frightens and harms nothing; whoever starts a lab reads it only when packages could not be installed.</summary>
[Trait("Suite", "hosts")]
public sealed class AptMessagesTests
{
    private const string Noise = "debconf: unable to initialize frontend";

    private static readonly string Library = Path.Combine(Path.GetDirectoryName(Lab.Script)!, "lib");

    [Theory]
    [InlineData(0, false)]
    [InlineData(100, true)]
    public async Task Shows_what_apt_says_when_it_fails_only(int exitCode, bool isShown)
    {
        using var limit = new CancellationTokenSource(Eventually.Patience, TimeProvider.System);
        var script = $$"""
            source '{{Library}}/common.sh'
            source '{{Library}}/packages.sh'
            dpkg-query() { :; }
            apt-get() { echo '{{Noise}}' >&2; return {{exitCode}}; }
            install_packages some-package
            """;

        var result = await Command.RunAsync("bash", ["-c", script], limit.Token);

        Assert.Equal(isShown, result.ExitCode != 0);
        Assert.Contains("installing some-package", result.Errors, StringComparison.Ordinal);
        Assert.Equal(isShown, result.Errors.Contains(Noise, StringComparison.Ordinal));
        Assert.Equal(isShown, result.Errors.Contains("apt-get update failed: check the network", StringComparison.Ordinal));
    }
}
