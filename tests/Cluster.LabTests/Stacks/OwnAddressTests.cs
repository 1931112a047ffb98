using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>Entrypoints advertise <c>hostname -i</c> to their peers.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class OwnAddressTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private static readonly string[] PrintAddresses = ["-c", "grep -w $(hostname) /etc/hosts | cut -f1"];

    [Fact]
    public Task The_own_name_has_one_address_on_one_network() => fixture.RunAsync(output, async (lab, ct) =>
        {
            await RunAsync("network create --subnet 10.88.1.0/24 own-overlay");
            await RunAsync("network create --driver bridge --subnet 10.88.2.0/24 own-bridge");
            await RunAsync("service create --name own --network own-overlay --publish 80 lab/web:1");

            Assert.Matches(@"^10\.88\.1\.\d+$", await RunAsync("exec own.1 sh", PrintAddresses));
            Assert.Matches(
                @"^10\.88\.2\.\d+$",
                await RunAsync("run --rm --network own-bridge --entrypoint sh lab/web:1", PrintAddresses)
            );
            Assert.Matches(@"^[\d.]+$", await RunAsync("run --rm --entrypoint sh lab/web:1", PrintAddresses));

            await RunAsync("service rm --wait own");
            await RunAsync("network rm own-overlay own-bridge");

            async Task<string> RunAsync(string command, params string[] more) =>
                (await lab.ClusterAsync([.. command.Split(' '), .. more], ct)).OrThrow().Output;
        });
}
