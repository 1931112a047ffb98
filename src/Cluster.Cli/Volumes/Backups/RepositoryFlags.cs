using Cluster.Backups.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Volumes.Backups;

/// <summary>The flags that name a repository and its secrets.</summary>
internal sealed class RepositoryFlags
{
    private readonly Option<string> _address;

    private readonly Option<string> _secret = new("--secret")
    {
        Description = "Secret that contains the password that encrypts the repository",
    };

    private readonly Option<string> _s3Secret = new("--s3-secret")
    {
        Description = "Secret that contains ACCESS_KEY:SECRET_KEY for S3",
    };

    private readonly Option<string> _sshKeySecret = new("--ssh-key-secret")
    {
        Description = "Secret that contains the private SSH key for SFTP, without a passphrase",
    };

    private readonly Option<string> _hostKeySecret = new("--host-key-secret")
    {
        Description = "Secret that contains the public key of the SFTP server, as ssh-keyscan prints it",
    };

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

    public IEnumerable<Option> Options => [_address, _secret, _s3Secret, _sshKeySecret, _hostKeySecret, _image];

    public string? AddressOf(ParseResult flags) => flags.GetValue(_address);

    /// <param name="flags">The command line.</param>
    /// <param name="usual">Supplies what the flags leave open, or is null.</param>
    /// <param name="whyNoDefault">Completes the error for a missing address.</param>
    public BackupRepository Read(ParseResult flags, BackupRepository? usual, string whyNoDefault)
    {
        string address = AddressOf(flags)
            ?? usual?.Address
            ?? throw new CliException($"{_address.Name} is missing, and {whyNoDefault}");
        string secret = flags.GetValue(_secret)
            ?? usual?.Secret
            ?? throw new CliException("--secret is missing: it names the secret with the repository's password");
        string s3Secret = flags.GetValue(_s3Secret) ?? usual?.S3Secret ?? "";
        string image = flags.GetValue(_image) ?? usual?.Image ?? VolumeSnapshotNames.ResticImage;
        return new BackupRepository(address, secret, s3Secret, image)
        {
            SshKeySecret = flags.GetValue(_sshKeySecret) ?? usual?.SshKeySecret ?? "",
            HostKeySecret = flags.GetValue(_hostKeySecret) ?? usual?.HostKeySecret ?? "",
        };
    }
}
