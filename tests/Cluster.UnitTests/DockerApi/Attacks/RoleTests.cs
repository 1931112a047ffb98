using Cluster.Api.V1;
using Cluster.UnitTests.Node.Lifecycle;
using Google.Protobuf;
using Xunit;
using Task = System.Threading.Tasks.Task;
using UserRole = Cluster.Model.Certificates.UserRole;

namespace Cluster.UnitTests.DockerApi.Attacks;

/// <summary>
/// Everybody asks for everything that the router has. What is theirs is listed here, and all else, with what is new, is for root on the machine.
/// </summary>
public sealed class RoleTests
{
    private const string Version = "?version=1", Image = "127.0.0.1:1/web:1";
    private const string Spec = $$$$"""{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"{{{{Image}}}}"}}}""";

    internal static readonly string[] ForLooking =
    [
        "GET /_ping", "GET /configs", "GET /configs/{id}", "GET /containers/json", "GET /containers/{id}/json", "GET /containers/{id}/logs",
        "GET /events", "GET /info", "GET /networks", "GET /networks/{id}", "GET /nodes", "GET /nodes/{id}", "GET /plugins",
        "GET /plugins/{name+}/json", "GET /secrets", "GET /secrets/{id}", "GET /services", "GET /services/{id}", "GET /services/{id}/logs",
        "GET /tasks", "GET /tasks/{id}", "GET /tasks/{id}/logs", "GET /version", "HEAD /_ping",
    ];

    internal static readonly string[] ForChanging =
    [
        "DELETE /configs/{id}", "DELETE /networks/{id}", "DELETE /nodes/{id}", "DELETE /secrets/{id}", "DELETE /services/{id}",
        "GET /distribution/{name+}/json", "POST /auth", "POST /configs/create", "POST /configs/{id}/update", "POST /networks/create",
        "POST /networks/prune", "POST /nodes/{id}/update", "POST /secrets/create", "POST /secrets/{id}/update", "POST /services/create",
        "POST /services/{id}/update", "PUT /volumes/{name}",
    ];

    private static readonly string[] ForAdministering = ["GET /swarm", "GET /swarm/unlockkey", "POST /swarm/update"];

    /// <summary>What a request says to be judged at all: one that makes no sense is refused to everybody.</summary>
    internal static readonly Dictionary<string, (string Query, string Body)> Requests = new(StringComparer.Ordinal)
    {
        ["GET /containers/{id}/archive"] = ("?path=/a", ""),
        ["GET /containers/{id}/logs"] = ("?stdout=1", ""),
        ["GET /images/get"] = ($"?names={Image}", ""),
        ["GET /services/{id}/logs"] = ("?stdout=1", ""),
        ["GET /tasks/{id}/logs"] = ("?stdout=1", ""),
        ["HEAD /containers/{id}/archive"] = ("?path=/a", ""),
        ["POST /auth"] = ("", """{"username":"ada","password":"a","serveraddress":"127.0.0.1:1"}"""),
        ["POST /commit"] = ("?container=web&repo=web", ""),
        ["POST /configs/create"] = ("", """{"Name":"new","Data":"YQ=="}"""),
        ["POST /configs/{id}/update"] = (Version, """{"Labels":{"a":"b"}}"""),
        ["POST /containers/create"] = ("", $$"""{"Image":"{{Image}}"}"""),
        ["POST /containers/{id}/exec"] = ("", """{"Cmd":["true"]}"""),
        ["POST /containers/{id}/rename"] = ("?name=other", ""),
        ["POST /images/create"] = ($"?fromImage={Image}", ""),
        ["POST /images/prune"] = ("""?filters={"dangling":["false"]}""", ""),
        ["POST /images/{name+}/tag"] = ("?repo=other", ""),
        ["POST /networks/create"] = ("", """{"Name":"new","Driver":"overlay"}"""),
        ["POST /networks/{id}/connect"] = ("", """{"Container":"web"}"""),
        ["POST /networks/{id}/disconnect"] = ("", """{"Container":"web"}"""),
        ["POST /nodes/{id}/update"] = (Version, """{"Name":"other","Role":"manager","Availability":"active"}"""),
        ["POST /secrets/create"] = ("", """{"Name":"new","Data":"YQ=="}"""),
        ["POST /secrets/{id}/update"] = (Version, """{"Labels":{"a":"b"}}"""),
        ["POST /services/create"] = ("", Spec),
        ["POST /services/{id}/update"] = (Version, Spec),
        ["POST /swarm/init"] = ("", """{"ForceNewCluster":true}"""),
        ["POST /swarm/leave"] = ("?force=1", ""),
        ["POST /swarm/update"] = (Version + "&rotateWorkerToken=1", ""),
        ["POST /volumes/create"] = ("", """{"Name":"web"}"""),
        ["POST /volumes/prune"] = ("""?filters={"all":["true"]}""", ""),
        ["PUT /containers/{id}/archive"] = ("?path=/a", ""),
        ["PUT /volumes/{name}"] = (Version, """{"Spec":{"Availability":"pause"}}"""),
    };

