using System.Globalization;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;
using UserRole = Cluster.Model.Certificates.UserRole;

namespace Cluster.UnitTests.DockerApi.Attacks;

/// <summary>Whatever somebody sends to any path is answered, or refused with a reason, and the next is served as before.</summary>
public sealed class RandomRequestTests
{
    private const int RequestsEach = 12;

    /// <summary>Failures all the same: Docker's clients look for the first, and a container in memory has the other.</summary>
    private static readonly string[] Foreseen = ["update out of sequence", "no command runs in a simulated container"];

    /// <summary>CLUSTER_TEST_SEEDS=N tries more than the usual two.</summary>
    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.Parse(Environment.GetEnvironmentVariable("CLUSTER_TEST_SEEDS") ?? "2", CultureInfo.InvariantCulture))];

    /// <summary>Some wait for what may never come, as they are to: the client goes.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    [Theory, MemberData(nameof(Seeds))]
    public async Task A_machine_stands_them(int seed)
    {
        await using DockerSocket docker = await DockerSocket.OpenAsync();
        docker.Daemon.Node.Role = NodeRole.Manager;
        docker.Daemon.Control.Services.Add(Records.Web());
        docker.Daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        docker.Daemon.Control.Networks.Add(Records.Network("back"));
        docker.Daemon.Control.Files.AddRange([Records.File(FileKind.Secret, "web"), Records.File(FileKind.Config, "web", "hello")]);
        await docker.PostAsync("/containers/create?name=web", """{"Image":"lab/web:1"}""");
        await docker.PostAsync("/containers/web/start", "");
        await SendAllAsync(seed, docker.SendAsync);
        Assert.Empty(docker.Logged.Where(IsUnforeseen));
        Assert.Equal("29.3.0+cluster.9.9", (string?)(await docker.GetAsync("/version"))["Version"]);
    }

    [Theory, MemberData(nameof(Seeds))]
    public async Task A_manager_stands_them_from_an_administrator(int seed)
    {
        await using DockerPort docker = await DockerPort.OpenAsync();
        using HttpClient person = docker.Connect(docker.Person(UserRole.Administrator));
        await SendAllAsync(seed, (request, ct) => person.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, ct));
        Assert.Empty(docker.Logged.Where(IsUnforeseen));
        Assert.Equal(200, (await DockerPort.AskAsync(person, "GET", "/version")).Status);
    }

    private static async Task SendAllAsync(int seed, Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> sendAsync)
    {
        RandomRequests requests = new(seed);
        List<string> unforeseen = [];
        for (int round = 0; round < RequestsEach; round++)
        {
            foreach ((string method, string pattern) in ServedRoutes.All)
            {
                using HttpRequestMessage request = requests.Next(method, pattern);
                string sent = $"{method} {request.RequestUri} {await (request.Content?.ReadAsStringAsync() ?? Task.FromResult(""))}";
                using CancellationTokenSource timeout = new(Timeout, TimeProvider.System);
                try
                {
                    using HttpResponseMessage response = await sendAsync(request, timeout.Token);
                    if ((int)response.StatusCode != 500) continue;
                    string message = (string?)JsonNode.Parse(await response.Content.ReadAsStringAsync(timeout.Token))!["message"] ?? "";
                    if (!Array.Exists(Foreseen, known => message.StartsWith(known, StringComparison.Ordinal))) unforeseen.Add($"{message}: {sent}");
                }
                catch (OperationCanceledException) when (timeout.IsCancellationRequested)
                {
                    // It waits.
                }
                catch (HttpRequestException e)
                {
                    unforeseen.Add($"{e.Message} {e.InnerException?.Message}: {sent}");
                }
            }
        }

        Assert.True(unforeseen.Count == 0, string.Join('\n', unforeseen.Select(static one => one[..Math.Min(one.Length, 2_000)])));
    }

    private static bool IsUnforeseen(string line) => line.Contains("unexpectedly", StringComparison.Ordinal);
}
