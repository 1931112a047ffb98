using System.Collections.Immutable;
using Cluster.Backups.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Catalog;

/// <summary>One of the things that open a repository.</summary>
/// <param name="File">The name under which a job gets it as a secret.</param>
/// <param name="Flag">The flag that names a file with it.</param>
/// <param name="Prefix">How the addresses begin that need it.</param>
/// <param name="Description">What it is.</param>
internal sealed record Credential(string File, string Flag, string Prefix, string Description)
{
    public static readonly Credential Password = new(
        BackupScripts.PasswordFile,
        "--password-file",
        "",
        "the repository's password"
    );

    public static readonly Credential S3Key = new(
        BackupScripts.S3KeyFile,
        "--s3-key-file",
        "s3:",
        "ACCESS_KEY:SECRET_KEY for S3"
    );

    public static readonly Credential SshKey = new(
        BackupScripts.SshKeyFile,
        "--ssh-key-file",
        SftpAddress.Prefix,
        "the private SSH key for SFTP, without a passphrase"
    );

    public static readonly Credential HostKey = new(
        BackupScripts.HostKeyFile,
        "--host-key-file",
        SftpAddress.Prefix,
        "the public key of the SFTP server, as ssh-keyscan prints it"
    );

    public static readonly ImmutableArray<Credential> All = [Password, S3Key, SshKey, HostKey];

    public static IEnumerable<Credential> NeededFor(string address) =>
        All.Where(credential => address.StartsWith(credential.Prefix, StringComparison.Ordinal));

    /// <summary>Returns the repository as jobs use it.</summary>
    /// <param name="address">The repository's address.</param>
    /// <param name="secrets">The names of the secrets with its credentials.</param>
    public static BackupRepository RepositoryOf(string address, IReadOnlyDictionary<Credential, string> secrets) =>
        new(address, secrets[Password], secrets.GetValueOrDefault(S3Key, ""), VolumeSnapshotNames.ResticImage)
        {
            SshKeySecret = secrets.GetValueOrDefault(SshKey, ""),
            HostKeySecret = secrets.GetValueOrDefault(HostKey, ""),
        };

    public CliException Missing() => new($"{Flag} is missing: it names a file with {Description}");
}
