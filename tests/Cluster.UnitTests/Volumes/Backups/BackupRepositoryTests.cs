using Cluster.Backups.Volumes;
using Cluster.Client.CommandLine;
using Cluster.Model.Specs;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

public sealed class BackupRepositoryTests
{
    [Theory]
    [InlineData("/backups", "", "")]
    [InlineData("nfs://nas/export/backups?vers=4.2", "", "")]
    [InlineData("s3:https://s3.example.com/backups", "key", "")]
    [InlineData("sftp:backup@nas:/srv/backups", "", "ssh")]
    public void A_backup_job_is_valid_and_tells_its_repository(string address, string s3Key, string sshKey)
    {
        BackupRepository repository = new(address, "password", s3Key, VolumeSnapshotNames.ResticImage)
        {
            SshKeySecret = sshKey,
            HostKeySecret = sshKey.Length > 0 ? "host" : "",
        };

        ServiceSpec job = repository.Backup("backup-db", "db", new() { Keep = ["--keep-last=2"] });

        Assert.Null(ServiceSpecValidator.Validate(job));
        Assert.Equal(repository, BackupRepository.Of(job));
        Assert.Equal(VolumeSnapshotNames.Subpath, job.Container.Mounts[0].Subpath);
        AssertRefused(repository with { S3Secret = s3Key.Length > 0 ? "" : "key" }, "--s3-key-secret");
        AssertRefused(repository with { HostKeySecret = sshKey.Length > 0 ? "" : "host" }, "--host-key-secret");
    }

    [Theory]
    [InlineData("sftp:backup@nas.example:/srv", "nas.example", 22)]
    [InlineData("sftp://backup@nas:2222//srv", "nas", 2222)]
    [InlineData("sftp://backup@[::1]:2222/srv", "::1", 2222)]
    public void Reads_both_notations_of_SFTP(string address, string host, int port) =>
        Assert.Equal(new SftpAddress("backup", host, port), SftpAddress.Parse(address));

    [Theory]
    [InlineData("sftp:nas:/srv")]
    [InlineData("sftp:backup@nas")]
    [InlineData("sftp:backup@-v:/srv")]
    [InlineData("sftp:back up@nas:/srv")]
    [InlineData("sftp://backup@nas:99999//srv")]
    public void Refuses_an_invalid_SFTP_address(string address) =>
        Assert.Throws<CliException>(() => SftpAddress.Parse(address));

    private static void AssertRefused(BackupRepository repository, string flag) =>
        Assert.StartsWith(
            flag,
            Assert.Throws<CliException>(() => repository.Backup("job", "db", new())).Message,
            StringComparison.Ordinal
        );
}
