using Cluster.Backups.Catalog;
using Cluster.Backups.Drills;
using Cluster.Backups.Scheduling;
using Cluster.Client.CommandLine;
using Cluster.Control.Api;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups.Drills;

/// <summary>What <c>backup verify</c> accepts and stores.</summary>
public sealed class BackupVerifyCommandTests
{
    [Theory]
    [InlineData("wbe", "the cluster has no stack wbe: it has web")]
    [InlineData("web --skip-service db", "--skip-service db: no such service")]
    [InlineData("web -- true", "--service is missing")]
    [InlineData("--service web true", "--service needs a command")]
    [InlineData("--time-limit 0", "--time-limit 0: must be between 1s and 168h")]
    [InlineData("--name a/b", "'a/b' cannot name a drill")]
    [InlineData("--backup abc --schedule @daily", "--backup cannot be used with --schedule")]
    [InlineData("--name web", "no such drill: web")]
    [InlineData("--remove web", "no such drill: web")]
    [InlineData("--remove web --schedule @daily", "--remove takes the name of one drill")]
    public async Task A_mistake_is_an_error_and_no_failed_drill(string arguments, string error)
    {
        OldCluster cluster = new();
        cluster.AddService("web", volume: null, replicas: 1);
        cluster.Scene.Do(t =>
            SecretCommands.Create(
                t,
                new SecretSpec
                {
                    Kind = SecretKind.Secret,
                    Name = "password",
                    Content = [1],
                },
                cluster.Scene.Ids
            )
        );
        BackupSchedule schedule = new(
            new("/backups", "password", "", "restic"),
            RetentionPolicy.Default,
            TimeSpan.Zero
        );
        cluster.Scene.AddService(BackupSchedule.JobName, 1, _ => schedule.ToJob(present: null));
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        daemon.Control.Backup = cluster.Save().Content.ToArray();

        Assert.Contains(
            error,
            await daemon.FailAsync(["backup", "verify", .. arguments.Split(' ')]),
            StringComparison.Ordinal
        );
        Assert.Empty(daemon.Control.Services);
    }

    [Fact]
    public void Reads_the_first_format_of_settings_and_refuses_unknown_ones()
    {
        const string Fields = """
            "Stacks": ["shop"], "Skipped": [], "Service": "db", "Command": ["true"], "Backup": null,
            "Timeout": "03:00:00", "StartTimeout": "00:05:00", "KeepFailed": "00:00:00"
            """;

        Assert.Equal(["true"], Read(Fields).Command);
        Assert.Throws<CliException>(() => Read(Fields + """, "Later": 1"""));

        static DrillSettings Read(string fields) =>
            DrillSettings.Of(
                new()
                {
                    Name = "drill",
                    Container = new() { Image = "restic", Args = [$"{{{fields}}}"] },
                }
            );
    }
}
