using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Dashboard;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Dashboard;

public sealed class SecretAndLabelActionTests : IAsyncLifetime
{
    private static readonly byte[] Binary = [0, 13, 10, 255];

    private FakeDaemon _daemon = null!;
    private RunningDashboard _dashboard = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        var node = Records.Node(Records.W1, "w1");
        node.Spec.Labels.Clear();
        node.Spec.Labels["zone"] = "a";
        node.Spec.Labels["disk"] = "ssd";
        node.Spec.Labels["other"] = "kept";
        _daemon.Control.Nodes.Add(node);
        _daemon.Control.Files.Add(Records.File(FileKind.Secret, "password", "swordfish"));
        _dashboard = await RunningDashboard.StartAsync(_daemon);
    }

    public async Task DisposeAsync()
    {
        await _dashboard.DisposeAsync();
        await _daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_secret_is_stored_byte_for_byte()
    {
        Assert.Equal(200, (await _dashboard.PostAsync("create-secret", Secret("key"))).Status);

        CreateFileRequest request = Assert.IsType<CreateFileRequest>(Assert.Single(_daemon.Control.Changes));
        Assert.Equal(Binary, request.Spec.Content.ToByteArray());
    }

    [Fact]
    public async Task A_secret_that_another_user_has_updated_is_not_overwritten()
    {
        JsonObject update = Secret("password");
        update["revision"] = 7;

        JsonNode answer = (await _dashboard.PostAsync("update-secret", update)).Answer;

        Assert.StartsWith("another user has changed password", (string?)answer["error"], StringComparison.Ordinal);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Only_the_labels_that_the_user_has_changed_are_saved()
    {
        await SaveLabelsAsync(was: "zone=a\ndisk=ssd", labels: " zone = b\r\n\r\nurl=a=b\r\ngpu");

        UpdateNodeRequest request = Assert.IsType<UpdateNodeRequest>(Assert.Single(_daemon.Control.Changes));
        IEnumerable<string> labels = request.Spec.Labels.Select(static label => $"{label.Key}={label.Value}");
        Assert.Equal(["gpu=", "other=kept", "url=a=b", "zone=b"], labels.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("zone=old", "zone=b", "another user has changed label zone")]
    [InlineData("", "=b", "label '=b' has no key")]
    [InlineData("", "rack=1\nrack=2", "label rack is listed twice")]
    public async Task Unclear_labels_change_nothing(string was, string labels, string error)
    {
        JsonNode answer = await SaveLabelsAsync(was, labels);

        Assert.StartsWith(error, (string?)answer["error"], StringComparison.Ordinal);
        Assert.Equal("labels", (string?)answer["field"]);
        Assert.Empty(_daemon.Control.Changes);
    }

    private static JsonObject Secret(string name) =>
        new()
        {
            ["kind"] = "secret",
            ["name"] = name,
            ["content"] = Convert.ToBase64String(Binary),
        };

    private async Task<JsonNode> SaveLabelsAsync(string was, string labels)
    {
        JsonObject form = new()
        {
            ["node"] = Records.W1,
            ["was"] = was,
            ["labels"] = labels,
        };
        return (await _dashboard.PostAsync("node-labels", form)).Answer;
    }
}
