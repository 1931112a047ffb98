using Cluster.UnitTests.Architecture;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.UnitTests.Routes.Differential;

[Trait("Suite", "traefik")]
public sealed class TraefikComparisonTests(ITestOutputHelper output)
{
    private static readonly string Samples = Path.Combine(
        Sources.Root,
        "tests/Cluster.UnitTests/Routes/Differential/Samples"
    );

    [Fact]
    [Needs("traefik", "unshare", "ip")]
    public async Task Responds_as_traefik_does_or_warns()
    {
        string[] own = Directory.GetDirectories(Samples);
        string[] others = Environment.GetEnvironmentVariable("TRAEFIK_STACKS") is { Length: > 0 } more
            ? Directory.GetDirectories(Path.GetFullPath(more, Sources.Root))
            : [];

        using StringWriter printed = new();
        int exitCode = await Sandbox.RunAsync(own.Concat(others).Order(StringComparer.Ordinal), printed);

        string report = printed.ToString();
        output.WriteLine(report);
        Assert.True(exitCode == 0, report);
        Assert.NotEmpty(own);
        foreach (string? name in own.Select(Path.GetFileName))
        {
            Verdict expected = name == "unsupported" ? Verdict.Differs : Verdict.Alike;
            Assert.True($"\n{report}".Contains($"\n{name}: {expected} ", StringComparison.Ordinal), report);
        }
    }
}
