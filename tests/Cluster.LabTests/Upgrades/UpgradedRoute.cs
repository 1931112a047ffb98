using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Upgrades;

/// <summary>An HTTPS route that the release creates, and that must keep its certificate across an upgrade.</summary>
internal sealed class UpgradedRoute(Lab lab)
{
    public const string Site = "page.example.test";

    private string? _certificate;

    private string RootFile => Path.Combine(lab.StateDirectory, "site-root.pem");

    /// <summary>Records the site CA, and the certificate that the release serves.</summary>
    public async Task RecordAsync(CancellationToken ct)
    {
        await Eventually.HoldsAsync(
            "the cluster has a site CA",
            Eventually.Patience,
            async token =>
            {
                CommandResult root = await lab.ClusterAsync(["route", "config", "--print-root"], token);
                await File.WriteAllTextAsync(RootFile, root.Output, token);
                return root.Output.Contains("END CERTIFICATE", StringComparison.Ordinal) ? null : root.Errors;
            },
            ct
        );
        _certificate = await FetchCertificateAsync(lab.Managers[0], ct);
        Assert.Contains("BEGIN CERTIFICATE", _certificate, StringComparison.Ordinal);
    }

    public async Task AssertServedAsync(string host, CancellationToken ct) =>
        Assert.Equal(_certificate, await FetchCertificateAsync(host, ct));

    /// <summary>
    /// Waits until the host's only proxy runs the binary in <paramref name="programs"/>. The proxy outlives its daemon,
    /// so a fix in it takes effect only when the daemon has replaced the process.
    /// </summary>
    public async Task WaitForProxyAsync(string host, string programs, CancellationToken ct)
    {
        CommandResult expected = (
            await Command.RunAsync("realpath", [Path.Combine(programs, "clusterd")], ct)
        ).OrThrow();
        string arguments = $"--serve-routes {lab.HostOf(host).RunDirectory}/";
        await Eventually.HoldsAsync(
            $"the only proxy of {host} is {expected.Output}",
            Eventually.Patience,
            async token =>
            {
                CommandResult proxies = await Command.RunAsync("pgrep", ["-f", "--", arguments], token);
                CommandResult binaries = await Command.RunAsync(
                    "readlink",
                    [.. proxies.Lines.Select(pid => $"/proc/{pid}/exe")],
                    token
                );
                return binaries.Output == expected.Output ? null : $"running: {binaries.Output}";
            },
            ct
        );
    }

    /// <summary>Waits for a successful response through the host, and returns the certificate that it came with.</summary>
    private async Task<string> FetchCertificateAsync(string host, CancellationToken ct)
    {
        string[] curl = ["curl", "-sSf", "--max-time", "30", "--noproxy", "*", "-o", "/dev/null", "-w", "%{certs}"];
        string[] target = ["--cacert", RootFile, "--resolve", $"{Site}:443:{Lab.AddressOf(host)}", $"https://{Site}/"];
        string certificate = "";
        await Eventually.HoldsAsync(
            $"{host} serves {Site}",
            Eventually.Patience,
            async token =>
            {
                CommandResult response = await lab.ExecuteAsync("lan", [.. curl, .. target], token);
                certificate = response.Output;
                return response.ExitCode == 0 ? null : response.Errors;
            },
            ct
        );
        return certificate;
    }
}
