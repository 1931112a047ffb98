using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.DockerApi;

public sealed class ImageRoutesTests : IAsyncLifetime
{
    private DockerSocket _docker = null!;

    private FakeImages Images => _docker.Daemon.Images;

    public async Task InitializeAsync() => _docker = await DockerSocket.OpenAsync();

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Lists_images_by_filters()
    {
        Images.References.AddRange(["docker.io/lab/web:2", FakeImages.Digest]);
        const string Filters = """{"reference":["lab/*"],"dangling":["0"],"label":{"a=b":true},"before":["x"],"until":["86400"]}""";
        JsonNode list = await _docker.GetAsync("/images/json?filters=" + Filters);
        Assert.Equal(
            new ImageFilter
            {
                References = { "lab/*" }, Labels = { "a=b" }, Before = { "x" }, Dangling = false, UntilTicks = DateTime.UnixEpoch.AddDays(1).Ticks,
            },
            Images.Filter);
        Assert.Equal(["lab/web:1", "lab/web:2"], list[0]!["RepoTags"]!.AsArray().Select(static tag => (string)tag!));
        Assert.Equal("lab/web@" + FakeImages.Digest, (string?)Assert.Single(list[0]!["RepoDigests"]!.AsArray()));
        Assert.Equal(("yes", -1, 0),
            ((string?)list[0]!["Labels"]!["built"], (int)list[0]!["SharedSize"]!, (int)list[0]!["Containers"]!));
    }

    [Theory]
    [InlineData("/images/json", "{\"colour\":[\"red\"]}", "invalid filter 'colour'")]
    [InlineData("/images/json", "{\"dangling\":[\"maybe\"]}", "invalid filter 'dangling=maybe'")]
    [InlineData("/images/prune", "{\"reference\":[\"a\"]}", "invalid filter 'reference'")]
    [InlineData("/images/prune", "{\"until\":[\"soon\"]}", "invalid filter 'until'")]
    public async Task Refuses_filters_that_make_no_sense(string path, string filters, string message)
    {
        HttpMethod method = path.EndsWith("prune", StringComparison.Ordinal) ? HttpMethod.Post : HttpMethod.Get;
        (int status, string said) = await _docker.RefusedAsync(method, $"{path}?filters={filters}");
        Assert.Equal(400, status);
        Assert.StartsWith(message, said, StringComparison.Ordinal);
    }

    /// <summary>As docker-java writes names, and with it Testcontainers.</summary>
    [Fact]
    public async Task Finds_an_image_by_a_name_with_its_slash_escaped() =>
        Assert.Equal(FakeImages.Digest, (string?)(await _docker.GetAsync("/images/lab%2Fweb:1/json"))["Id"]);

    [Theory]
    [InlineData("1.41", "<none>:<none>")]
    [InlineData("1.43", null)]
    public async Task Shows_an_image_without_a_name_as_the_client_knows_it(string version, string? tag)
    {
        Images.References[0] = FakeImages.Digest;
        Assert.Equal(tag, (string?)(await _docker.GetAsync($"/v{version}/images/json"))[0]!["RepoTags"]!.AsArray().FirstOrDefault());
        Assert.Empty((await _docker.GetAsync("/images/aaaa/json"))["RepoTags"]!.AsArray());
    }

    [Fact]
    public async Task Prunes_what_has_no_name_unless_all_is_meant()
    {
        JsonNode pruned = await _docker.PostAsync("/images/prune", "");
        Assert.Equal(new ImageFilter { Dangling = true }, Images.Filter);
        Assert.Equal((1_420_000, FakeImages.Digest), ((int)pruned["SpaceReclaimed"]!, (string?)pruned["ImagesDeleted"]![2]!["Deleted"]));
        await _docker.PostAsync("/images/prune?filters={\"dangling\":[\"false\"],\"label!\":[\"keep\"]}", "");
        Assert.Equal(new ImageFilter { WithoutLabels = { "keep" } }, Images.Filter);
    }

    [Fact]
    public async Task Says_what_is_untagged_and_what_is_deleted()
    {
        using HttpResponseMessage response = await _docker.SendAsync(HttpMethod.Delete, "/images/lab/web:1");
        Assert.Equal(
            $$"""[{"Untagged":"lab/web:1"},{"Deleted":"{{FakeImages.Digest}}"}]""", (await response.Content.ReadAsStringAsync()).Trim());
        Assert.Equal((404, "No such image: lab/none"), await _docker.RefusedAsync(HttpMethod.Delete, "/images/lab/none"));
    }

    [Theory]
    [InlineData("repo=web&tag=2", "web:2")]
    [InlineData("repo=r.example.org:5000/web", "r.example.org:5000/web")]
    [InlineData("repo=web:1&tag=2", "web:2")]
    public async Task Names_an_image(string query, string name)
    {
        using HttpResponseMessage response = await _docker.SendAsync(HttpMethod.Post, "/images/lab/web:1/tag?" + query);
        Assert.Equal((201, name), ((int)response.StatusCode, Images.Tagged.Name));
    }

    [Theory]
    [InlineData("repo=Web")]
    [InlineData("repo=web@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    [InlineData("")]
    public async Task Refuses_what_is_no_name(string query) =>
        Assert.Equal(400, (await _docker.RefusedAsync(HttpMethod.Post, "/images/lab/web:1/tag?" + query)).Status);

    [Fact]
    public async Task Inspects_an_image_as_docker_does()
    {
        JsonNode image = await _docker.GetAsync("/images/lab/web:1/json");
        Assert.Equal(
            (FakeImages.Digest, "lab/web:1", "A=1", 1_420_000),
            ((string?)image["Id"], (string?)image["RepoTags"]![0], (string?)image["Config"]!["Env"]![0], (int)image["Size"]!));
    }
}