    public static TheoryData<UserRole, string[]> Everybody => new()
    {
        { UserRole.Reader, ForLooking },
        { UserRole.Operator, [.. ForLooking, .. ForChanging] },
        { UserRole.Administrator, [.. ForLooking, .. ForChanging, .. ForAdministering] },
    };

    [Theory, MemberData(nameof(Everybody))]
    public async Task Opens_to_each_what_is_theirs_and_nothing_else(UserRole role, string[] allowed)
    {
        await using DockerPort docker = await DockerPort.OpenAsync();
        NodeDaemon daemon = docker.Daemon;
        await daemon.SetAutolockAsync(on: true);
        await daemon.CreateServiceAsync("web", "a");
        NetworkSpec network = new() { Name = "web" };
        await daemon.Control.CreateNetworkAsync(new CreateNetworkRequest { RequestId = NodeDaemon.NextRequest(), Spec = network });
        CsiVolumeSpec volume = new() { Name = "web", Driver = "test.csi", Labels = { ["com.docker.stack.namespace"] = "app" } };
        await daemon.Control.DeployStackAsync(
            new DeployStackRequest { RequestId = NodeDaemon.NextRequest(), Spec = new StackSpec { Name = "app", CsiVolumes = { volume } } });
        foreach (FileKind kind in (FileKind[])[FileKind.Secret, FileKind.Config])
        {
            FileSpec file = new() { Kind = kind, Name = "web", Content = ByteString.CopyFromUtf8("a") };
            await daemon.Control.CreateFileAsync(new CreateFileRequest { RequestId = NodeDaemon.NextRequest(), Spec = file });
        }

        ulong version = await VersionAsync(daemon);
        string node = (await daemon.Node.GetStatusAsync(new GetNodeStatusRequest())).NodeId;
        using HttpClient person = docker.Connect(docker.Person(role));
        List<string> letIn = [];
        foreach ((string method, string pattern) in ServedRoutes.All)
        {
            string route = $"{method} {pattern}";
            (string query, string body) = Requests.GetValueOrDefault(route, ("", ""));
            string name = pattern.StartsWith("/nodes", StringComparison.Ordinal) ? node : "web";
            string path = string.Join('/', pattern.Split('/').Select(part => part.StartsWith('{') ? name : part));
            using HttpRequestMessage request = new(new HttpMethod(method), path + query);
            if (method is "POST" or "PUT") request.Content = new StringContent(body);
            using HttpResponseMessage response = await person.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            if (!await IsRefusedAsync(response)) letIn.Add(route);
        }

        Assert.Equal(allowed.Order(StringComparer.Ordinal), letIn.Order(StringComparer.Ordinal));
        Assert.Empty(docker.Machine.Containers.Needs);
        Assert.Equal(LocalNodeState.Active, await daemon.StateAsync());
        if (role == UserRole.Reader) Assert.Equal(version, await VersionAsync(daemon));
    }

    /// <summary>Who wants this node to join another cluster hears first that it has one.</summary>
    private static async Task<bool> IsRefusedAsync(HttpResponseMessage response) => (int)response.StatusCode switch
    {
        403 => true,
        503 => (await response.Content.ReadAsStringAsync()).Contains("already part of a swarm", StringComparison.Ordinal),
        _ => false,
    };

    /// <summary>Of whatever was changed last.</summary>
    private static async Task<ulong> VersionAsync(NodeDaemon daemon) =>
        (await daemon.Control.ListServicesAsync(new ListServicesRequest())).Services.Max(service => service.Meta.Version);
}
