using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Identities;

/// <summary>The steps about identities around the backup and the restore of another test.</summary>
/// <param name="lab">The lab.</param>
/// <param name="directory">Gets the identity files.</param>
internal sealed class IdentitiesAcrossRestore(Lab lab, string directory)
{
    private const string Leaver = "leaver";
    private const string Newcomer = "newcomer";

    public Task BeforeBackupAsync(CancellationToken ct) => IssueAsync(Leaver, ct);

    public async Task AfterBackupAsync(CancellationToken ct)
    {
        await IssueAsync(Newcomer, ct);
        (await lab.ClusterAsync(["cert", "revoke", Leaver], ct)).OrThrow();
    }

    /// <summary>The revocation is undone, and the newer certificate has no record, like those of earlier releases.</summary>
    public async Task AfterRestoreAsync(CancellationToken ct)
    {
        (await UseAsync(Leaver, ct)).OrThrow();
        (await UseAsync(Newcomer, ct)).OrThrow();
        await Eventually.HoldsAsync(
            "the certificate without a record is listed",
            Eventually.Patience,
            async token =>
            {
                CommandResult list = await lab.ClusterAsync(
                    ["cert", "ls", "-f", $"name={Newcomer}", "--format", "{{.Origin}}"],
                    token
                );
                return list.Output == "unrecorded" ? null : list.Output + list.Errors;
            },
            ct
        );

        (await lab.ClusterAsync(["cert", "revoke", Newcomer], ct)).OrThrow();
        Assert.Contains("was revoked", (await UseAsync(Newcomer, ct)).Errors, StringComparison.Ordinal);
        (await UseAsync(Leaver, ct)).OrThrow();

        (await lab.ClusterAsync(["cert", "revoke", "--all", "--force"], ct)).OrThrow();
        Assert.Contains("was revoked", (await UseAsync(Leaver, ct)).Errors, StringComparison.Ordinal);
    }

    private string FileOf(string name) => Path.Combine(directory, $"{name}.pem");

    private async Task IssueAsync(string name, CancellationToken ct) =>
        (await lab.ClusterAsync(["cert", "issue", name, "-o", FileOf(name)], ct)).OrThrow();

    /// <summary>Calls the manager that also gets the revocations, so that it knows them when they return.</summary>
    private Task<CommandResult> UseAsync(string name, CancellationToken ct) =>
        lab.ClusterAsync(["--identity", FileOf(name), "--host", Lab.AddressOf(lab.Managers[0]), "cert", "whoami"], ct);
}
