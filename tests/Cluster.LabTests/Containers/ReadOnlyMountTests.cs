using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Containers;

/// <summary>A directory with another file system below it, as <c>/</c> is on every machine.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
[Trait("Suite", "smoke")]
public sealed class ReadOnlyMountTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Script = """
        cd "$(mktemp -d)"
        beside_daemon() { nsenter --target "$0" --mount "$@"; }
        mkdir disk
        beside_daemon mount -t tmpfs tmpfs "$PWD/disk"
        trap 'beside_daemon umount "$PWD/disk"; rm -r "$PWD"' EXIT
        files() { beside_daemon ls "$PWD/disk"; }
        write=(--entrypoint sh lab/web:1 -c 'touch /host/disk/$0 2>&1; true')

        cluster run --rm -v "$PWD:/host" "${write[@]}" allowed
        cluster run --name reader -v "$PWD:/host:ro" "${write[@]}" container | grep 'Read-only file system'
        touch copied
        cluster cp copied reader:/host/disk/ 2>&1 | grep -i 'read-only'
        cluster rm reader
        cluster service create --quiet --name reader --mode replicated-job --constraint node.hostname==m1 \
            --mount "type=bind,source=$PWD,target=/host,readonly" "${write[@]}" task
        cluster service logs reader | grep 'Read-only file system'
        cluster service rm --wait reader
        [[ $(files) == allowed ]]
        """;

    [Fact]
    public Task Nothing_is_written_below_a_read_only_bind_mount() =>
        fixture.RunAsync(output, async (lab, ct) =>
            (await lab.ExecuteAsync("m1", ["bash", "-exc", Script, $"{lab.HostOf("m1").DaemonId}"], ct)).OrThrow()
        );
}
