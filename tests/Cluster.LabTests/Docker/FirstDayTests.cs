using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Docker;

/// <summary>What a beginner types on the first day with Docker: the lines of <c>first-day.sh</c>, one after the other.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class FirstDayTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private static readonly string Script =
        Path.Combine(Path.GetDirectoryName(Lab.Script)!, "..", "tests", "Cluster.LabTests", "Docker", "first-day.sh");

    [Fact]
    public async Task Each_line_does_what_the_tutorial_says() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var directory = Directory.CreateTempSubdirectory("docker-").FullName;
        try
        {
            string[] typed = ["env", "CLUSTER_TEST_DOCKER=" + DockerClientTests.Docker, "bash", Script, directory];
            var run = await lab.ExecuteAsync(lab.Managers[0], typed, ct);
            output.WriteLine($"{run.Errors}\n{run.Output}");
            run.OrThrow();
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    });
}
