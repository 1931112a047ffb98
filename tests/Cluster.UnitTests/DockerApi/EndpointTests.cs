using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.DockerApi;

/// <summary>How Terraform, Portainer and libraries move standalone containers between networks, and copy them.</summary>
public sealed class EndpointTests : IAsyncLifetime
{
    private const string OfWeb = """{"Container":"web"}""";

    private DockerSocket _docker = null!;

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        _docker.Daemon.Node.State = LocalNodeState.Inactive;
        await _docker.PostAsync("/networks/create", """{"Name":"own","IPAM":{"Config":[{"Subnet":"10.9.0.0/24"}]}}""");
        await _docker.PostAsync(
            "/containers/create?name=web",
            """{"Image":"lab/web:1","HostConfig":{"NetworkMode":"bridge"}}"""
        );
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task A_container_moves_from_the_bridge_and_keeps_its_network_mode()
    {
        await _docker.PostAsync("/networks/bridge/disconnect", OfWeb);
        Assert.Empty(await NetworksAsync());
        Assert.Contains(
            "is not connected to the network bridge",
            await RefusedAsync("bridge/disconnect"),
            StringComparison.Ordinal
        );

        await _docker.PostAsync("/networks/own/connect", OfWeb);
        await _docker.PostAsync("/containers/web/start", "");
        Assert.Equal(["own"], await NetworksAsync());
        Assert.Equal("bridge", (string?)(await _docker.GetAsync("/containers/web/json"))["HostConfig"]!["NetworkMode"]);
        Assert.Equal(Cluster.Model.Specs.NetworkMode.Bridge, ModeOfWeb());
    }

    [Fact]
    public async Task A_container_that_left_the_bridge_runs_without_a_network_until_it_is_connected_again()
    {
        await _docker.PostAsync("/networks/bridge/disconnect", OfWeb);
        await _docker.PostAsync("/containers/web/start", "");
        Assert.Equal(Cluster.Model.Specs.NetworkMode.None, ModeOfWeb());
        Assert.Contains("stop it", await RefusedAsync("own/connect"), StringComparison.Ordinal);
        Assert.Contains("stop it", await RefusedAsync("bridge/connect"), StringComparison.Ordinal);

        await _docker.PostAsync("/containers/web/stop", "");
        await _docker.PostAsync("/networks/bridge/connect", OfWeb);
        await _docker.PostAsync("/containers/web/start", "");
        Assert.Equal(["bridge"], await NetworksAsync());
        Assert.Equal(Cluster.Model.Specs.NetworkMode.Bridge, ModeOfWeb());
    }

    [Fact]
    public async Task A_running_container_leaves_the_bridge_only_for_another_network()
    {
        await _docker.PostAsync("/containers/web/start", "");
        Assert.Contains("its only network", await RefusedAsync("bridge/disconnect"), StringComparison.Ordinal);
        Assert.Contains("already exists", await RefusedAsync("bridge/connect"), StringComparison.Ordinal);
        await _docker.PostAsync("/networks/own/connect", OfWeb);
        await _docker.PostAsync("/networks/bridge/disconnect", OfWeb);
        Assert.Equal(["own"], await NetworksAsync());
    }

