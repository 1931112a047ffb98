using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Images;

/// <summary>What only a whole build multiplies: stages that inherit settings, arguments and triggers.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class DockerfileLimitTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Script = """
        cd "$(mktemp -d)"
        trap 'rm -r "$PWD"' EXIT
        refused() { cat >Dockerfile; cluster image build --quiet . 2>&1 | grep "Dockerfile, line [0-9]*: .*$1"; }
        children() { printf 'FROM base\n%.0s' {1..400}; echo 'COPY --from=$ANY /none /'; }

        { printf 'FROM scratch AS base\nEXPOSE 1-65535\n'; children; } | refused 'more than 8 MiB'
        { printf 'FROM scratch AS base\nARG '; echo a{1..100000}; children; } | refused 'more than 8 MiB'
        { echo 'FROM scratch AS base'; printf 'ONBUILD USER a\n%.0s' {1..1000}; children; } | refused 'more than 2000 instructions'
        { echo 'ARG A=xxxxxxxx'; printf 'ARG A=$A$A\n%.0s' {1..60}; echo 'FROM scratch'; } | refused 'longer than 1 MiB'
        """;

    [Fact]
    public Task The_daemon_refuses_them_and_keeps_running() => fixture.RunAsync(output, async (lab, ct) =>
        {
            int daemon = lab.HostOf("w1").DaemonId;

            (await lab.ExecuteAsync("w1", ["bash", "-exc", Script], ct)).OrThrow();

            Assert.Equal(daemon, lab.HostOf("w1").DaemonId);
        });
}
