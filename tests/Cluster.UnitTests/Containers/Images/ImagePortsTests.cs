using System.Text;
using Cluster.Containers.Images;
using Xunit;

namespace Cluster.UnitTests.Containers.Images;

public sealed class ImagePortsTests
{
    private static readonly string Digest = "sha256:" + new string('a', 64);
    private static readonly string Manifest = $$"""{"config":{"digest":"{{Digest}}","size":2} }""";

    [Theory]
    [InlineData("""{"config":{"ExposedPorts":{"80/tcp":{},"53/udp":{}}}}""", "80/tcp 53/udp")]
    [InlineData("{}", "")]
    public async Task The_configuration_names_them(string configuration, string expected) =>
        Assert.Equal(expected, await ReadAsync(Manifest, configuration));

    [Fact]
    public async Task An_index_without_this_machines_platform_gives_those_of_another()
    {
        string index = $$"""
            {"manifests":[
              {"platform":{"os":"unknown","architecture":"unknown"} },
              {"digest":"{{Digest}}","size":2,"platform":{"os":"linux","architecture":"s390x"} }]}
            """;
        Assert.Equal("80/tcp", await ReadAsync(index, """{"config":{"ExposedPorts":{"80/tcp":{}}}}"""));
    }

    private static async Task<string> ReadAsync(string target, string configuration) =>
        string.Join(
            ' ',
            await ImagePorts.ReadAsync(
                Encoding.UTF8.GetBytes(target),
                static _ => Task.FromResult(Encoding.UTF8.GetBytes(Manifest)),
                _ => Task.FromResult(Encoding.UTF8.GetBytes(configuration))
            )
        );
}
