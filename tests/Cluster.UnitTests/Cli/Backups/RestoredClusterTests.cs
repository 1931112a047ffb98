using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Node.Lifecycle;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>The command line with real daemons.</summary>
public sealed class RestoredClusterTests
{
    [Fact]
    public async Task A_backup_is_in_clear_on_no_disk_and_brings_the_cluster_back()
    {
        string directory = Directory.CreateTempSubdirectory("backup-").FullName;
        try
        {
            string backup = Path.Combine(directory, "b"), key = Path.Combine(directory, "key");
            await File.WriteAllTextAsync(key, AgeKeys.Identity);
            await using NodeDaemon first = await NodeDaemon.StartAsync(), second = await NodeDaemon.StartAsync();
            await first.InitAsync();
            await first.CreateServiceAsync("web", "a label that is easily found");

            Assert.Empty(await RunAsync(first, "create", "--recipient", AgeKeys.Recipient, backup));
            string note = await RunAsync(
                second, "restore", "--identity", key, "--advertise-addr", second.Address, "--listen-addr", second.Address, backup);
            Assert.Contains($"Unless {second.Address} is one of them, each node must join again", note, StringComparison.Ordinal);

            Assert.Equal(["web"], await second.ServicesAsync());
            IEnumerable<byte[]> files = first.Disk().Concat(second.Disk()).Select(file => file.Content).Append(await File.ReadAllBytesAsync(backup));
            Assert.DoesNotContain(files, file => file.AsSpan().IndexOf("easily found"u8) >= 0);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <returns>What the command has written to stderr.</returns>
    private static async Task<string> RunAsync(NodeDaemon daemon, params string[] arguments)
    {
        CliResult result = await CliResult.OfAsync(["--socket", daemon.Socket, "backup", .. arguments]);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Error;
    }
}
