using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Cli.Backups;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Volumes.Backups;

/// <summary>The flags that name a repository and its credentials.</summary>
internal sealed class RepositoryFlags
{
    private readonly Option<string> _address;
    private readonly CredentialFlags _credentials = new();

    private readonly Option<string> _image = new("--image")
    {
        Description =
            "Image that contains restic and a shell, such as restic/restic "
            + "(default: the restic that the node has installed)",
    };

    /// <param name="addressFlag">The flag that names the repository.</param>
    /// <param name="defaultText">Says which repository is used without that flag, or is empty.</param>
    public RepositoryFlags(string addressFlag, string defaultText = "")
    {
        _address = new Option<string>(addressFlag)
        {
            Description =
                "Repository: /DIRECTORY on the node, nfs://SERVER/EXPORT, s3:https://SERVER/BUCKET, "
                + $"or sftp:USER@SERVER:/PATH{defaultText}",
        };
    }

    public IEnumerable<Option> Options => [_address, .. _credentials.Options, _image];

    public string? AddressOf(ParseResult flags) => S3Address.WithoutLogin(flags.GetValue(_address));

    /// <param name="context">Reads the files.</param>
    /// <param name="flags">The command line.</param>
    /// <param name="usual">Supplies what the flags leave open, or is null.</param>
    /// <param name="whyNoDefault">Completes the error for a missing address.</param>
    /// <param name="secrets">Stores the credentials that are given as files.</param>
    /// <param name="ct">Cancels the calls.</param>
    public async Task<BackupRepository> ReadAsync(
        CliContext context,
        ParseResult flags,
        BackupRepository? usual,
        string whyNoDefault,
        CredentialSecrets secrets,
        CancellationToken ct
    )
    {
        string address = AddressOf(flags)
            ?? usual?.Address
            ?? throw new CliException($"{_address.Name} is missing, and {whyNoDefault}");
        Dictionary<Credential, string> names = await _credentials.StoreGivenAsync(context, flags, address, secrets, ct);
        if (usual is not null)
        {
            names.TryAdd(Credential.Password, usual.Secret);
            names.TryAdd(Credential.S3Key, usual.S3Secret);
            names.TryAdd(Credential.SshKey, usual.SshKeySecret);
            names.TryAdd(Credential.HostKey, usual.HostKeySecret);
            names.TryAdd(Credential.Settings, usual.SettingsSecret);
        }

        string image = flags.GetValue(_image) ?? usual?.Image ?? VolumeSnapshotNames.ResticImage;
        return Credential.RepositoryOf(address, names) with { Image = image };
    }
}
