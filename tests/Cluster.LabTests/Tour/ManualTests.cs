using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Tour;

/// <summary>What a new user types: the commands of the manual as they stand there.</summary>
[Collection(ManualLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class ManualTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    [Theory]
    [InlineData("services")]
    [InlineData("updates")]
    [InlineData("jobs")]
    [InlineData("placement")]
    [InlineData("stacks")]
    [InlineData("recipes")]
    [InlineData("networks")]
    [InlineData("volumes")]
    [InlineData("secrets")]
    [InlineData("images")]
    [InlineData("builds")]
    [InlineData("one-machine")]
    public async Task The_commands_of_a_page_run_as_they_stand(string page) => await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.RunAsync(["images"], ct)).OrThrow(); // a lab has no way to a registry
        await PageTyping.TypeAsync(lab, output, $"docs/{page}.md", ct);
        await PageTyping.CleanUpAsync(lab, ct);
    });
}