    [Fact]
    public async Task The_bridge_gives_no_way_out_of_an_internal_network()
    {
        await _docker.PostAsync("/networks/create", """{"Name":"closed","Internal":true}""");
        await _docker.PostAsync("/networks/closed/connect", OfWeb);
        Assert.Contains("internal networks only", await RefusedAsync("bridge/connect"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(""" "MacAddress":"02:42:0a:09:00:02" """)]
    [InlineData(""" "NetworkingConfig":{"EndpointsConfig":{"own":{"macAddress":"02:42:0a:09:00:02"}}} """)]
    public async Task A_copied_MAC_address_is_discarded_with_a_warning_and_a_chosen_one_is_refused(string field)
    {
        string body = $$"""{"Image":"lab/web:1",{{field}}}""";
        JsonNode made = await _docker.PostAsync("/containers/create", body);
        Assert.StartsWith(
            "MacAddress 02:42:0a:09:00:02 is discarded",
            (string?)made["Warnings"]![0],
            StringComparison.Ordinal
        );

        string chosen = body.Replace("0a:09", "0b:09", StringComparison.Ordinal);
        Assert.Equal(400, (await _docker.RefusedAsync(HttpMethod.Post, "/containers/create", chosen)).Status);
    }

    [Fact]
    public async Task A_second_connect_completes_the_attachment_of_a_new_container_only()
    {
        const string Again =
            """{"Container":"web","EndpointConfig":{"Aliases":["a"],"IPAMConfig":{"IPv4Address":"10.9.0.9"}}}""";
        await _docker.PostAsync("/networks/own/connect", OfWeb);
        await _docker.PostAsync("/networks/own/connect", Again);
        await _docker.PostAsync("/containers/web/start", "");
        JsonNode endpoint = (await _docker.GetAsync("/containers/web/json"))["NetworkSettings"]!["Networks"]!["own"]!;
        Assert.Equal("10.9.0.9", (string?)endpoint["IPAddress"]);
        Assert.Equal("a", (string?)endpoint["Aliases"]![0]);
        Assert.Contains("given twice", await RefusedAsync("own/connect"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SecurityOpt", """["no-new-privileges:true","label=disable"]""")]
    [InlineData("Tmpfs", """{"/run":"rw,noexec,size=64m"}""")]
    [InlineData("Mounts", """[{"Type":"tmpfs","Target":"/t","TmpfsOptions":{"SizeBytes":4096}}]""")]
    [InlineData("Mounts", """[{"Type":"volume","Source":"v","Target":"/v","VolumeOptions":{}}]""")]
    public async Task A_container_shows_its_settings_as_they_were_spelled(string name, string value)
    {
        await _docker.PostAsync(
            "/containers/create?name=db",
            $$"""{"Image":"lab/web:1","HostConfig":{"{{name}}":{{value}} } }"""
        );
        Assert.Equal(value, (await _docker.GetAsync("/containers/db/json"))["HostConfig"]![name]!.ToJsonString());
    }

    [Fact]
    public async Task A_link_of_an_endpoint_may_name_a_later_container()
    {
        await _docker.PostAsync(
            "/networks/own/connect",
            """{"Container":"web","EndpointConfig":{"Links":["db:data"]}}"""
        );
        JsonNode endpoint = (await _docker.GetAsync("/containers/web/json"))["NetworkSettings"]!["Networks"]!["own"]!;
        Assert.Equal("""["db:data"]""", endpoint["Links"]!.ToJsonString());
    }

    [Fact]
    public async Task A_network_shows_what_was_asked_for()
    {
        Assert.False((bool?)(await _docker.GetAsync("/networks/own"))["Attachable"]);
        using HttpResponseMessage response = await _docker.SendAsync(
            HttpMethod.Get,
            "/networks/own",
            null,
            ("User-Agent", "Go-http-client/1.1")
        );
        JsonNode own = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        Assert.Equal("""[{"Subnet":"10.9.0.0/24"}]""", own["IPAM"]!["Config"]!.ToJsonString());

        const string Range = """{"Subnet":"fd00:1::/64","IPRange":"fd00:1::/80","Gateway":"fd00:1::1"}""";
        await _docker.PostAsync(
            "/networks/create",
            $$"""{"Name":"six","Attachable":true,"EnableIPv6":true,"IPAM":{"Config":[{{Range}}]} }"""
        );
        JsonNode six = await _docker.GetAsync("/networks/six");
        Assert.True((bool?)six["Attachable"]);
        Assert.Equal(Range, six["IPAM"]!["Config"]![1]!.ToJsonString());
    }

    [Theory]
    [InlineData("Gateway", "fd00:2::1", "not within the subnet")]
    [InlineData("Gateway", "fd00:1::ac14:2", "a container could get this address")]
    [InlineData("IPRange", "fd00:1::/112", "contain fd00:1::/96")]
    [InlineData("IPRange", "fd00:1:0:0:1::/80", "contain fd00:1::/96")]
    public async Task Refuses_IPv6_settings_that_derived_addresses_would_break(
        string field,
        string value,
        string reason
    )
    {
        string body =
            $$"""{"Name":"six","EnableIPv6":true,"IPAM":{"Config":[{"Subnet":"fd00:1::/64","{{field}}":"{{value}}"}]} }""";
        Assert.Contains(
            reason,
            (await _docker.RefusedAsync(HttpMethod.Post, "/networks/create", body)).Message,
            StringComparison.Ordinal
        );
    }

    private Cluster.Model.Specs.NetworkMode ModeOfWeb() =>
        Assert.Single(_docker.Daemon.Local.Machine.Networks).Value.Mode;

    private async Task<string> RefusedAsync(string path) =>
        (await _docker.RefusedAsync(HttpMethod.Post, "/networks/" + path, OfWeb)).Message;

    private async Task<string[]> NetworksAsync()
    {
        JsonNode networks = (await _docker.GetAsync("/containers/web/json"))["NetworkSettings"]!["Networks"]!;
        return [.. networks.AsObject().Select(static network => network.Key)];
    }
}
