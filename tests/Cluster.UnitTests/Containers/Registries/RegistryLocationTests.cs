using System.Net;
using System.Net.Sockets;
using Cluster.Containers.Registries;
using Cluster.UnitTests.Routes.Isolation;
using Xunit;

namespace Cluster.UnitTests.Containers.Registries;

/// <summary>A registry chooses the locations of an upload, so they can be any text.</summary>
public sealed class RegistryLocationTests
{
    [Theory]
    [InlineData("/caf\u00e9?q=\u00e9lan", "/caf%C3%A9?q=%C3%A9lan")]
    [InlineData("a b\r\nc", "/v2/a%20b%0D%0Ac")]
    public async Task A_location_is_sent_escaped(string location, string target)
    {
        await using RecordingServer registry = await RecordingServer.StartAsync();
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        Uri address = RegistryAddress.Follow(new Uri($"http://127.0.0.1:{registry.Port}/v2/"), location);

        using HttpResponseMessage response = await client.GetAsync(address);

        Assert.Equal(target, Assert.Single(registry.Requests).Target);
    }

    [Fact]
    public async Task A_host_without_an_ascii_form_is_rejected_behind_an_http_proxy()
    {
        // One server plays the proxy and every host.
        await using RecordingServer server = await RecordingServer.StartAsync();
        using SocketsHttpHandler handler = new()
        {
            Proxy = new AsciiHostProxy(new WebProxy("127.0.0.1", server.Port)),
            ConnectCallback = async (_, ct) =>
            {
                Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(IPAddress.Loopback, server.Port, ct);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
        using HttpClient client = new(handler);
        Uri valid = new("http://caf\u00e9.test/?token=secret");
        Uri malformed = new("http://-\u00e9-and-some-other-words.test/");

        using HttpResponseMessage response = await client.GetAsync(valid);
        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(malformed));

        Assert.Equal("http://xn--caf-dma.test/?token=secret", Assert.Single(server.Requests).Target);
    }

    [Theory]
    [InlineData("//registry.test:99999/upload")]
    [InlineData("ftp://registry.test/upload")]
    public void A_location_that_is_not_an_http_url_is_an_error_of_the_registry(string location) =>
        Assert.Throws<RegistryException>(() => RegistryAddress.Follow(new Uri("http://registry.test/v2/"), location));
}
