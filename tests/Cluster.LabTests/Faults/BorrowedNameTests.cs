using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Faults;

/// <summary>A worker in wrong hands calls itself like the manager, to get what is meant for that one.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class BorrowedNameTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Attacker = "w2", Victim = "m1", Service = "vault", Secret = "vault-key";
    private static readonly TimeSpan Limit = Eventually.Patience;

    [Fact]
    public async Task Gives_a_worker_nothing_that_is_meant_for_the_node_whose_name_it_takes() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.ClusterWithInputAsync(Victim, "for m1 only", ["secret", "create", Secret, "-"], ct)).OrThrow();
        (await lab.ClusterAsync(["node", "update", "--availability", "drain", Victim], ct)).OrThrow();
        string[] meant = ["--secret", Secret, "--constraint", $"node.hostname=={Victim}"];
        (await lab.ClusterAsync(["service", "create", "--detach", "--name", Service, .. meant, "lab/web:1"], ct)).OrThrow();

        await CallAsync(lab, Victim, ct);
        await IsNowhereAsync(lab, ct);

        // As a new node it asks for the name itself.
        var told = (await lab.ClusterAsync(["node", "join-token", "worker"], ct)).OrThrow().Lines;
        string[] arguments = [.. told.Single(line => line.Contains("node join", StringComparison.Ordinal)).Split(' ').Skip(1)];
        (await lab.ClusterAsync(Attacker, ["node", "leave"], ct)).OrThrow();
        var refused = await lab.ClusterAsync(Attacker, arguments, ct);
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains($"another node is named '{Victim}'", refused.Errors, StringComparison.Ordinal);
        (await lab.ClusterAsync(Attacker, [.. arguments, "--name", Attacker], ct)).OrThrow();
        await IsNowhereAsync(lab, ct);

        (await lab.ClusterAsync(["node", "update", "--availability", "active", Victim], ct)).OrThrow();
        await Eventually.HoldsAsync($"{Victim} runs what is meant for it", Limit, async token =>
        {
            var tasks = await lab.TasksAsync(Service, token);
            return tasks is [{ IsRunning: true, Host: Victim }] ? null : string.Join('\n', tasks);
        }, ct);
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        (await lab.ClusterAsync(["secret", "rm", Secret], ct)).OrThrow();
        await CallAsync(lab, Attacker, ct);

        // What has left gave its name to who joined with it.
        (await lab.ClusterAsync(["node", "rm", $"{Attacker}-2"], ct)).OrThrow();
    });

    /// <summary>Renames the machine, not the node, and waits until the managers have heard of it.</summary>
    private static async Task CallAsync(Lab lab, string hostname, CancellationToken ct)
    {
        (await lab.ExecuteAsync(Attacker, ["hostname", hostname], ct)).OrThrow();
        await lab.KillDaemonAsync(Attacker, ct);
        await lab.StartAsync(Attacker, ct);
        await Eventually.HoldsAsync($"the machine of {Attacker} is known as {hostname}", Limit, async token =>
        {
            string[] question = ["node", "inspect", "--format", "{{.Description.Hostname}}", Attacker];
            var said = (await lab.ClusterAsync(question, token)).OrThrow().Output.Trim();
            return said == hostname ? null : said;
        }, ct);
    }

    /// <summary>The scheduler has looked at all nodes, the attacker's with its present name, and has found none.</summary>
    private static async Task IsNowhereAsync(Lab lab, CancellationToken ct)
    {
        await Eventually.HoldsAsync("all nodes were asked", Limit, async token =>
        {
            string[] question = ["service", "ps", Service, "--no-trunc", "--format", "{{.Node}}|{{.Error}}"];
            var errors = (await lab.ClusterAsync(question, token)).OrThrow().Output.Trim();
            return errors.StartsWith("|\"no suitable node", StringComparison.Ordinal) ? null : errors;
        }, ct);
        Assert.Empty(await lab.ContainersAsync(Attacker, ct));
    }
}
