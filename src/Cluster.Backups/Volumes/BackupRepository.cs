using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Volumes;

/// <summary>A repository of restic, and the jobs that work on it. Each volume is a host in it, with one path.</summary>
/// <param name="Address">A directory of the node, nfs://SERVER/EXPORT, s3:URL, or sftp:USER@SERVER:/PATH.</param>
/// <param name="Secret">The name of the secret with the repository's password.</param>
/// <param name="S3Secret">The name of the secret with ACCESS_KEY:SECRET_KEY, or empty.</param>
/// <param name="Image">An image with restic and a shell.</param>
internal sealed record BackupRepository(string Address, string Secret, string S3Secret, string Image)
{
    public const string VolumeLabel = VolumeSnapshotNames.BackupLabel;
    public const string AddressLabel = Model.Backups.BackupLabels.Address;

    private const string Nfs = "nfs://";
    private const string S3 = "s3:";

    /// <summary>The name of the secret with the private key for SFTP, or empty.</summary>
    public string SshKeySecret { get; init; } = "";

    /// <summary>The name of the secret with the public keys of the SFTP server, or empty.</summary>
    public string HostKeySecret { get; init; } = "";

    /// <summary>The same path is another directory on each node.</summary>
    public bool IsDirectory => Address.StartsWith('/');

    public bool IsS3 => Address.StartsWith(S3, StringComparison.Ordinal);

    public bool IsSftp => Address.StartsWith(SftpAddress.Prefix, StringComparison.Ordinal);

    public bool IsMounted => !IsS3 && !IsSftp;

    /// <summary>Reads the repository from the spec of a backup job.</summary>
    public static BackupRepository Of(ServiceSpec job) =>
        new(
            job.Labels.Get(AddressLabel) ?? "",
            NameOf(job, BackupScripts.PasswordFile),
            NameOf(job, BackupScripts.S3KeyFile),
            job.Container.Image
        )
        {
            SshKeySecret = NameOf(job, BackupScripts.SshKeyFile),
            HostKeySecret = NameOf(job, BackupScripts.HostKeyFile),
        };

    /// <summary>A job that saves a snapshot of the volume, wherever that is, and then forgets old backups.</summary>
    public ServiceSpec Backup(string name, string volume, BackupSettings settings)
    {
        Mount snapshot = new()
        {
            Type = MountType.Volume,
            Source = volume,
            Target = BackupScripts.Data,
            ReadOnly = true,
            IsExternal = true,
            Subpath = VolumeSnapshotNames.Subpath,
        };
        if (settings.ViewPath is { } view)
        {
            snapshot = new Mount
            {
                Type = MountType.Bind,
                Source = view,
                Target = BackupScripts.Data,
                ReadOnly = true,
            };
        }

        ServiceSpec job = Job(name, BackupScripts.Backup, [volume, .. settings.Keep], [snapshot], settings.Timeout);
        List<string> variables = [.. job.Container.Env, $"{BackupScripts.SeriesVariable}={settings.Series}"];
        if (settings.Tags.Count > 0)
        {
            variables.Add($"{BackupScripts.TagsVariable}={string.Join(',', settings.Tags)}");
        }

        return job with
        {
            Labels = Labels.From([new(VolumeLabel, volume), new(AddressLabel, Address)]),
            Container = job.Container with { Env = [.. variables] },
        };
    }

