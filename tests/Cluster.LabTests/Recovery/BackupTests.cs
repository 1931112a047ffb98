using Cluster.LabTests.Faults;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Recovery;

/// <summary>All managers are lost, and a backup that was made under load makes one anew: the workers go on with it as they are.</summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
[Trait("Suite", "smoke")]
public sealed class BackupTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private static readonly TimeSpan Limit = Eventually.Patience;

    [Fact]
    public async Task Brings_back_all_that_was_acknowledged_before_it_was_made() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            var random = new Random(Repetitions.Seed());
            var directory = Directory.CreateTempSubdirectory("cluster-backup-");
            try
            {
                var untouched = await WebService.CreateAsync(lab, "untouched", ct);
                var onWorkers = await UntouchedContainers.ListAsync(lab, lab.Workers, ct);
                var managers = lab.Managers.Select(lab.Connect).ToList();
                using var load = await LabelLoad.StartAsync(managers, random, ct);
                await Eventually.HoldsAsync(
                    "labels are acknowledged", Limit, _ => Task.FromResult(load.Acknowledged > 30 ? null : $"{load.Acknowledged}"), ct);
                var backup = Path.Combine(directory.FullName, "cluster.backup");
                var passphrase = Path.Combine(directory.FullName, "passphrase");
                await File.WriteAllTextAsync(passphrase, "correct horse\n", ct);
                var identities = new Identities.IdentitiesAcrossRestore(lab, directory.FullName);
                await identities.BeforeBackupAsync(ct);
                var counts = load.Counts();
                (await lab.ClusterAsync(["backup", "create", "--passphrase-file", passphrase, backup], ct)).OrThrow();
                await load.StopAsync();
                await identities.AfterBackupAsync(ct);
                (await lab.ClusterAsync(["node", "update", "--encrypt-traffic", "--timeout", "5m"], ct)).OrThrow();

                var lost = await LoseAllManagersAsync(lab, ct);
                string[] flags = ["--passphrase-file", passphrase, "--advertise-addr", Lab.AddressOf(lab.Managers[0])];
                var restored = (await lab.ClusterAsync(["backup", "restore", backup, .. flags], ct)).OrThrow();
                Assert.Contains("Traffic encryption is off in this backup", restored.Errors, StringComparison.Ordinal);
                Assert.Contains("A restore undoes the revocations", restored.Errors, StringComparison.Ordinal);
                await TakeBackAsync(lab, lost, ct);
                await identities.AfterRestoreAsync(ct);

                // The nodes remember the setting that the backup lacks.
                Assert.Equal("on", (await lab.ClusterAsync(["info", "--format", "{{.TrafficEncryption}}"], ct)).OrThrow().Output);
                (await lab.ClusterAsync(["node", "update", "--encrypt-traffic=false", "--timeout", "5m"], ct)).OrThrow();
                output.WriteLine($"{counts.Sum()} of {load.Acknowledged} labels were acknowledged before the backup");
                await load.CheckAsync(managers, counts, ct);
                await load.RemoveAsync(managers, ct);
                await onWorkers.StillRunAsync(ct);
                managers.ForEach(manager => manager.Dispose());
                await untouched.IsCompleteAsync(lab.Hosts, ct);
                await untouched.RemoveAsync(ct);
            }
            finally
            {
                directory.Delete(recursive: true);
            }
        });

    /// <summary>Two are killed, and the first forgets that it was one.</summary>
    /// <returns>The id that the first one had.</returns>
    private static async Task<string> LoseAllManagersAsync(Lab lab, CancellationToken ct)
    {
        var id = (await lab.ClusterAsync(["info", "--format", "{{.NodeID}}"], ct)).OrThrow().Lines[0];
        foreach (var manager in lab.Managers.Skip(1))
        {
            await lab.KillDaemonAsync(manager, ct);
        }

        (await lab.ClusterAsync(["node", "leave", "--force"], ct)).OrThrow();
        return id;
    }

    /// <summary>
    /// The managers of before come back as workers of the restored cluster, and are promoted; the one that is another node now is forgotten.
    /// </summary>
    private static async Task TakeBackAsync(Lab lab, string lost, CancellationToken ct)
    {
        foreach (var manager in lab.Managers.Skip(1))
        {
            await lab.StartAsync(manager, ct);
        }

        await Eventually.HoldsAsync("all hosts are in the restored cluster", Limit, async token =>
        {
            var nodes = await lab.NodesAsync(token);
            return nodes.Count(node => node.Status == "Ready") == lab.Hosts.Count ? null : string.Join('\n', nodes);
        }, ct);
        (await lab.ClusterAsync(["node", "rm", "--force", lost], ct)).OrThrow();
        foreach (var manager in lab.Managers.Skip(1))
        {
            (await lab.ClusterAsync(["node", "promote", manager], ct)).OrThrow();
        }

        await QuorumState.IsWholeAsync(lab, ct);
    }
}
