using System.Buffers.Binary;
using System.Security.Cryptography;
using Cluster.Age;
using Cluster.Api.Storage;
using Cluster.UnitTests.Cli.Fakes;
using Google.Protobuf;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>Backups, encrypted unless somebody insists.</summary>
public sealed class BackupCommandTests : IAsyncLifetime
{
    private const string Identity = $"# somebody's\n{AgeKeys.Identity}\n";

    private static readonly DateTime Taken = new(2026, 3, 4, 5, 6, 7, DateTimeKind.Utc);

    private readonly string _directory = Directory.CreateTempSubdirectory("cli-").FullName;
    private FakeDaemon _daemon = null!;

    private string BackupPath => Path.Combine(_directory, "b");

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Backup = BackupOf("cluster-1");
    }

    public async Task DisposeAsync()
    {
        await _daemon.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Writes_a_backup_that_is_whole_or_none()
    {
        Assert.Equal(BackupPath + "\n", await _daemon.OkAsync("backup", "create", "--plain", BackupPath));
        string[] inspect = ["backup", "inspect", "--format", "{{.Cluster}} {{.Rows}} {{.Encrypted}} {{.Taken}}", BackupPath];
        Assert.Equal("cluster-1 3 false 2026-03-04T05:06:07.0000000Z\n", await _daemon.OkAsync(inspect));
        Assert.Equal(_daemon.Control.Backup, await File.ReadAllBytesAsync(BackupPath));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(BackupPath));
        Assert.Contains("exists", await _daemon.FailAsync("backup", "create", "--plain", BackupPath), StringComparison.Ordinal);

        _daemon.Control.Backup = BackupOf("cluster-1")[..^1];
        string second = BackupPath + "2";
        Assert.Contains("damaged", await _daemon.FailAsync("backup", "create", "--recipient", AgeKeys.Recipient, second), StringComparison.Ordinal);
        Assert.Equal([BackupPath], Directory.GetFiles(_directory));
    }

    [Fact]
    public async Task Writes_to_standard_output_for_a_dash()
    {
        Assert.StartsWith("CLSTRSNP", await _daemon.OkAsync("backup", "create", "--plain", "-"), StringComparison.Ordinal);
        Assert.False(File.Exists("-"));
    }

    [Theory]
    [InlineData("name a backup file, or a repository", "restore")]
    [InlineData("--dry-run requires --from", "restore", "--dry-run", "file")]
    [InlineData("--password-file is missing", "restore", "--from", "/backups")]
    [InlineData("OLD=NEW", "restore", "--from", "/backups", "--map", "w1")]
    [InlineData("at least 1", "restore", "--from", "/backups", "--nodes", "0")]
    [InlineData("--s3-key-file is for a repository that begins with s3:", "ls", "--from", "/backups", "--s3-key-file", "key")]
    [InlineData("--keep-daily 0: must be", "schedule", "--to", "/backups", "--keep-daily", "0")]
    [InlineData("no backup is scheduled", "run")]
    public async Task Refuses_flags_that_do_not_fit(string problem, params string[] arguments) =>
        Assert.Contains(problem, await _daemon.FailAsync(["backup", .. arguments]), StringComparison.Ordinal);

    [Fact]
    public async Task Says_on_a_terminal_that_the_file_has_no_volumes()
    {
        _daemon.IsTerminal = true;
        CliResult result = await _daemon.RunAsync("backup", "create", "--plain", BackupPath);
        Assert.Equal((0, BackupPath + "\n"), (result.ExitCode, result.Output));
        Assert.Contains("contains no volumes and no images: 'cluster backup schedule'", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Encrypts_with_a_passphrase_that_is_typed_twice()
    {
        _daemon.IsInputTerminal = true;
        _daemon.Secret = "correct horse\ncorrect horse";
        await _daemon.OkAsync("backup", "create", BackupPath);
        byte[] file = await File.ReadAllBytesAsync(BackupPath);
        Assert.True(file.AsSpan().StartsWith("age-encryption.org/v1\n-> scrypt "u8));
        Assert.Equal(-1, file.AsSpan().IndexOf("cluster-1"u8));
        Assert.Equal("cluster-1 true\n", await _daemon.OkAsync("backup", "inspect", "--format", "{{.Cluster}} {{.Encrypted}}", BackupPath));

        _daemon.Secret = "correct horse\ncorrect hose";
        Assert.Contains("the passphrases do not match", await _daemon.FailAsync("backup", "create", BackupPath + "2"), StringComparison.Ordinal);
        _daemon.Secret = "\n\n";
        Assert.Contains("is empty", await _daemon.FailAsync("backup", "create", BackupPath + "2"), StringComparison.Ordinal);
        Assert.Equal([BackupPath], Directory.GetFiles(_directory));
    }

    [Fact]
    public async Task Encrypts_for_recipients_and_restores_with_the_key_of_one()
    {
        string identity = await WriteAsync("key", Identity);
        await _daemon.OkAsync("backup", "create", "--recipient", AgeKeys.Recipient, "-r", AgeKeys.OtherRecipient, BackupPath);
        Assert.Contains("give --age-key-file FILE", await _daemon.FailAsync("backup", "restore", BackupPath), StringComparison.Ordinal);
        await _daemon.OkAsync("backup", "restore", "--identity", identity, BackupPath);
        Assert.Equal(_daemon.Control.Backup, _daemon.Node.Restored);
    }

    [Fact]
    public async Task Tells_the_daemon_nothing_of_a_backup_that_does_not_open()
    {
        string right = await WriteAsync("right", "correct horse\n"), wrong = await WriteAsync("wrong", "correct hose\n");
        byte[] file = Encrypted("correct horse");
        await File.WriteAllBytesAsync(BackupPath, file);
        await RefusesAsync("incorrect passphrase for", "--passphrase-file", wrong);
        await RefusesAsync("no terminal to prompt on: give --passphrase-file");
        await RefusesAsync("encrypted with a passphrase: leave out --age-key-file", "--identity", await WriteAsync("key", Identity));

        await File.WriteAllBytesAsync(BackupPath, file[..^1]);
        await RefusesAsync("cannot be opened: it is truncated or was modified", "--passphrase-file", right);
        file[^20] ^= 1;
        await File.WriteAllBytesAsync(BackupPath, file);
        await RefusesAsync("cannot be opened: it is truncated or was modified", "--passphrase-file", right);
        await File.WriteAllBytesAsync(BackupPath, file[..50]);
        await RefusesAsync("cannot be opened: it is truncated", "--passphrase-file", right);
        await File.WriteAllBytesAsync(BackupPath, _daemon.Control.Backup);
        await RefusesAsync("is not encrypted: if you expect that, leave out", "--passphrase-file", right);
        Assert.Equal(4, Directory.GetFiles(_directory).Length);
    }

    [Theory]
    [InlineData("there is no terminal to ask for a passphrase: give --recipient, --passphrase-file or --plain")]
    [InlineData("give one of --recipient, --passphrase-file and --plain", "--plain", "--passphrase-file", "-")]
    [InlineData("--recipient age1nszdmz is mistyped", "--recipient", "age1nszdmz")]
    [InlineData("--recipient: a public key is expected", "--recipient", AgeKeys.Identity)]
    [InlineData("expected a single line", "--passphrase-file", "-")]
    public async Task Refuses_to_write_before_it_is_clear_who_may_read(string problem, params string[] flags)
    {
        _daemon.Input = "one\ntwo\n";
        string error = await _daemon.FailAsync(["backup", "create", .. flags, BackupPath]);
        Assert.Contains(problem, error, StringComparison.Ordinal);
        Assert.DoesNotContain("SECRET", error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_directory));
    }

    [Theory]
    [InlineData("nothing at all, but long enough to be a backup of a cluster", "is not a cluster backup")]
    [InlineData("short", "truncated")]
    [InlineData("age-encryption.org/v2\n", "its version is not")]
    public async Task Refuses_what_is_no_backup(string content, string problem)
    {
        await File.WriteAllTextAsync(BackupPath, content);
        Assert.Contains(problem, await _daemon.FailAsync("backup", "inspect", BackupPath), StringComparison.Ordinal);
        Assert.Contains(problem, await _daemon.FailAsync("backup", "restore", BackupPath), StringComparison.Ordinal);
    }

    private async Task RefusesAsync(string problem, params string[] flags)
    {
        Assert.Contains(problem, await _daemon.FailAsync(["backup", "restore", .. flags, BackupPath]), StringComparison.Ordinal);
        Assert.Null(_daemon.Node.Restored);
    }

    private async Task<string> WriteAsync(string name, string content)
    {
        string path = Path.Combine(_directory, name);
        await File.WriteAllTextAsync(path, content);
        return path;
    }

    /// <summary>As 'backup create' does it, but for a passphrase that is cheap to try.</summary>
    private byte[] Encrypted(string passphrase)
    {
        using MemoryStream file = new();
        using AgeWriter writer = new(file, [new Passphrase(passphrase, workFactor: 1)]);
        writer.Write(_daemon.Control.Backup);
        writer.Finish();
        return file.ToArray();
    }

    public static byte[] BackupOf(string cluster)
    {
        SnapshotHeader description = new() { Format = 1, ClusterId = cluster, Rows = 3, ClusterTimeTicks = 1, TakenTicks = Taken.Ticks };
        byte[] header = description.ToByteArray();
        byte[] content = new byte[12 + header.Length + 32];
        "CLSTRSNP"u8.CopyTo(content);
        BinaryPrimitives.WriteUInt32LittleEndian(content.AsSpan(8), (uint)header.Length);
        header.CopyTo(content.AsSpan(12));
        SHA256.HashData(content.AsSpan(0, content.Length - 32), content.AsSpan(content.Length - 32));
        return content;
    }
}
