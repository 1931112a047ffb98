using System.Globalization;
using System.Security.Cryptography;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Metrics;
using Cluster.LabTests.Quorum;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>Who takes a disk, or a node without a task that uses the secret, does not get it.</summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
[Trait("Suite", "smoke")]
public sealed class SecretTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private const string Secret = "marker", Service = "reader";

    private const string DockerUrls = "http://docker/{secrets,services,tasks,events?since=1&until=2}";

    /// <summary>Who answers them knows the secret, or its service.</summary>
    private static readonly string[][] Questions =
    [
        ["secret", "ls"], ["secret", "inspect", Secret], ["service", "inspect", Service], ["service", "ps", "--no-trunc", Service],
        ["service", "history", Service], ["service", "logs", Service], ["explain", Service], ["events", "--since", "1h", "--until", "0s"],
        ["debug", "raft"],
    ];

    [Fact]
    public async Task Is_in_memory_only_and_there_only_where_a_task_uses_it() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var (user, other) = (lab.Workers[0], lab.Workers[1]);
        var content = RandomNumberGenerator.GetBytes(32);
        var search = new MarkerSearch(content);
        (await lab.ClusterWithInputAsync(lab.Managers[0], content, ["secret", "create", Secret, "-"], ct)).OrThrow();
        (await lab.ClusterAsync(
            ["service", "create", "--name", Service, "--secret", Secret, "--constraint", $"node.hostname=={user}", "lab/web:1"], ct)).OrThrow();

        // An agent that starts again stores anew what it has, and asks for what it does not.
        await lab.KillDaemonAsync(user, ct);
        await lab.StartAsync(user, ct);
        await QuorumState.IsWholeAsync(lab, ct);

        var container = Assert.Single(await lab.ContainersAsync(user, ct));
        Assert.Equal(
            content,
            await File.ReadAllBytesAsync(string.Create(CultureInfo.InvariantCulture, $"/proc/{container.ProcessId}/root/run/secrets/{Secret}"), ct));
        await Eventually.HoldsAsync(
            $"{user} has the secret", Eventually.Patience, _ => Task.FromResult(HasInMemory(lab, search, user) ? null : "it has not"), ct);

        Assert.False(HasInMemory(lab, search, other), $"{other} has the secret, and no task that uses it");
        Assert.Empty(await search.FilesBelowAsync(lab.StateDirectory, ct));
        Assert.Empty(await search.FilesBelowAsync(lab.RunDirectory, ct));
        Assert.False(await search.IsListedAsync(ct));
        foreach (var words in Questions.Append(["task", "inspect", container.Id]))
            Assert.False(search.IsPrinted(await lab.ClusterAsync(words, ct)), string.Join(' ', words));
        var docker = lab.DockerSocketOf(lab.Managers[0]);
        Assert.False(search.IsPrinted(await Command.RunAsync("curl", ["-sSf", "--unix-socket", docker, DockerUrls], ct)));
        foreach (var host in lab.Hosts) Assert.False(search.IsSaid((await Scrape.ReadAsync(lab, host, ct)).Text), host);
        Assert.Empty(await FilesInBackupAsync(lab, search, ct));
        Assert.True(IsMounted(lab, user, container));
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        await Eventually.HoldsAsync(
            $"{user} has no memory for its files", Eventually.Patience,
            _ => Task.FromResult(IsMounted(lab, user, container) ? "it has" : null), ct);
        await Eventually.HoldsAsync(
            $"{user} has forgotten the secret", Eventually.Patience,
            _ => Task.FromResult(HasInMemory(lab, search, user) ? "it has not" : null), ct);
        await lab.RemoveSecretAsync(Secret, ct);
    });

    private static async Task<IReadOnlyList<string>> FilesInBackupAsync(Lab lab, MarkerSearch search, CancellationToken ct)
    {
        var directory = Directory.CreateTempSubdirectory("cluster-backup-").FullName;
        try
        {
            await File.WriteAllTextAsync(directory + "/passphrase", "correct horse\n", ct);
            string[] words = ["backup", "create", "--passphrase-file", directory + "/passphrase", directory + "/backup"];
            Assert.False(search.IsPrinted(await lab.ClusterAsync(words, ct)));
            return await search.FilesBelowAsync(directory, ct);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static int DaemonOf(Lab lab, string host) => lab.Processes(host).Single(process => process.Program == "clusterd").ProcessId;

    /// <summary>Whether there is memory for the secrets of a task.</summary>
    private static bool IsMounted(Lab lab, string host, ContainerRow container) =>
        File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{DaemonOf(lab, host)}/mounts"))
            .Contains($"/secrets/{container.Id} ", StringComparison.Ordinal);

    private static bool HasInMemory(Lab lab, MarkerSearch search, string host) => search.IsInMemoryOf(DaemonOf(lab, host));
}
