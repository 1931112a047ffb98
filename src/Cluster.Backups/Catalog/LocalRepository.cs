using System.Diagnostics;
using System.Text;
using Cluster.Backups.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Catalog;

/// <summary>
/// Works on a repository with this machine's restic, so it needs no cluster. The credentials are in a private
/// directory in memory until it is disposed. Failures are <see cref="CliException"/>s.
/// </summary>
internal sealed class LocalRepository : IDisposable
{
    /// <summary>How long a command that has failed or is interrupted tries to remove its lock.</summary>
    public static readonly TimeSpan UnlockTimeout = TimeSpan.FromSeconds(20);

    private const string Memory = "/dev/shm";
    private const int MaxTriesToExpire = 12;

    private static readonly TimeSpan OpenTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LockRetryPeriod = TimeSpan.FromSeconds(5);

    private readonly CliContext _context;
    private readonly string _address;
    private readonly string _directory;
    private readonly List<string> _options = [];
    private readonly Dictionary<string, string> _variables = [];

    /// <param name="context">Supplies the time and the environment.</param>
    /// <param name="address">What users call the repository.</param>
    /// <param name="location">Where restic finds it. In a job, a directory is mounted elsewhere.</param>
    /// <param name="credentials">All that the repository needs.</param>
    public LocalRepository(
        CliContext context,
        string address,
        string location,
        IReadOnlyDictionary<Credential, byte[]> credentials
    )
    {
        // Other systems have no directory in memory for the credentials.
        if (!OperatingSystem.IsLinux())
        {
            throw new CliException($"only a Linux machine can read {address} directly: run this command on a node");
        }

        _context = context;
        _address = address;
        _directory = Path.Combine(Memory, $"cluster-backup-{context.Ids.Next():x}");
        Dictionary<string, byte[]> files = new() { ["password"] = credentials[Credential.Password] };
        _variables["RESTIC_REPOSITORY"] = location;
        _variables["RESTIC_PASSWORD_FILE"] = Path.Combine(_directory, "password");
        if (location.StartsWith(Credential.S3Key.Prefix, StringComparison.Ordinal))
        {
            UseS3Key(Encoding.UTF8.GetString(credentials[Credential.S3Key]));
        }
        else if (location.StartsWith(SftpAddress.Prefix, StringComparison.Ordinal))
        {
            string ssh = SftpAddress.Parse(location).SshCommand;
            _options.Add("--option=sftp.command=" + ssh.Replace("/tmp/", $"{_directory}/", StringComparison.Ordinal));
            files["key"] = [.. credentials[Credential.SshKey], (byte)'\n'];
            files["known_hosts"] = KnownHostsOf(Encoding.UTF8.GetString(credentials[Credential.HostKey]));
        }
        else if (!location.StartsWith('/'))
        {
            throw new CliException(
                $"'{address}' cannot be read from here: give /DIRECTORY, s3:https://SERVER/BUCKET or "
                    + "sftp:USER@SERVER:/PATH; mount an NFS share on each node, and give its directory"
            );
        }

        if (context.Environment("RESTIC_CACHE_DIR") is null)
        {
            _options.Add("--no-cache");
        }

        Directory.CreateDirectory(_directory, WholeFile.Private | UnixFileMode.UserExecute);
        foreach ((string name, byte[] content) in files)
        {
            File.WriteAllBytes(Path.Combine(_directory, name), content);
            File.SetUnixFileMode(Path.Combine(_directory, name), WholeFile.Private);
        }
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>Lists the repository, and gives up early if it does not respond at all.</summary>
    public async Task<BackupCatalog> OpenAsync(CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task<BackupCatalog> listing = ListAsync(ending.Token);
        try
        {
            // A long list takes long, too, so only a short question can tell that the server is silent.
            await Task.WhenAny(listing, Task.Delay(OpenTimeout / 4, _context.Time, ending.Token));
            if (!listing.IsCompleted)
            {
                await ReadAllAsync(["cat", "config"], ending.Token).WaitAsync(OpenTimeout, _context.Time, ct);
            }

            return await listing;
        }
        catch (TimeoutException)
        {
            throw new CliException($"the repository {_address} does not respond");
        }
        finally
        {
            await ending.CancelAsync();
            await ((Task)listing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async Task<BackupCatalog> ListAsync(CancellationToken ct)
    {
        byte[] json = await ReadAllAsync(["snapshots", "--json"], ct);
        return new BackupCatalog(VolumeBackup.ParseList(Encoding.UTF8.GetString(json)));
    }

    /// <summary>Returns the ids of restic's files of a type, such as <c>index</c>.</summary>
    public async Task<string[]> ListIdsAsync(string type, CancellationToken ct) =>
        Encoding
            .UTF8.GetString(await ReadAllAsync(["list", "--quiet", type], ct))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns the file of a snapshot that <see cref="WriteAsync"/> has made.</summary>
    public Task<byte[]> ReadAsync(VolumeBackup snapshot, string file, CancellationToken ct) =>
        ReadAllAsync(["dump", snapshot.Id, $"/{file}"], ct);

    /// <summary>Streams the file of a snapshot that <see cref="WriteAsync"/> has made.</summary>
    public async Task ReadAsync(
        VolumeBackup snapshot,
        string file,
        Func<Stream, Task> readAsync,
        CancellationToken ct
    ) => Require(await RunAsync(["dump", "--no-lock", snapshot.Id, $"/{file}"], writeAsync: null, readAsync, ct));

    /// <summary>Saves one file as a snapshot. The writer may be called again while the repository is locked.</summary>
    public async Task WriteAsync(
        string file,
        IEnumerable<string> tags,
        Func<Stream, Task> writeAsync,
        CancellationToken ct
    )
    {
        string[] arguments =
        [
            "backup",
            "--quiet",
            "--stdin",
            $"--stdin-filename={file}",
            $"--host={BackupCatalog.Host}",
            $"--tag={string.Join(',', tags)}",
        ];
        await RunLockingAsync(arguments, writeAsync, maxTries: int.MaxValue, ct);
    }

    /// <summary>Deletes snapshots and frees their space. Returns false if others keep the repository locked.</summary>
    public Task<bool> DeleteAsync(IEnumerable<VolumeBackup> snapshots, CancellationToken ct) =>
        RunLockingAsync(
            ["forget", "--quiet", "--prune", .. snapshots.Select(static snapshot => snapshot.Id)],
            writeAsync: null,
            MaxTriesToExpire,
            ct
        );

    /// <summary>Accepts the lines of ssh-keyscan, of known_hosts and of a .pub file.</summary>
    private static byte[] KnownHostsOf(string text)
    {
        StringBuilder known = new();
        foreach (string line in text.Split('\n'))
        {
            string[] words = line.Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries);
            int type = Array.FindLastIndex(words[..Math.Min(words.Length, 2)], IsKeyType);
            if (type >= 0 && type + 1 < words.Length)
            {
                known.AppendJoin(' ', BackupScripts.HostKeyAlias, words[type], words[type + 1]).Append('\n');
            }
        }

        return known.Length > 0
            ? Encoding.UTF8.GetBytes(known.ToString())
            : throw new CliException($"{Credential.HostKey.Flag} has no public key: use the output of ssh-keyscan");

        static bool IsKeyType(string word) =>
            word.StartsWith("ssh-", StringComparison.Ordinal) || word.StartsWith("ecdsa-", StringComparison.Ordinal);
    }

    private static Task IgnoreAsync(Stream output) => Task.CompletedTask;

    /// <summary>Without a key, restic would ask the metadata service of the machine's cloud for one.</summary>
    private void UseS3Key(string text)
    {
        if (text.Trim().Split(':', 2) is not [{ Length: > 0 } id, { Length: > 0 } key])
        {
            throw new CliException($"{Credential.S3Key.Flag} must contain ACCESS_KEY:SECRET_KEY");
        }

        _variables["AWS_ACCESS_KEY_ID"] = id;
        _variables["AWS_SECRET_ACCESS_KEY"] = key;
    }

    private async Task<byte[]> ReadAllAsync(string[] arguments, CancellationToken ct)
    {
        using MemoryStream content = new();
        Require(await RunAsync(["--no-lock", .. arguments], null, output => output.CopyToAsync(content, ct), ct));
        return content.ToArray();
    }

    private async Task<bool> RunLockingAsync(
        string[] arguments,
        Func<Stream, Task>? writeAsync,
        int maxTries,
        CancellationToken ct
    )
    {
        try
        {
            for (int tries = 0; tries < maxTries; tries++)
            {
                string? error = await RunAsync(arguments, writeAsync, IgnoreAsync, ct);
                if (error?.Contains("already locked", StringComparison.Ordinal) != true)
                {
                    Require(error);
                    return true;
                }

                Require(await RemoveStaleLocksAsync(ct));
                await Task.Delay(LockRetryPeriod, _context.Time, ct);
            }

            return false;
        }
        catch
        {
            // restic leaves its lock behind if it is killed, or interrupted just after it has taken it.
            using CancellationTokenSource limit = new(UnlockTimeout, _context.Time);
            await ((Task)RemoveStaleLocksAsync(limit.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>A lock is stale if its process has ended under this host name, or else after 30 minutes.</summary>
    private Task<string?> RemoveStaleLocksAsync(CancellationToken ct) =>
        RunAsync(["unlock", "--quiet"], writeAsync: null, IgnoreAsync, ct);

    private Task<string?> RunAsync(
        string[] arguments,
        Func<Stream, Task>? writeAsync,
        Func<Stream, Task> readAsync,
        CancellationToken ct
    )
    {
        ProcessStartInfo start = new("restic", [.. _options, .. arguments]);

        // The user's own settings for restic would take precedence over the flags.
        foreach (string name in (string[])["RESTIC_PASSWORD", "RESTIC_PASSWORD_COMMAND", "RESTIC_REPOSITORY_FILE"])
        {
            start.Environment.Remove(name);
        }

        foreach ((string name, string value) in _variables)
        {
            start.Environment[name] = value;
        }

        return ResticProcess.RunAsync(start, writeAsync, readAsync, _context.Time, ct);
    }

    private void Require(string? error)
    {
        if (error is null)
        {
            return;
        }

        string sshLog = Path.Combine(_directory, BackupScripts.SshErrorsFile);
        if (File.Exists(sshLog) && File.ReadAllLines(sshLog) is [.., var reason])
        {
            error = $"{error} ({reason.Trim()})";
        }

        throw new CliException(
            error.Contains("wrong password", StringComparison.Ordinal)
                ? $"wrong password for the repository {_address}"
                : $"repository {_address}: {error}"
        );
    }
}
