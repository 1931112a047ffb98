using System.Text.Json.Nodes;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.Dashboard;
using Cluster.Dashboard.Volumes;
using Xunit;

namespace Cluster.UnitTests.Dashboard;

public sealed class VolumeCommandLineTests
{
    private static readonly string[] NameFields = ["volume", "node", "snapshot", "newVolume"];

    [Theory]
    [InlineData("remove", "volume rm data --node n1")]
    [InlineData("create-snapshot", "volume snapshot create data monday --node n1")]
    [InlineData("remove-snapshot", "volume snapshot rm data monday --node n1")]
    [InlineData("restore-snapshot", "volume restore data monday --to old --node n1")]
    [InlineData("create-backup", "volume backup create data --node n1")]
    [InlineData("list-backups", "volume backup ls data --format json --node n1")]
    [InlineData("restore-backup", "volume backup restore data old --backup 4f2a91c0 --node n1")]
    public void Each_action_is_a_valid_command(string action, string expected)
    {
        string[] arguments = VolumeCommandLine.Of(Request(action));

        Assert.Equal(expected, string.Join(' ', arguments));
        CliContext context = new() { RawOutput = TextWriter.Null, RawError = TextWriter.Null };
        Assert.Empty(CliRoot.Create(context, "volume").Parse(arguments).Errors);
    }

    [Theory]
    [InlineData("--context")]
    [InlineData("@/etc/shadow")]
    [InlineData("../data")]
    [InlineData("a b")]
    public void A_name_is_never_a_flag_or_a_path(string name)
    {
        foreach (string field in NameFields)
        {
            JsonObject request = Request("restore-snapshot");
            request[field] = name;
            PageError error = Assert.Throws<PageError>(() => VolumeCommandLine.Of(request));
            Assert.StartsWith($"'{name}' is not a valid name", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Other_commands_are_refused() => Assert.Throws<PageError>(() => VolumeCommandLine.Of(Request("prune")));

    private static JsonObject Request(string action) =>
        new()
        {
            ["action"] = action,
            ["volume"] = "data",
            ["node"] = "n1",
            ["snapshot"] = "monday",
            ["newVolume"] = "old",
            ["backup"] = "4f2a91c0",
        };
}
