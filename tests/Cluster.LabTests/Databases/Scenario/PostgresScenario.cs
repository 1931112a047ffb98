using System.Text.Json.Nodes;
using Cluster.LabTests.Databases.Clients;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Databases.Scenario;

/// <summary>
/// deploy/stacks/postgres.yml on five workers, under a client on the only manager. Each event begins and ends with
/// all members caught up. The test checks what happens to the data, and the benchmark <c>databases</c> how long it takes.
/// </summary>
internal sealed class PostgresScenario(LabScript lab, CancellationToken ct)
{
    public const int Managers = 1;

    /// <summary>Three members, and a spare node for each of two drains.</summary>
    public const int Workers = 5;

    public const int Members = 3;

    private const string Database = "postgres_db";
    private const string Etcd = "postgres_etcd";

    public RecordingClient Client { get; } = new(lab, Application.Postgres);

    /// <summary>The primary's slot when the members had last caught up.</summary>
    public int PrimarySlot { get; private set; }

    /// <summary>The manager gets no member, so that no fault reaches the client.</summary>
    public async Task StartAsync()
    {
        await SetAvailabilityAsync("m1", "pause");
        await LabAsync("stack", "postgres");
        await SetAvailabilityAsync("m1", "active");
        await Client.StartAsync("node.hostname==m1", ct);
        await SetAvailabilityAsync("m1", "pause");
        await SettleAsync();
    }

    /// <summary>Has Patroni promote the synchronous replica, as an operator would.</summary>
    public async Task SwitchOverAsync()
    {
        await InMemberAsync(PrimarySlot, "patronictl", "switchover", "--force");
        await SettleAsync();
    }

    public async Task UpdateAsync()
    {
        await ClusterAsync("service", "update", "--quiet", "--force", Database);
        await SettleAsync();
    }

    /// <summary>Drains the nodes of the primary and of a replica at once, and then activates them again.</summary>
    public async Task DrainTwoNodesAsync()
    {
        string[] nodes = [await NodeOfAsync(PrimarySlot), await NodeOfAsync((PrimarySlot % Members) + 1)];
        await Task.WhenAll(
            nodes.Select(node => ClusterAsync("node", "update", "--availability=drain", "--wait", node))
        );
        await SettleAsync();
        await Task.WhenAll(nodes.Select(node => SetAvailabilityAsync(node, "active")));
    }

    /// <summary>Cuts the power of the primary's node, and returns that node when the client writes again.</summary>
    public async Task<string> CutPowerAsync()
    {
        string node = await NodeOfAsync(PrimarySlot);

        // The cable first, or the kernel would close the connections of the killed processes.
        await LabAsync("cut", node);
        await LabAsync("kill", node, "--all");
        await Client.WritesAgainAsync(ct);
        return node;
    }

    public async Task RestorePowerAsync(string node)
    {
        await LabAsync("reboot", node);
        await SettleAsync();
    }

    /// <summary>Runs a command in the container of a member of Postgres, and returns its output.</summary>
    public async Task<string> InMemberAsync(int slot, params string[] command) =>
        (await ClusterAsync(["exec", $"{Database}.{slot}", .. command])).Output;

    public async Task RemoveAsync()
    {
        await Client.RemoveAsync(ct);
        await ClusterAsync("stack", "rm", "postgres");
    }

    private async Task SettleAsync()
    {
        await Eventually.HoldsAsync(
            "all members have caught up",
            Eventually.Patience,
            async _ => await FindUnreadyTasksAsync() ?? await ReadRolesAsync(),
            ct
        );
        await Client.WritesAgainAsync(ct);
    }

    private async Task<string?> FindUnreadyTasksAsync()
    {
        TaskRow[] tasks = [.. await TasksAsync(Database), .. await TasksAsync(Etcd)];
        return tasks.Count(static task => task.IsRunning) == 2 * Members
            ? null
            : string.Join('\n', tasks.AsEnumerable());
    }

    /// <summary>
    /// Sets <see cref="PrimarySlot"/>, or returns Patroni's response if a role is vacant. Patroni fails over only to a
    /// replica that it has recorded as synchronous.
    /// </summary>
    private async Task<string?> ReadRolesAsync()
    {
        CommandResult response = await Client.RunAsync(["members"], ct);
        if (response.ExitCode != 0)
            return response.Errors;

        JsonNode[] running =
        [
            .. JsonNode.Parse(response.Output)!["members"]!
                .AsArray()
                .OfType<JsonNode>()
                .Where(static member => (string?)member["state"] == "running")
                .OrderBy(static member => (string?)member["name"], StringComparer.Ordinal),
        ];
        string?[] roles = [.. running.Select(static member => (string?)member["role"])];
        if (!roles.Order(StringComparer.Ordinal).SequenceEqual(["leader", "replica", "sync_standby"]))
            return response.Output;

        PrimarySlot = Array.IndexOf(roles, "leader") + 1;
        return null;
    }

    private async Task<string> NodeOfAsync(int slot) =>
        (await TasksAsync(Database)).Single(task => task.Name == $"{Database}.{slot}").Host;

    private async Task<IEnumerable<TaskRow>> TasksAsync(string service)
    {
        CommandResult tasks = await ClusterAsync(
            "service",
            "ps",
            "--filter=desired-state=running",
            $"--format={TaskRow.Format}",
            service
        );
        return tasks.Lines.Select(TaskRow.Parse);
    }

    private Task<CommandResult> SetAvailabilityAsync(string node, string availability) =>
        ClusterAsync("node", "update", $"--availability={availability}", node);

    private async Task<CommandResult> ClusterAsync(params string[] arguments) =>
        (await lab.ClusterAsync(arguments, ct)).OrThrow();

    private async Task LabAsync(params string[] arguments) => (await lab.RunAsync(arguments, ct)).OrThrow();
}
