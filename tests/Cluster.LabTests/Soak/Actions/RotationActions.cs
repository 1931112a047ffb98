using Cluster.LabTests.Soak.Applications;

namespace Cluster.LabTests.Soak.Actions;

/// <summary>Replaces the site's secret, or the cluster's root certificate.</summary>
internal sealed class RotationActions(Stage stage, Terminal terminal)
{
    public Task RotateSecretAsync()
    {
        string content = $"round {stage.Round.Number}";
        string line = $"secret update {Operation.Timeout} {SoakSite.Secret} -";
        return stage.CompleteUnderFaultAsync(new(line, () => FindOldSecretAsync(content)) { Input = content });
    }

    public async Task RotateCaAsync()
    {
        IReadOnlyList<string> before = await terminal.AskAsync("node ca");
        await stage.CompleteUnderFaultAsync(new("node ca --rotate", FindOldRootAsync));

        async Task<string?> FindOldRootAsync() =>
            (await terminal.AskAsync("node ca")).SequenceEqual(before) ? "the root certificate is the same" : null;
    }

    private async Task<string?> FindOldSecretAsync(string content)
    {
        string read = $"busybox cat /run/secrets/{SoakSite.Secret}";
        IReadOnlyList<string> found = await terminal.ExecInEachAsync(SoakSite.ServiceWithSecret, read);
        return found.All(one => one == content) ? null : $"the tasks have: {string.Join(", ", found)}";
    }
}
