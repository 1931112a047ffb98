using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Databases.Clients;

/// <summary>deploy/lab for one running lab. The benchmarks share this folder, and have no <c>Lab</c>.</summary>
/// <param name="Path">The script's path.</param>
/// <param name="LabName">The lab.</param>
internal sealed record LabScript(string Path, string LabName)
{
    /// <summary>The repository.</summary>
    public string Top => Directory.GetParent(Path)!.Parent!.FullName;

    /// <summary>It is removed with the lab, and all hosts see it.</summary>
    public string StateDirectory => $"/var/lib/cluster-lab/{LabName}";

    public Task<CommandResult> RunAsync(IEnumerable<string> arguments, CancellationToken ct) =>
        Command.RunAsync(Path, ["--name", LabName, .. arguments], ct);

    /// <summary>Runs <c>cluster</c> on the first manager.</summary>
    public Task<CommandResult> ClusterAsync(IEnumerable<string> arguments, CancellationToken ct) =>
        RunAsync(["exec", "m1", "cluster", .. arguments], ct);
}
