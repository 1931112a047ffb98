using System.Net;
using System.Text;
using Cluster.Dashboard.Server;
using Cluster.Manager.EventLoop;
using Cluster.Model.Certificates;
using Cluster.Testing;
using Cluster.UnitTests.Cli.Dashboard;
using Cluster.UnitTests.DockerApi;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Insight;

/// <summary>The shell of a real manager's dashboard, over TLS.</summary>
public sealed class ShellAccessTests
{
    [Fact]
    public async Task A_reader_sees_figures_and_gets_no_shell_and_only_the_own_page_can_type()
    {
        int port = FreePorts.Next();
        await using DockerPort people = await DockerPort.OpenAsync();
        await using DashboardServer server = new(new DashboardOptions
        {
            Address = new IPEndPoint(IPAddress.Loopback, port),
            CertificateAsync = people.CertifyAsync,
            NodeSocketPath = people.Daemon.Socket,
            Ids = new SystemIds(),
            TimeProvider = TimeProvider.System,
            Logger = NullLogger.Instance,
        });
        await server.StartAsync(CancellationToken.None);
        using HttpClient reader = people.Connect(people.Person(UserRole.Reader), port: port);
        using HttpClient person = people.Connect(people.Person(UserRole.Operator), port: port);
        Assert.Contains("\"points\":[", await reader.GetStringAsync("/figures"), StringComparison.Ordinal);

        using StreamReader readers = new(await reader.GetStreamAsync("/shell"));
        Assert.Equal(200, await StartAsync(reader, await KeyAsync(readers)));
        Assert.Contains("ada has read-only access", await TroubleAsync(readers), StringComparison.Ordinal);

        using StreamReader operators = new(await person.GetStreamAsync("/shell"));
        string key = await KeyAsync(operators);
        Assert.Equal(404, await StartAsync(reader, key));
        Assert.Equal(403, await StartAsync(person, key, origin: "https://other.example"));
        Assert.Equal(200, await StartAsync(person, key));
        Assert.Contains("nothing.1", await TroubleAsync(operators), StringComparison.Ordinal);
    }

    private static async Task<string> KeyAsync(StreamReader events) =>
        (string)(await RunningDashboard.ReadEventAsync(events, "key"))["key"]!;

    private static async Task<string> TroubleAsync(StreamReader events) =>
        (string)(await RunningDashboard.ReadEventAsync(events, "trouble"))["error"]!;

    private static async Task<int> StartAsync(HttpClient client, string key, string? origin = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, "/shell");
        request.Content = new StringContent(
            $$"""{"key":"{{key}}","task":"nothing.1","columns":80,"rows":24}""", Encoding.UTF8, "application/json");
        if (origin is not null) request.Headers.Add("Origin", origin);
        using HttpResponseMessage response = await client.SendAsync(request);
        return (int)response.StatusCode;
    }
}
