using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Backups.Catalog;
using Cluster.Backups.Scheduling;
using Cluster.Model.Backups;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Production;

public sealed class ProductionCommandTests : IAsyncLifetime
{
    private const string Effect = "These routes will redirect HTTP to HTTPS: shop.example.org.";
    private const string Switch = "node update --production --encrypt-traffic=false";

    private FakeDaemon _daemon = null!;

    private IEnumerable<UpdateClusterRequest> Sent => _daemon.Control.Changes.OfType<UpdateClusterRequest>();

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Cluster.FeatureLevel = Cluster.Model.FeatureLevels.Fourth;
        _daemon.Control.SettingEffects.Add(Effect);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Theory]
    [InlineData("")]
    [InlineData("n\n")]
    public async Task Shows_the_effects_and_changes_nothing_without_a_yes(string input)
    {
        _daemon.Input = input;

        CliResult result = await _daemon.RunAsync("node", "update", "--production");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(Effect, result.Output, StringComparison.Ordinal);
        Assert.True(Assert.Single(Sent).DryRun);
    }

    [Fact]
    public async Task Turns_on_encryption_and_copies_in_the_same_change()
    {
        CliResult result = await _daemon.RunAsync("node", "update", "--production", "--dry-run", "--format", "json");

        Assert.Equal(Effect, (string?)JsonNode.Parse(result.Output)!["Effects"]![0]);
        UpdateClusterRequest sent = Assert.Single(Sent);
        Assert.True(sent is { DryRun: true, Spec: { Production: true, EncryptTraffic: true, VolumeCopies: 2 } });
    }

    [Fact]
    public async Task A_flag_beside_it_wins()
    {
        _daemon.Input = "y\n";

        await _daemon.OkAsync($"{Switch} --volume-copies 3".Split(' '));

        Assert.True(
            Sent.Last() is { DryRun: false, Spec: { Production: true, EncryptTraffic: false, VolumeCopies: 3 } }
        );
    }

    [Fact]
    public async Task Sends_no_dry_run_to_managers_that_would_apply_it()
    {
        _daemon.Control.Cluster.FeatureLevel = Cluster.Model.FeatureLevels.Third;

        string error = await _daemon.FailAsync("node", "update", "--task-history-limit", "1", "--dry-run");

        Assert.Contains("until all managers run this version", error, StringComparison.Ordinal);
        Assert.Empty(Sent);
    }

    [Fact]
    public async Task Schedules_one_weekly_drill_if_backups_are_scheduled()
    {
        BackupSchedule backups = new(new("/backups", "password", "", "restic"), RetentionPolicy.Default, TimeSpan.Zero);
        _daemon.Control.Services.Add(Records.Service(backups.ToJob(present: null).ToProto()));
        _daemon.Control.Counts.AddRange([new(), new()]);
        _daemon.Control.Cluster.Spec.Production = true;

        await _daemon.OkAsync($"{Switch} --yes".Split(' '));
        await _daemon.OkAsync($"{Switch} --yes".Split(' '));

        Cluster.Model.Specs.ServiceSpec drill = Assert
            .Single(_daemon.Control.Changes.OfType<CreateServiceRequest>())
            .Spec.ToModel();
        Assert.Equal("all", BackupLabels.DrillOf(drill));
        Assert.Equal("0 5 * * 0", drill.Schedule?.Cron);
    }
}
