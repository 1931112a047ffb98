using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Doctor;

/// <summary>Breaks the hosts of a lab with the functions of faults.sh, and asks <c>cluster doctor</c> about them.</summary>
internal sealed class BreakableLab(Lab lab, CancellationToken ct)
{
    private static readonly string Faults = Path.Combine(
        Path.GetDirectoryName(Lab.Script)!,
        "..",
        "tests",
        "Cluster.LabTests",
        "Doctor",
        "faults.sh"
    );

    /// <summary>Runs a script on a host, or on 'lan'. It can call the functions of faults.sh.</summary>
    public async Task RunAsync(string host, string script) =>
        (await lab.ExecuteAsync(host, ["bash", "-ec", $"lab={lab.Name}; . '{Faults}'; {script}"], ct)).OrThrow();

    /// <summary>Restarts a host's daemon, and with <paramref name="all"/> everything else, after a script has run.</summary>
    public async Task RestartAsync(string host, string script, bool all = false)
    {
        await (all ? lab.KillAllAsync(host, ct) : lab.KillDaemonAsync(host, ct));
        await RunAsync(host, script);
        await lab.StartAsync(host, ct);
    }

    /// <summary>Waits until <c>doctor --all</c> finds nothing.</summary>
    public Task ExpectHealthAsync() => ExpectAsync("m1", ["--all"], [], "");

    /// <summary>
    /// Waits until doctor reports exactly these findings, each as "NODE SEVERITY CHECK", and checks its exit code. A
    /// machine that is very busy may add a warning for a while.
    /// </summary>
    /// <param name="host">Where the command runs.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="expected">The findings.</param>
    /// <param name="text">A part of their problems and fixes.</param>
    public Task ExpectAsync(string host, string[] arguments, string[] expected, string text) =>
        Eventually.HoldsAsync(
            $"doctor finds [{string.Join(", ", expected)}] with '{text}'",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ClusterAsync(
                    host,
                    ["doctor", "--format", "json", .. arguments],
                    token
                );
                if (result.Output.Length == 0)
                {
                    return result.Errors;
                }

                (string Summary, string Problem, string Fix)[] found = [.. FindingsOf(result.Output)];
                bool hasText = string.Concat(found.Select(static one => $"{one.Problem}\n{one.Fix}\n"))
                    .Contains(text, StringComparison.Ordinal);
                if (!found.Select(static one => one.Summary).SequenceEqual(expected) || !hasText)
                {
                    return result.Output;
                }

                Assert.All(found, static one => Assert.NotEmpty(one.Fix));
                Assert.Equal(
                    expected.Any(static one => one.Contains("failure", StringComparison.Ordinal)) ? 1 : 0,
                    result.ExitCode
                );
                return null;
            },
            ct
        );

    /// <summary>Waits until the output of a command on the manager passes a test.</summary>
    public Task WaitForAsync(string what, string[] command, Func<CommandResult, bool> holds) =>
        Eventually.HoldsAsync(
            what,
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ClusterAsync(command, token);
                return holds(result) ? null : $"{result.Output}\n{result.Errors}";
            },
            ct
        );

    private static IEnumerable<(string Summary, string Problem, string Fix)> FindingsOf(string json) =>
        from node in JsonNode.Parse(json)!["Nodes"]!.AsArray()
        from finding in node["Findings"]!.AsArray()
        select (
            $"{node["Name"]} {finding["Severity"]} {finding["Check"]}",
            $"{finding["Problem"]}",
            $"{finding["Fix"]}"
        );
}
