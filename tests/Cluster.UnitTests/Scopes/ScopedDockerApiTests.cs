using Cluster.Api.V1;
using Cluster.UnitTests.DockerApi;
using Cluster.UnitTests.DockerApi.Attacks;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

/// <summary>
/// Asks every route of the Docker API for an object of another stack. The routes that <see cref="RoleTests"/> opens to a
/// role need a rule here, and all others must stay closed.
/// </summary>
public sealed class ScopedDockerApiTests
{
    private static readonly Dictionary<string, int> Rules = new(StringComparer.Ordinal)
    {
        // Filtered or reduced
        ["GET /_ping"] = 200,
        ["HEAD /_ping"] = 200,
        ["GET /version"] = 200,
        ["GET /info"] = 200,
        ["GET /events"] = 200,
        ["GET /configs"] = 200,
        ["GET /secrets"] = 200,
        ["GET /services"] = 200,
        ["GET /tasks"] = 200,
        ["GET /networks"] = 200,
        ["GET /containers/json"] = 200,
        ["GET /nodes"] = 200,
        ["GET /nodes/{id}"] = 200,
        ["GET /plugins"] = 200,
        ["POST /networks/prune"] = 200,

        // Hidden
        ["GET /configs/{id}"] = 404,
        ["POST /configs/{id}/update"] = 404,
        ["DELETE /configs/{id}"] = 404,
        ["GET /secrets/{id}"] = 404,
        ["POST /secrets/{id}/update"] = 404,
        ["DELETE /secrets/{id}"] = 404,
        ["GET /services/{id}"] = 404,
        ["GET /services/{id}/logs"] = 404,
        ["POST /services/{id}/update"] = 404,
        ["DELETE /services/{id}"] = 404,
        ["GET /tasks/{id}"] = 404,
        ["GET /tasks/{id}/logs"] = 404,
        ["GET /containers/{id}/json"] = 404,
        ["GET /containers/{id}/logs"] = 404,
        ["GET /networks/{id}"] = 404,
        ["DELETE /networks/{id}"] = 404,
        ["PUT /volumes/{name}"] = 404,
        ["GET /plugins/{name+}/json"] = 404,

        // Denied
        ["POST /configs/create"] = 403,
        ["POST /secrets/create"] = 403,
        ["POST /networks/create"] = 403,
        ["POST /services/create"] = 403,
        ["POST /nodes/{id}/update"] = 403,
        ["DELETE /nodes/{id}"] = 403,
        ["GET /distribution/{name+}/json"] = 403,
        ["POST /auth"] = 403,
    };

    [Fact]
    public void Every_route_that_is_open_to_a_role_has_a_rule() =>
        Assert.Equal(
            RoleTests.ForLooking.Concat(RoleTests.ForChanging).Order(StringComparer.Ordinal),
            Rules.Keys.Order(StringComparer.Ordinal)
        );

    [Theory]
    [InlineData(UserRole.Reader)]
    [InlineData(UserRole.Operator)]
    public async Task No_route_shows_or_changes_anything_of_another_stack(UserRole role)
    {
        await using DockerPort docker = await DockerPort.OpenAsync();
        TwoStacks stacks = await TwoStacks.DeployAsync(docker.Daemon.Control);
        await docker.Daemon.SetAutolockAsync(on: true);
        NetworkSpec unused = new() { Name = "staging_unused", Labels = { [TwoStacks.Label] = TwoStacks.Own } };
        await stacks.Root.CreateNetworkAsync(new() { RequestId = TwoStacks.NextRequest, Spec = unused });
        string node = (await docker.Daemon.Node.GetStatusAsync(new())).NodeId;
        using HttpClient client = docker.Connect(await stacks.IssueAsync(role));

        List<string> wrong = [];
        foreach ((string method, string pattern) in ServedRoutes.All)
        {
            string route = $"{method} {pattern}";
            (string query, string body) = RoleTests.Requests.GetValueOrDefault(route, ("", ""));
            string name = TargetOf(pattern.Split('/')[1], stacks, node);
            string path = string.Join('/', pattern.Split('/').Select(part => part.StartsWith('{') ? name : part));
            path +=
                pattern == "/events"
                    ? $"?since=1&until={TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1}"
                    : query;
            (int status, string text) = await DockerPort.AskAsync(
                client,
                method,
                path,
                method is "POST" or "PUT" ? body : null
            );

            stacks.AssertNoLeak($"{method} {path}", text);
            bool isOpen =
                RoleTests.ForLooking.Contains(route)
                || (role == UserRole.Operator && RoleTests.ForChanging.Contains(route));
            if (isOpen ? status != Rules[route] : status is not (403 or 404 or 503))
            {
                wrong.Add($"{route}: {status} {text}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.Contains("staging_web", await client.GetStringAsync("/services"), StringComparison.Ordinal);
        Assert.Empty(docker.Machine.Containers.Needs);
        await stacks.AssertForeignIsUnchangedAsync();
    }

    private static string TargetOf(string noun, TwoStacks stacks, string node) =>
        noun switch
        {
            "nodes" => node,
            "containers" => stacks.ForeignIds["task"],
            "volumes" => "canary_disk",
            _ => stacks.ForeignIds.GetValueOrDefault(noun.TrimEnd('s'), "canary-web:1"),
        };
}
