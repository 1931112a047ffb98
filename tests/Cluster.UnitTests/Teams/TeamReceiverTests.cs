using System.Net;
using System.Net.Sockets;
using Cluster.Api.V1;
using Cluster.Control.Alerts;
using Cluster.Manager.Alerts;
using Cluster.Model;
using Cluster.Model.Alerts;
using Cluster.Model.Identities;
using Cluster.Model.Problems;
using Cluster.Testing.Connections;
using Cluster.Testing.Control;
using Cluster.UnitTests.Alerts;
using Cluster.UnitTests.Scopes;
using Grpc.Core;
using Xunit;
using static Cluster.UnitTests.Scopes.ScopedManager;
using AccessScope = Cluster.Model.Identities.AccessScope;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Teams;

public sealed class TeamReceiverTests(ScopedManager cluster) : IClassFixture<ScopedManager>
{
    [Fact]
    public void A_team_hears_only_of_its_stacks_also_when_the_cause_is_elsewhere()
    {
        AlertScene scene = SceneWithReceiver("https://alerts.example.org/hook");
        ProblemRecord down = AlertScene.NodeDown("w1");

        scene.Put(down, AlertScene.Missing("shop_web", down), AlertScene.Missing("blog_web", down));
        scene.Put(AlertScene.Missing("blog_db"), AlertScene.Missing("shop-next_db"), AlertScene.NodeDown("w2"));
        scene.AdvanceSeconds(120);

        Assert.Equal(["firing shop-next_db", "firing shop_web"], scene.Messages.Order(StringComparer.Ordinal));
        Assert.All(scene.Arrived, static one => Assert.Empty(one.Alert.Content.Related));
    }

    [Fact]
    public async Task The_address_is_checked_again_for_each_delivery()
    {
        await using RecordingServer server = new(IPAddress.Loopback);

        DeliveryResult result = await SendTestAsync(SceneWithReceiver(server.Url));

        Assert.EndsWith("--grant host", result.Error, StringComparison.Ordinal);
        Assert.Empty(server.Requests);
    }

    [Theory]
    [InlineData("http")]
    [InlineData("smtp")]
    public async Task A_team_reads_nothing_that_the_server_says(string scheme)
    {
        using TcpListener server = new(IPAddress.Loopback, port: 0);
        server.Start();
        AlertScene scene = SceneWithReceiver($"{scheme}://{server.LocalEndpoint}", "host");

        Task<DeliveryResult> sending = SendTestAsync(scene);
        using Socket connection = await server.AcceptSocketAsync();
        await connection.SendAsync("554 private banner\r\n"u8.ToArray());
        DeliveryResult result = await sending;

        Assert.NotEmpty(result.Error);
        Assert.DoesNotContain("banner", result.Error + result.Response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_team_manages_only_its_own_receivers()
    {
        Alerting.AlertingClient root = new(cluster.Root);
        Alerting.AlertingClient team = new(await cluster.ConnectAsync());
        await root.AddReceiverAsync(Adding("ops", "staging"));
        await team.AddReceiverAsync(Adding("own"));

        await AssertDeniedAsync(team.AddReceiverAsync(Adding("spy", "canary")), "stack canary is not one of them");
        await AssertDeniedAsync(team.AddReceiverAsync(Adding("local", url: "http://127.0.0.1:9/")), "--grant host");
        await AssertDeniedAsync(team.AddReceiverAsync(Adding("ops")), "not the team's", StatusCode.AlreadyExists);
        await AssertDeniedAsync(team.TestReceiverAsync(new() { Name = "ops" }), "no receiver", StatusCode.NotFound);
        await AssertDeniedAsync(team.RemoveReceiverAsync(Naming("ops")), "no receiver", StatusCode.NotFound);

        await root.AddReceiverAsync(Adding("own"));
        AlertReceiver own = Assert.Single((await team.ListAlertsAsync(new())).Receivers).Receiver;
        Assert.Equal(("own", 1), (own.Spec.Name, own.Teams.Count));
        await team.RemoveReceiverAsync(Naming("own"));
        Assert.Equal("ops", Assert.Single((await root.ListAlertsAsync(new())).Receivers).Receiver.Spec.Name);
    }

    [Fact]
    public async Task An_operator_without_a_team_manages_no_receivers()
    {
        Alerting.AlertingClient client = new(await cluster.ConnectAsync(UserRole.Operator, stack: null));

        await AssertDeniedAsync(client.AddReceiverAsync(Adding("all")), "is not an administrator");
        await AssertDeniedAsync(client.RemoveReceiverAsync(Naming("ops")), "is not an administrator");
        await AssertDeniedAsync(client.ResumeReceiverAsync(Naming("ops")), "is not an administrator");
        await AssertDeniedAsync(client.TestReceiverAsync(new() { Name = "ops" }), "is not an administrator");
    }

    private static Task<DeliveryResult> SendTestAsync(AlertScene scene)
    {
        ReceiverRecord receiver = scene.State.Receivers.Single();
        ReceiverSpec spec = receiver.Spec with { ClusterName = "lab" };
        AlertMessage test = AlertMessage.ForTest("id", scene.State.Cluster!.Id, spec, scene.Now);
        return new DeliveryClient(TimeProvider.System).SendAsync(
            TeamDelivery.Limit(test, scene.State, receiver),
            TimeSpan.FromMinutes(1),
            CancellationToken.None
        );
    }

    private static ReceiverRequest Naming(string name) => new() { RequestId = TwoStacks.NextRequest, Name = name };

    private static AddReceiverRequest Adding(
        string name,
        string? stack = null,
        string url = "https://192.0.2.1/hook"
    ) =>
        new()
        {
            RequestId = TwoStacks.NextRequest,
            Replace = true,
            Spec = new()
            {
                Name = name,
                Type = AlertReceiverType.Webhook,
                Url = url,
                WaitTicks = TimeSpan.TicksPerHour,
                Stacks = { new[] { stack }.OfType<string>() },
            },
        };

    private static AlertScene SceneWithReceiver(string url, params string[] grants)
    {
        AlertScene scene = new();
        scene.Change(t =>
        {
            t.Put(t.Cluster! with { FeatureLevel = FeatureLevels.Fourth });
            t.Put(new TeamRecord { Name = "shop", Scope = AccessScope.Parse(["shop*"], grants).Value });
        });
        ReceiverSpec spec = AlertScene.Spec() with { Url = url };
        if (url.StartsWith("smtp", StringComparison.Ordinal))
        {
            spec = spec with { Type = ReceiverType.Smtp, MailFrom = "a@example.org", MailTo = ["b@example.org"] };
        }

        scene.Do(t => ReceiverCommands.Add(t, spec, replaces: false, new CountingIds(), ["shop"]));
        return scene;
    }
}
