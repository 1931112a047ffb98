using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Soak.Actions;

/// <summary>
/// Clones the round's stack, and removes the clone. The audits show that it has not touched the original.
/// </summary>
internal sealed class CloneAction(Stage stage, Terminal terminal)
{
    private string Clone => $"clone{stage.Round.Number}";

    public async Task RunAsync()
    {
        await stage.TryUnderFaultAsync(
            new($"stack clone {Operation.Timeout} {stage.Round.Stack} {Clone}", FindMissingServiceAsync)
        );
        if (await ExistsAsync())
            await stage.CompleteAsync(new($"stack rm {Operation.Timeout} {Clone}", FindRemainsAsync));
    }

    private async Task<string?> FindMissingServiceAsync()
    {
        IReadOnlyList<ServiceRow> originals = await terminal.ListServicesAsync(stage.Round.Stack);
        IReadOnlyList<ServiceRow> copies = await terminal.ListServicesAsync(Clone);
        if (copies.Count != originals.Count)
            return $"the clone has {copies.Count} of {originals.Count} services";

        // A fault may have taken tasks since.
        bool mustBeComplete = !stage.WasFaulted;
        return mustBeComplete && copies.FirstOrDefault(static copy => copy.Running < copy.Replicas) is { } incomplete
            ? $"{incomplete.Name} runs {incomplete.Running} of {incomplete.Replicas} tasks"
            : null;
    }

    private async Task<string?> FindRemainsAsync()
    {
        if (await ExistsAsync())
            return "the clone is still listed";

        IReadOnlyList<string> volumes = await terminal.AskAsync("volume ls --all-nodes --quiet");
        return volumes.FirstOrDefault(name => name.StartsWith($"{Clone}_", StringComparison.Ordinal)) is { } volume
            ? $"the volume {volume} remains"
            : null;
    }

    private async Task<bool> ExistsAsync() => (await terminal.AskAsync("stack ls --format {{.Name}}")).Contains(Clone);
}
