using System.Collections.Immutable;
using Cluster.Cli.Volumes.Backups;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Backups.Catalog;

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

/// <summary>
/// The flags that name the files with a repository's credentials. They are files rather than secrets, because a
/// restore has no cluster yet.
/// </summary>
internal sealed class CredentialFlags
{
    private const int MaxBytes = 64 << 10;

    private readonly Dictionary<Credential, Option<string>> _options = Credential.All.ToDictionary(
        static credential => credential,
        static credential => new Option<string>(credential.Flag) { Description = $"File with {credential.Description}" }
    );

    public IEnumerable<Option> Options => Credential.All.Select(credential => _options[credential]);

    public string? PathOf(Credential credential, ParseResult flags) => flags.GetValue(_options[credential]);

    /// <summary>Returns the credentials that were given.</summary>
    public async Task<Dictionary<Credential, byte[]>> ReadGivenAsync(
        CliContext context,
        ParseResult flags,
        string address,
        CancellationToken ct
    )
    {
        Dictionary<Credential, byte[]> given = [];
        foreach (Credential credential in Credential.All)
        {
            if (PathOf(credential, flags) is not { } path)
            {
                continue;
            }

            if (!Credential.NeededFor(address).Contains(credential))
            {
                throw new CliException($"{credential.Flag} is for a repository that begins with {credential.Prefix}");
            }

            byte[] content = await InputFile.ReadAsync(context, path, MaxBytes, ct);
            if (content.AsSpan().Trim(" \t\r\n"u8).IsEmpty)
            {
                throw new CliException($"{credential.Flag} {path} is empty: it must contain {credential.Description}");
            }

            given[credential] = content;
        }

        return given;
    }

    /// <summary>Returns all credentials that the repository needs. A terminal is asked for the password.</summary>
    public async Task<Dictionary<Credential, byte[]>> ReadAllAsync(
        CliContext context,
        ParseResult flags,
        string address,
        CancellationToken ct
    )
    {
        Dictionary<Credential, byte[]> credentials = await ReadGivenAsync(context, flags, address, ct);
        bool mayAsk = context.IsInputTerminal && !credentials.ContainsKey(Credential.Password);
        if (mayAsk && context.ReadSecret($"Password of {address}: ") is { Length: > 0 } typed)
        {
            credentials[Credential.Password] = System.Text.Encoding.UTF8.GetBytes(typed);
        }

        Credential? missing = Credential.NeededFor(address).FirstOrDefault(one => !credentials.ContainsKey(one));
        return missing is null ? credentials : throw missing.Missing();
    }
}
