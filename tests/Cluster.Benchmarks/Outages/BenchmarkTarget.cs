using Cluster.Benchmarks.Labs;
using Cluster.Benchmarks.Swarm;
using Cluster.LabTests.Outages.Site;

namespace Cluster.Benchmarks.Outages;

/// <summary>The benchmark's lab of Cluster or Swarm, as the target of faults.</summary>
internal sealed class BenchmarkTarget(BenchmarkLab lab, bool isSwarm, CancellationToken ct) : IFaultTarget
{
    public string Name => BenchmarkLab.Name;

    public bool IsSwarm => isSwarm;

    public Task<string> RunAsync(string[] arguments) => lab.RunAsync(arguments, ct);

    public Task<string> ShellAsync(string script) => BenchmarkLab.RunProgramAsync("/bin/bash", ["-ec", script], ct);

    public Task<string> ManageAsync(string line) =>
        RunAsync(["exec", "m2", isSwarm ? "docker" : "cluster", .. line.Split(' ')]);

    public Task UntilAsync(string condition, Func<Task<bool>> holds) => Poll.UntilAsync(condition, holds, ct);

    public string AddressOf(string host) => BenchmarkLab.AddressOf(host).ToString();
}
