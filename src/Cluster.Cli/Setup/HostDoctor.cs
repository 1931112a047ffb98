using System.Text.Json;
using Cluster.Cli.Ssh;
using Cluster.Model.Doctor;

namespace Cluster.Cli.Setup;

/// <summary>The findings of <c>cluster doctor</c>, each with its node and its fix.</summary>
internal sealed record DoctorFindings(IReadOnlyList<string> Failures, IReadOnlyList<string> Warnings);

/// <summary>Runs a host's own <c>cluster doctor</c>, which knows the checks of the version that is installed there.</summary>
internal static class HostDoctor
{
    /// <summary>Tunnels and firewall rules follow a join or a restart within seconds.</summary>
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Repeats the checks for a while if they fail. Prints the warnings, and returns the failures that remain.</summary>
    public static async Task<IReadOnlyList<string>> WaitUntilPassedAsync(
        CliContext context,
        SshHost host,
        string[] arguments,
        CancellationToken ct
    )
    {
        DoctorFindings? findings = null;
        string? obstacle = await new Polling(context, SettleTimeout).TryUntilAsync(
            async () =>
            {
                findings = await RunAsync(host, arguments, ct);
                return findings.Failures is [var first, ..] ? first : null;
            },
            ct
        );
        foreach (string warning in findings?.Warnings ?? [])
        {
            await context.Error.WriteLineAsync($"warning: {warning}");
        }

        return findings?.Failures ?? [obstacle!];
    }

    /// <param name="host">The host that runs the command.</param>
    /// <param name="arguments">None for this host, <c>--all</c>, or nodes.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static async Task<DoctorFindings> RunAsync(SshHost host, string[] arguments, CancellationToken ct)
    {
        string script = $"""
            cluster doctor --help >/dev/null 2>&1 || exit 0
            {HostShell.Cli} doctor --format json {string.Join(' ', arguments.Select(ShellText.Quote))}
            """;
        ScriptResult result = await host.Shell.TryRunAsync(script, Privilege.DaemonSocket, Stream.Null, ct);
        if (result is { ExitCode: 0, Output.Length: 0 })
        {
            return new DoctorFindings([], [$"{host}: not checked, because its version has no 'cluster doctor'"]);
        }

        try
        {
            return Parse(result.Output);
        }
        catch (JsonException)
        {
            throw new CliException($"{host}: 'cluster doctor' failed: {result.Reason}");
        }
    }

    public static DoctorFindings Parse(string json)
    {
        List<string> failures = [];
        List<string> warnings = [];
        foreach (JsonNode? node in JsonNode.Parse(json)?["Nodes"]?.AsArray() ?? [])
        {
            foreach (JsonNode? finding in node?["Findings"]?.AsArray() ?? [])
            {
                // A node of an older version cannot be checked, but may well be part of the cluster.
                bool isFault = $"{finding?["Severity"]}" == "failure" && $"{finding?["Check"]}" != Checks.Version;
                List<string> list = isFault ? failures : warnings;
                list.Add($"{node?["Name"]}: {finding?["Problem"]} (fix: {finding?["Fix"]})");
            }
        }

        return new DoctorFindings(failures, warnings);
    }
}
