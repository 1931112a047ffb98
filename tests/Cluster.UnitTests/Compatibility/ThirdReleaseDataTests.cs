using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Client.CommandLine;
using Cluster.Client.Ssh;
using Cluster.Containers.Logs.Retention;
using Cluster.Control.Api;
using Cluster.Import.Progress;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.UnitTests.RouteLogs;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Compatibility;

public sealed class ThirdReleaseDataTests() : ThirdLevelDataTests("3f94be66");

/// <summary>Opens what releases store from feature level 3 on, on their nodes and outside them.</summary>
public abstract class ThirdLevelDataTests(string release) : SecondLevelDataTests(release)
{
    [Fact]
    public void The_state_has_a_row_in_each_table_of_level_3()
    {
        StoreSnapshot state = Stored.Log();
        IEnumerable<Table> tables = StoreView.Tables.Where(table =>
            table is >= Table.Problems and <= Table.LoginTickets
        );
        Assert.All(tables, table => Assert.NotEqual(0, state.CountOf(table)));
    }

    [Fact]
    public void A_file_that_was_encrypted_for_the_cluster_still_opens()
    {
        SecretSpec encrypted = new()
        {
            Kind = SecretKind.Secret,
            Name = "key",
            Content = [.. File.ReadAllBytes(Stored.PathOf("secret.age"))],
            IsEncrypted = true,
        };
        SecretSpec opened = SecretEncryption.Open(Stored.Log(), encrypted).Value;
        Assert.Equal("sealed", Encoding.UTF8.GetString(opened.Content.AsSpan()));
    }

    [Fact]
    public void A_rollback_tells_the_secrets_of_a_scoped_identity_from_those_of_its_file()
    {
        StoreSnapshot state = Stored.Log();
        Cluster.Model.Objects.StackRecord team = state.FindStackByName("team")!;

        StackSpec restored = new RollbackSpec(state, team, state.RevisionsOf(team.Id.Value).First()).Build().Value;

        Assert.Equal(
            ["team_release", "team_token"],
            restored.Secrets.Select(file => file.Name).Order(StringComparer.Ordinal)
        );
    }

    /// <summary>Loading deletes a log that it cannot read. <c>Logs_of_containers</c> checks the lines.</summary>
    [Fact]
    public void Retained_logs_keep_their_sources()
    {
        using RetainedLogs retained = new(
            Stored.PathOf("state/logs/retained"),
            TimeProvider.System,
            NullLogger.Instance
        );
        RetainedLog[] logs = [.. retained.List().OrderBy(log => log.Source.TaskId)];

        Assert.Contains(logs, log => log.Source is { ServiceName: "gone_job", Stack: "gone" });
        Check("retained", new JsonArray([.. logs.Select(log => StoredData.Json(LogCodec.ToProto(log.Source)))]));
    }

    [Fact]
    public async Task The_access_log_keeps_its_requests()
    {
        using StoredLog log = new();
        StoredData.Copy(Stored.PathOf("state/agent/route-logs"), log.Location);

        Cluster.Api.V1.RouteLogBatch found = await log.ReadAsync();

        Assert.Contains(found.Entries, entry => entry is { Host: "own.example.test", Status: 200 });
        Check("access", new JsonArray([.. found.Entries.Select(StoredData.Json)]));
    }

    [Fact, Needs("restic")]
    public async Task The_backup_repository_has_the_state_the_images_and_the_volume()
    {
        CancellationToken ct = CancellationToken.None;
        string location = Stored.PathOf("repository");
        using LocalRepository repository = new(
            new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null },
            location,
            location,
            new Dictionary<Credential, byte[]> { [Credential.Password] = "a long password"u8.ToArray() }
        );

        BackupCatalog catalog = await repository.ListAsync(ct);
        ClusterBackup backup = catalog.Choose(id: null);
        Assert.True(backup.IsComplete);

        BackupRecord record = BackupRecord.Parse(
            await repository.ReadAsync(backup.Record!, ClusterBackup.RecordFile, ct),
            backup.Id
        );
        Check("backup", JsonNode.Parse(record.ToJson())!);

        SavedState state = new(await repository.ReadAsync(backup.State, ClusterBackup.StateFile, ct), backup.Id);
        Assert.Equal(Stored.Keys().ClusterId.ToString(), state.ClusterId);
        Assert.Contains(state.Services, service => service.Spec.Name == "archive");

        string images = Encoding.Latin1.GetString(
            await repository.ReadAsync(backup.Images!, ClusterBackup.ImagesFile, ct)
        );
        Assert.Contains(Assert.Single(record.Images).Digest, images, StringComparison.Ordinal);

        VolumeBackup volume = catalog.FindSnapshot(backup, Assert.Single(record.Volumes))!;
        Assert.Equal("saved\n"u8.ToArray(), await repository.ReadAsync(volume, "data/file", ct));
    }

    [Theory]
    [InlineData("swarm", "shop_db")]
    [InlineData("compose", "store_db")]
    public async Task An_import_journal_has_all_that_an_undo_or_resume_needs(string source, string database)
    {
        // The script takes itself for root, so the test needs no sudo.
        HostShell shell = new("source", () => PipedProcess.Start(AsRoot()), SudoPassword.None, TimeProvider.System);
        using ImportJournal journal = new(shell, Stored.PathOf($"import/{source}"));

        await journal.ReadAsync(CancellationToken.None);

        Assert.All(journal.Records, record => Assert.Equal(ImportPhase.Imported, record.Phase));
        StackSpec[] stacks = [.. journal.Records.SelectMany(record => record.Deployments).Select(one => one.ToSpec())];
        Assert.Contains(stacks.SelectMany(stack => stack.Services), service => service.Name == database);
        Check(
            $"import-{source}",
            new JsonObject
            {
                ["records"] = JsonSerializer.SerializeToNode(
                    journal.Records,
                    JournalJson.Default.IReadOnlyListImportRecord
                ),
                ["stacks"] = new JsonArray([.. stacks.Select(stack => StoredData.Json(stack.ToProto()))]),
            }
        );
    }

    private System.Diagnostics.ProcessStartInfo AsRoot()
    {
        string programs = Directory.CreateDirectory(Stored.PathOf("bin")).FullName;
        string script = $"echo 'echo 0' >{programs}/id; chmod +x {programs}/id; PATH={programs}:$PATH exec sh";
        return new("sh", ["-c", script]);
    }
}
