using System.Collections.Immutable;
using Cluster.Backups.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Catalog;

/// <summary>One of the things that open a repository.</summary>
/// <param name="File">The name under which a job gets it as a secret.</param>
/// <param name="Flag">The flag that names a file with it.</param>
/// <param name="SecretFlag">The flag that names a secret with it.</param>
/// <param name="Prefix">How the addresses begin that need it.</param>
/// <param name="Description">What it is.</param>
internal sealed record Credential(string File, string Flag, string SecretFlag, string Prefix, string Description)
{
    public static readonly Credential Password = new(
        BackupJobLayout.PasswordFile,
        "--password-file",
        "--password-secret",
        "",
        "the repository's password"
    )
    {
        SecretFlagAliases = ["--secret"],
    };

    public static readonly Credential S3Key = new(
        BackupJobLayout.S3KeyFile,
        "--s3-key-file",
        "--s3-key-secret",
        "s3:",
        "ACCESS_KEY:SECRET_KEY for S3"
    )
    {
        SecretFlagAliases = ["--s3-secret"],
    };

    public static readonly Credential SshKey = new(
        BackupJobLayout.SshKeyFile,
        "--ssh-key-file",
        "--ssh-key-secret",
        SftpAddress.Prefix,
        "the private SSH key for SFTP, without a passphrase"
    );

    public static readonly Credential HostKey = new(
        BackupJobLayout.HostKeyFile,
        "--host-key-file",
        "--host-key-secret",
        SftpAddress.Prefix,
        "the public key of the SFTP server, as ssh-keyscan prints it"
    );

    /// <summary>See <see cref="ResticSettings"/>. It is the only one that no repository needs.</summary>
    public static readonly Credential Settings = new(
        BackupJobLayout.SettingsFile,
        "--restic-env-file",
        "--restic-env-secret",
        "",
        "variables and options for restic, one NAME=VALUE per line"
    );

    public static readonly ImmutableArray<Credential> All = [Password, S3Key, SshKey, HostKey, Settings];

    /// <summary>The released spellings of <see cref="SecretFlag"/>.</summary>
    public ImmutableArray<string> SecretFlagAliases { get; private init; } = [];

    /// <summary>For a message of the engine, which does not know where the credential came from.</summary>
    public string Flags => $"{Flag} or {SecretFlag}";

    public static IEnumerable<Credential> NeededFor(string address) => UsedBy(address, hasSettings: false);

    public static IEnumerable<Credential> UsedBy(string address, bool hasSettings) =>
        All.Where(credential => credential.Fits(address) && (credential != Settings || hasSettings));

    /// <summary>Reads what a repository needs from the directory in which a job gets its secrets.</summary>
    public static Dictionary<Credential, byte[]> ReadSecrets(string location, string directory) =>
        UsedBy(location, hasSettings: System.IO.File.Exists(Path.Combine(directory, Settings.File)))
            .ToDictionary(static one => one, one => System.IO.File.ReadAllBytes(Path.Combine(directory, one.File)));

    /// <summary>Returns the repository as jobs use it.</summary>
    /// <param name="address">The repository's address.</param>
    /// <param name="secrets">The names of the secrets with its credentials.</param>
    public static BackupRepository RepositoryOf(string address, IReadOnlyDictionary<Credential, string> secrets)
    {
        string password = secrets.GetValueOrDefault(Password)
            ?? throw new CliException(
                $"{Password.SecretFlag} is missing: it names the secret with {Password.Description}; give it, or {Password.Flag}"
            );
        return new(address, password, secrets.GetValueOrDefault(S3Key, ""), VolumeSnapshotNames.ResticImage)
        {
            SshKeySecret = secrets.GetValueOrDefault(SshKey, ""),
            HostKeySecret = secrets.GetValueOrDefault(HostKey, ""),
            SettingsSecret = secrets.GetValueOrDefault(Settings, ""),
        };
    }

    public bool Fits(string address) => address.StartsWith(Prefix, StringComparison.Ordinal);

    public CliException Missing() => new($"{Flag} is missing: it names a file with {Description}");
}
