using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Volumes.Backups;

/// <summary>A repository of restic, and the jobs that work on it. Each volume is a host in it, with one path.</summary>
/// <param name="Address">A directory of the node, nfs://SERVER/EXPORT, or s3:URL.</param>
/// <param name="Secret">The name of the secret with the repository's password.</param>
/// <param name="S3Secret">The name of the secret with ACCESS_KEY:SECRET_KEY, or empty.</param>
/// <param name="Image">An image with restic and a shell.</param>
internal sealed record BackupRepository(string Address, string Secret, string S3Secret, string Image)
{
    public const string VolumeLabel = VolumeSnapshotNames.BackupLabel, Data = "/data";

    private const string AddressLabel = "cluster.backup.to", Mounted = "/repository", Nfs = "nfs://", S3 = "s3:";
    private const string PasswordFile = "restic-password", KeyFile = "s3-key";

    /// <summary>Without keys, restic would ask the machine's cloud for some.</summary>
    private const string ReadKeys = $"""
        IFS=: read -r id key </run/secrets/{KeyFile} || true
        if [ -z "$id" ] || [ -z "$key" ]; then echo 'the S3 secret is not ACCESS_KEY:SECRET_KEY' >&2; exit 1; fi
        export AWS_ACCESS_KEY_ID="$id" AWS_SECRET_ACCESS_KEY="$key"

        """;

    /// <summary>The same path is another directory on each node.</summary>
    public bool IsDirectory => Address.StartsWith('/');

    private bool IsS3 => Address.StartsWith(S3, StringComparison.Ordinal);

    /// <summary>Reads the repository from the spec of a backup job.</summary>
    public static BackupRepository Of(ServiceSpec job) => new(
        job.Labels.Get(AddressLabel) ?? "", NameOf(job, PasswordFile), NameOf(job, KeyFile), job.Container.Image);

    /// <summary>A job that saves a snapshot of the volume, wherever that is, and then forgets old backups.</summary>
    /// <param name="name">The service's name.</param>
    /// <param name="volume">The volume.</param>
    /// <param name="keep">The options of restic's forget. Empty keeps everything.</param>
    public ServiceSpec Backup(string name, string volume, IReadOnlyList<string> keep)
    {
        // Each run sees new inodes, so only size and time tell restic what has changed.
        const string script = $"""
            volume=$1; shift
            restic cat config >/dev/null 2>/tmp/why || restic init || (cat /tmp/why >&2; exit 1)
            restic unlock --quiet
            restic backup --host "$volume" --ignore-inode {Data}
            [ $# = 0 ] || restic forget --quiet --host "$volume" --prune "$@"
            """;
        Mount snapshot = new()
        {
            Type = MountType.Volume, Source = volume, Target = Data, ReadOnly = true, IsExternal = true,
            Subpath = VolumeSnapshotNames.Subpath,
        };
        return Job(name, script, [volume, .. keep], [snapshot]) with
        {
            Labels = Labels.From([new(VolumeLabel, volume), new(AddressLabel, Address)]),
        };
    }

    public ServiceSpec List(string name, string? volume) =>
        Job(name, "restic snapshots --json --no-lock \"$@\"", volume is null ? [] : ["--host", volume], []);

    public ServiceSpec Restore(string name, string volume, string backup, string newVolume) => Job(
        name, $"restic restore --no-lock --host \"$1\" --path {Data} --target / -- \"$2\"", [volume, backup],
        [new Mount { Type = MountType.Volume, Source = newVolume, Target = Data, NoCopy = true }]);

    private static string NameOf(ServiceSpec job, string file) =>
        job.Container.Secrets.FirstOrDefault(secret => secret.Target.EndsWith(file, StringComparison.Ordinal))?.Name
            ?? "";

    private ServiceSpec Job(string name, string script, string[] arguments, Mount[] mounts)
    {
        if (IsS3 != (S3Secret.Length > 0))
            throw new CliException(
                IsS3 ? "--s3-secret is missing: S3 needs a key" : "--s3-secret is for an address that begins with s3:");
        (string Name, string File)[] secrets = IsS3
            ? [(Secret, PasswordFile), (S3Secret, KeyFile)]
            : [(Secret, PasswordFile)];
        return new ServiceSpec
        {
            Name = name,
            Mode = ServiceMode.ReplicatedJob,
            Restart = new RestartPolicy { Condition = RestartCondition.None },
            Container = new ContainerSpec
            {
                Image = Image,
                Command = ["/bin/sh", "-ec", (IsS3 ? ReadKeys : "") + script, "backup"],
                Args = [.. arguments],
                Env =
                [
                    $"RESTIC_REPOSITORY={(IsS3 ? Address : Mounted)}",
                    $"RESTIC_PASSWORD_FILE=/run/secrets/{PasswordFile}",
                    "RESTIC_CACHE_DIR=/tmp/cache",
                ],
                Mounts = IsS3 ? [.. mounts] : [.. mounts, RepositoryMount()],
                Secrets =
                [
                    .. secrets.Select(static secret =>
                        SecretReferenceSyntax.Parse(SecretKind.Secret, $"source={secret.Name},target={secret.File}")
                            .OrFail()),
                ],
            },
        };
    }

    private Mount RepositoryMount()
    {
        if (IsDirectory) return new Mount { Type = MountType.Bind, Source = Address.TrimEnd('/'), Target = Mounted };
        if (!Address.StartsWith(Nfs, StringComparison.Ordinal)
            || !Uri.TryCreate(Address, UriKind.Absolute, out Uri? share))
            throw new CliException($"'{Address}' is not a valid backup repository: give /DIRECTORY, nfs://SERVER/EXPORT or "
                + "s3:https://SERVER/BUCKET");
        string options = string.Join(',',
            [$"addr={share.IdnHost}", .. share.Query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries)]);
        return new Mount
        {
            Type = MountType.Volume,
            Source = "backup-repository",
            Target = Mounted,
            Storage = VolumeStorage.Parse(
                ["type=nfs", $"o={options}", $"device=:{Uri.UnescapeDataString(share.AbsolutePath)}"]).OrFail(),
        };
    }
}
