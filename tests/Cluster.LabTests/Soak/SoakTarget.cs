using Cluster.LabTests.Labs;
using Cluster.LabTests.Outages.Site;

namespace Cluster.LabTests.Soak;

/// <summary>The soak's lab, as the target of the benchmark's faults.</summary>
internal sealed class SoakTarget(Lab lab, Terminal terminal, CancellationToken ct) : IFaultTarget
{
    public string Name => lab.Name;

    public bool IsSwarm => false;

    public async Task<string> RunAsync(string[] arguments) => (await lab.RunAsync(arguments, ct)).OrThrow().Output;

    public async Task<string> ShellAsync(string script) =>
        (await Command.RunAsync("bash", ["-ec", script], ct)).OrThrow().Output;

    public async Task<string> ManageAsync(string line) => string.Join('\n', await terminal.AskAsync(line));

    public Task UntilAsync(string condition, Func<Task<bool>> holds) =>
        Eventually.HoldsAsync(condition, Eventually.Patience, async _ => await holds() ? null : "", ct);

    public string AddressOf(string host) => Lab.AddressOf(host);
}
