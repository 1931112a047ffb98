using Cluster.LabTests.Labs;
using Cluster.LabTests.Soak.Recording;

namespace Cluster.LabTests.Soak.Actions;

/// <summary>Maintenance of the round's node.</summary>
internal sealed class NodeActions(Stage stage, Lab lab, Terminal terminal, Timeline timeline, CancellationToken ct)
{
    private string Host => stage.Round.Host;

    public async Task DrainAsync()
    {
        timeline.Add(new Disruption($"a drain of {Host}", Stack: null));
        await stage.CompleteUnderFaultAsync(
            new($"node update --availability drain --wait {Operation.Timeout} {Host}", FindRunningTaskAsync)
        );
        await stage.CompleteAsync(new($"node update --availability active {Host}", FindOtherAvailabilityAsync));
    }

    /// <summary>To the next feature level, which the cluster reaches with its last manager.</summary>
    public async Task UpgradeAsync()
    {
        string programs = Environment.GetEnvironmentVariable("CLUSTER_PROGRAMS_NEXT")
            ?? throw new InvalidOperationException("CLUSTER_PROGRAMS_NEXT is not set: run this test with deploy/test");
        timeline.Add(new Note($"{Host} gets new binaries"));
        await lab.UpgradeAsync(Host, programs, ct);
        await stage.WaitForNodesAsync();
    }

    private async Task<string?> FindRunningTaskAsync() =>
        (await terminal.ListTasksAsync($"node ps {Host}")).FirstOrDefault(static task => task.IsRunning) is { } task
            ? $"{task.Name} runs there"
            : null;

    private async Task<string?> FindOtherAvailabilityAsync() =>
        (await terminal.AskAsync("node ls --format {{.Hostname}}={{.Availability}}")).Contains($"{Host}=Active")
            ? null
            : "the node is not active";
}
