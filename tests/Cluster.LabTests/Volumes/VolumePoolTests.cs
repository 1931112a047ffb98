using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Volumes;

/// <summary>What works in a plain volume still works after a move has put the volume into the pool.</summary>
[Collection(VolumeLabCollection.Name)]
[Trait("Suite", "data")]
public sealed class VolumePoolTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    /// <summary>A pool without an image has nothing to reserve or to return, so the two waits end at once there.</summary>
    private const string Script = """
        cluster volume load --node w1 roomy < <(tar -c -C /etc passwd)
        cluster volume move roomy m1
        volume=$(cluster volume inspect --format '{{.Mountpoint}}' roomy)
        image=$(dirname "$volume")/.pool.img
        image_mib() { du -m "$image" | cut -f1; }

        fallocate -l 3G "$volume/table"
        until [[ ! -e $image ]] || (($(image_mib) > 3072)); do sleep 1; done
        rm "$volume/table"
        until [[ ! -e $image ]] || (($(image_mib) < 2048)); do sleep 1; done

        cmp /etc/passwd "$volume/passwd"
        cluster volume rm roomy
        """;

    [Fact]
    public Task Preallocation_works_at_once_and_deleted_data_return_to_the_disk() =>
        fixture.RunAsync(
            output,
            async (lab, ct) => (await lab.ExecuteAsync("m1", ["bash", "-exc", Script], ct)).OrThrow(),
            TimeSpan.FromMinutes(5)
        );
}