    /// <summary>A job that runs a script after <see cref="BackupScripts.Prelude"/>.</summary>
    /// <param name="name">The service's name.</param>
    /// <param name="script">The shell script.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="mounts">What it needs besides the repository.</param>
    /// <param name="timeout">Zero means no limit.</param>
    /// <exception cref="CliException">The address is invalid, or the secrets do not fit it.</exception>
    public ServiceSpec Job(
        string name,
        string script,
        IReadOnlyList<string> arguments,
        IReadOnlyList<Mount> mounts,
        TimeSpan timeout
    )
    {
        List<string> variables =
        [
            $"RESTIC_REPOSITORY={(IsMounted ? BackupScripts.Repository : Address)}",
            $"RESTIC_PASSWORD_FILE=/run/secrets/{BackupScripts.PasswordFile}",
            "RESTIC_CACHE_DIR=/tmp/cache",
            BackupJobs.TimeoutSetting(timeout),
        ];
        if (IsSftp)
        {
            variables.Add($"{BackupScripts.SftpVariable}={SftpAddress.Parse(Address).SshCommand}");
        }

        return new ServiceSpec
        {
            Name = name,
            Mode = ServiceMode.ReplicatedJob,
            Restart = new RestartPolicy { Condition = RestartCondition.None },
            Container = new ContainerSpec
            {
                Image = Image,
                Command = BackupJobs.CommandOf(script),
                Args = [.. arguments],
                Env = [.. variables],
                Mounts = IsMounted ? [.. mounts, RepositoryMount()] : [.. mounts],
                Secrets = Secrets(),
                StopGracePeriod = BackupJobs.StopGracePeriod,
            },
        };
    }

    /// <summary>Returns the name of the secret that a job gets as this file, or an empty string.</summary>
    public static string NameOf(ServiceSpec job, string file) =>
        job.Container.Secrets.FirstOrDefault(secret => secret.Target.EndsWith(file, StringComparison.Ordinal))?.Name
        ?? "";

    private static SecretReference Reference(string secret, string file) =>
        SecretReferenceSyntax.Parse(SecretKind.Secret, $"source={secret},target={file}").OrFail();

    private ValueList<SecretReference> Secrets()
    {
        List<SecretReference> secrets = [Reference(Secret, BackupScripts.PasswordFile)];
        Add(S3Secret, BackupScripts.S3KeyFile, "--s3-secret", S3, "S3 needs a key");
        Add(SshKeySecret, BackupScripts.SshKeyFile, "--ssh-key-secret", SftpAddress.Prefix, "SFTP needs a private key");
        Add(
            HostKeySecret,
            BackupScripts.HostKeyFile,
            "--host-key-secret",
            SftpAddress.Prefix,
            "SFTP needs the server's public key, which ssh-keyscan prints"
        );
        return [.. secrets];

        void Add(string secret, string file, string flag, string prefix, string need)
        {
            bool isNeeded = Address.StartsWith(prefix, StringComparison.Ordinal);
            if (isNeeded && secret.Length == 0)
            {
                throw new CliException($"{flag} is missing: {need}");
            }

            if (!isNeeded && secret.Length > 0)
            {
                throw new CliException($"{flag} is for an address that begins with {prefix}");
            }

            if (isNeeded)
            {
                secrets.Add(Reference(secret, file));
            }
        }
    }

    private Mount RepositoryMount()
    {
        if (IsDirectory)
        {
            return new Mount { Type = MountType.Bind, Source = Address.TrimEnd('/'), Target = BackupScripts.Repository };
        }

        if (!Address.StartsWith(Nfs, StringComparison.Ordinal) || !Uri.TryCreate(Address, UriKind.Absolute, out Uri? share))
        {
            throw new CliException(
                $"'{Address}' is not a valid backup repository: give /DIRECTORY, nfs://SERVER/EXPORT, "
                    + "s3:https://SERVER/BUCKET or sftp:USER@SERVER:/PATH"
            );
        }

        string[] given = share.Query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries);
        string options = string.Join(',', [$"addr={share.IdnHost}", .. given]);
        string device = Uri.UnescapeDataString(share.AbsolutePath);
        return new Mount
        {
            Type = MountType.Volume,
            Source = "backup-repository",
            Target = BackupScripts.Repository,
            Storage = VolumeStorage.Parse(["type=nfs", $"o={options}", $"device=:{device}"]).OrFail(),
        };
    }
}
