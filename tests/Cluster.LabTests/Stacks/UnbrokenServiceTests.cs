using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>See <see cref="ServiceUnderLoad"/>.</summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
[Trait("Suite", "smoke")]
public sealed class UnbrokenServiceTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task Answers_every_request_while_it_is_scaled_updated_and_moved() =>
        RunAsync(fixture, output, 10, Repetitions.Of("LAB_REQUESTS_PER_SECOND", 300), isChecked: false);

    internal static Task RunAsync(
        LabFixture fixture, ITestOutputHelper output, int replicas, int rate, bool isChecked) => fixture.RunAsync(output, async (lab, ct) =>
    {
        var service = new ServiceUnderLoad(lab, replicas, rate, isChecked, output);
        await service.CreateAsync(ct);
        await service.ChangeAsync(ct);
        await service.LoseTaskAsync(ct);
        await service.RemoveAsync(ct);
    });
}
