using System.Text;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Dashboard;

/// <summary>The editor's paths. Managers serve them with the same code.</summary>
public sealed class StackEditorTests : IAsyncLifetime
{
    private const string Web = "services:\n  web:\n    image: lab/web:1\n";

    private readonly string _directory = Directory.CreateTempSubdirectory("editor-").FullName;
    private FakeDaemon _daemon = null!;
    private RunningDashboard _dashboard = null!;

    private DeployStackRequest Sent => Assert.IsType<DeployStackRequest>(_daemon.Control.Changes[^1]);

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _dashboard = await RunningDashboard.StartAsync(_daemon);
    }

    public async Task DisposeAsync()
    {
        await _dashboard.DisposeAsync();
        await _daemon.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Reports_each_error_with_its_line()
    {
        JsonNode answer = await PostAsync("check", Web + "    imag: x\n    deploy: {replicas: two}\n");
        Assert.Equal([4, 5], answer["errors"]!.AsArray().Select(error => (int)error!["line"]!));
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Checks_without_resolving_new_images_and_deploys_with_their_digests()
    {
        string pinned = "lab/web:1@sha256:" + new string('a', 64);
        _daemon.Control.Images["lab/web:1"] = new ResolvedImage { Reference = pinned };
        _daemon.Control.StackChanges.Add(
            new StackChange { Member = StackMember.Service, Name = "shop_web", Action = StackAction.Created });

        JsonNode change = Assert.Single((await PostAsync("check", Web))["changes"]!.AsArray())!;
        Assert.Equal(("created", "shop_web"), ((string?)change["action"], (string?)change["name"]));
        Assert.Equal((true, "lab/web:1"), (Sent.DryRun, Sent.Spec.Services[0].Container.Image));

        await PostAsync("deploy", Web, new JsonObject { ["prune"] = true });
        Assert.Equal((false, true, pinned), (Sent.DryRun, Sent.Prune, Sent.Spec.Services[0].Container.Image));
    }

    [Fact]
    public async Task Exports_images_without_digests_and_checks_them_as_the_same()
    {
        string pinned = "lab/web:1@sha256:" + new string('a', 64);
        Service web = Records.Web();
        (web.Spec.Name, web.Spec.Container.Image) = ("shop_web", pinned);
        web.Spec.Labels["com.docker.stack.namespace"] = "shop";
        _daemon.Control.Services.Add(web);
        _daemon.Control.Counts.Add(new ServiceCounts());
        _daemon.Control.Images["lab/web:1"] = new ResolvedImage { Reference = pinned };

        string exported = await _dashboard.Browser.GetStringAsync(new Uri("export?of=shop", UriKind.Relative));
        string text = (string)JsonNode.Parse(exported)!["text"]!;
        Assert.Contains("image: lab/web:1\n", text, StringComparison.Ordinal);
        await PostAsync("check", text);
        Assert.Equal(pinned, Sent.Spec.Services[0].Container.Image);
    }

    [Theory]
    [InlineData(Web + "    env_file: DIRECTORY/values\n")]
    [InlineData(Web + "    env_file: ../../../../../../../../../../../..DIRECTORY/values\n")]
    [InlineData(Web + "    label_file: DIRECTORY/values\n")]
    [InlineData(Web + "    secrets: [key]\nsecrets: {key: {file: DIRECTORY/values}}\n")]
    [InlineData(Web + "    configs: [key]\nconfigs: {key: {file: DIRECTORY/values}}\n")]
    [InlineData(Web + "    extends: {file: DIRECTORY/other.yml, service: other}\n")]
    [InlineData(Web + "    security_opt: ['seccomp=DIRECTORY/profile.json']\n")]
    [InlineData(Web + "include: [DIRECTORY/other.yml]\n")]
    public async Task Never_reads_a_file_of_the_server(string text)
    {
        await File.WriteAllTextAsync(Path.Combine(_directory, "values"), "KEY=swordfish\n");
        await File.WriteAllTextAsync(Path.Combine(_directory, "other.yml"), "services: {other: {image: swordfish}}\n");
        await File.WriteAllTextAsync(Path.Combine(_directory, "profile.json"),
            """{"defaultAction": "SCMP_ACT_ALLOW"}""");
        JsonNode answer = await PostAsync("deploy", text.Replace("DIRECTORY", _directory, StringComparison.Ordinal));
        Assert.Contains("reads only the files that you add", answer["errors"]!.ToJsonString(),
            StringComparison.Ordinal);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Never_reads_a_variable_of_the_server()
    {
        Assert.NotNull(Environment.GetEnvironmentVariable("PATH"));
        await PostAsync("deploy", Web + "    environment: [PATH, 'COPY=${PATH:-none}']\n");
        Assert.Equal(["COPY=none"], Sent.Spec.Services[0].Container.Env);

        JsonNode answer = await PostAsync("check", Web + "secrets: {key: {environment: PATH}}\n");
        Assert.Equal("the variable PATH is not set", (string?)answer["errors"]![0]!["message"]);
    }

    [Fact]
    public async Task Uses_the_files_and_variables_that_the_page_sends()
    {
        JsonObject more = new()
        {
            ["variables"] = "COLOUR=blue",
            ["files"] = new JsonObject { ["web.env"] = Convert.ToBase64String(Encoding.UTF8.GetBytes("MODE=fast")) },
        };
        await PostAsync("deploy", Web + "    env_file: conf/web.env\n    environment: [COLOUR]\n", more);
        Assert.Equal(["COLOUR=blue", "MODE=fast"], Sent.Spec.Services[0].Container.Env);
    }

    [Theory]
    [InlineData(Web + "    volumes: ['./data:/data']\n", "mounts a relative path at /data")]
    [InlineData(Web + "    command: [--providers.swarm]\n    volumes: ['./a:/etc/traefik']\n", "does not copy Traefik's files")]
    [InlineData(Web + "    volumes: ['../data:/data']\n", "mounts a relative path at /data")]
    [InlineData(Web + "    env_file: web.env\n", "no such file ./web.env")]
    [InlineData("services: {web: {build: .}}", "the editor cannot build one")]
    public async Task Refuses_what_needs_the_directory_of_the_file(string text, string reason)
    {
        JsonNode answer = await PostAsync("deploy", text);
        Assert.Contains(reason, (string?)answer["errors"]![0]!["message"], StringComparison.Ordinal);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Shows_a_refusal_of_the_managers_as_an_error_of_the_file()
    {
        _daemon.Control.FailNext(StatusCode.AlreadyExists);
        Assert.Equal("as planned", (string?)(await PostAsync("check", Web))["errors"]![0]!["message"]);
    }

    [Theory]
    [InlineData("Routes: + a.org,auth=ada:$2y$05$abc,sticky", "Routes: + a.org,auth=ada:***,sticky")]
    [InlineData("Routes: - a.org,\"request-header=Key:a,b\",exact", "Routes: - a.org,\"request-header=Key:***\",exact")]
    [InlineData("Labels.traefik.http.m.basicauth.users: a:x -> a:y", "Labels.traefik.http.m.basicauth.users: ***")]
    [InlineData("Labels.team: a -> b", "Labels.team: a -> b")]
    public void Differences_hide_the_passwords_of_routes(string line, string shown) =>
        Assert.Equal(shown, global::Cluster.Dashboard.DifferenceJson.WithoutPasswords(line));

    private async Task<JsonNode> PostAsync(string action, string text, JsonObject? given = null)
    {
        given ??= [];
        (given["name"], given["text"]) = ("shop", text);
        (int status, JsonNode answer) = await _dashboard.PostAsync(action, given);
        Assert.True(status == 200, answer.ToJsonString());
        return answer;
    }
}
