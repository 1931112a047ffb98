using System.Diagnostics;
using System.Text;
using Cluster.Backups.Volumes;
using Cluster.Model.Parsing;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Catalog;

/// <summary>
/// Runs restic on one repository: gives it the credentials, waits for locks, and words its failures. The credentials are
/// in a private directory in memory until it is disposed. Thread-safe.
/// </summary>
internal sealed class ResticRunner : IDisposable
{
    private const string Memory = "/dev/shm";
    private const int MinLockWaitSeconds = 2;
    private const uint LockWaitSpreadSeconds = 5;

    /// <summary>The user's own settings for restic would take precedence over the flags.</summary>
    private static readonly string[] IgnoredVariables =
    [
        "RESTIC_PASSWORD",
        "RESTIC_PASSWORD_COMMAND",
        "RESTIC_REPOSITORY_FILE",
    ];

    private readonly CliContext _context;
    private readonly string _address;
    private readonly string _directory;
    private readonly List<string> _options = [];
    private readonly Dictionary<string, string> _variables = [];

    /// <inheritdoc cref="LocalRepository(CliContext, string, string, IReadOnlyDictionary{Credential, byte[]})"/>
    public ResticRunner(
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
        _variables[BackupJobLayout.LocationVariable] = location;
        _variables["RESTIC_PASSWORD_FILE"] = Path.Combine(_directory, "password");
        if (location.StartsWith(Credential.S3Key.Prefix, StringComparison.Ordinal))
        {
            UseS3Key(TextFileDecoder.DecodeSecret(credentials[Credential.S3Key]));
        }
        else if (location.StartsWith(SftpAddress.Prefix, StringComparison.Ordinal))
        {
            UseSsh(location);

            // ssh rejects a key with DOS line ends, or without the last one.
            string key = TextFileDecoder.DecodeSecret(credentials[Credential.SshKey]);
            files["key"] = Encoding.UTF8.GetBytes(key.ReplaceLineEndings("\n").Trim() + "\n");
            files["known_hosts"] = KnownHostsOf(TextFileDecoder.DecodeSecret(credentials[Credential.HostKey]));
        }
        else if (!location.StartsWith('/'))
        {
            throw new CliException(
                $"'{address}' cannot be read from here: give /DIRECTORY, s3:https://SERVER/BUCKET or "
                    + "sftp:USER@SERVER:/PATH; mount an NFS share on each node, and give its directory"
            );
        }

        if (credentials.TryGetValue(Credential.Settings, out byte[]? settings))
        {
            Use(ResticSettings.Parse(settings));
        }

        if (context.Environment("RESTIC_CACHE_DIR") is { } cache)
        {
            _variables["RESTIC_CACHE_DIR"] = cache;
        }
        else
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

    /// <summary>Why restic has last repeated a request. Null once a command has ended by itself.</summary>
    public string? LastRetry { get; private set; }

    public static bool IsWrongPassword(string error) => error.Contains("wrong password", StringComparison.Ordinal);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    /// <summary>Returns null on success, else restic's last words.</summary>
    public async Task<string?> TryAsync(ResticCall call, CancellationToken ct)
    {
        ProcessStartInfo start = new(FindProgram("restic") ?? "restic", [.. _options, .. call.Arguments]);
        foreach (string name in IgnoredVariables)
        {
            start.Environment.Remove(name);
        }

        foreach ((string name, string value) in _variables)
        {
            start.Environment[name] = value;
        }

        string? error = await ResticProcess.RunAsync(start, call, reason => LastRetry = reason, _context.Time, ct);
        LastRetry = null;
        return error;
    }

    /// <exception cref="CliException">restic has failed.</exception>
    public async Task RunAsync(ResticCall call, CancellationToken ct) => Require(await TryAsync(call, ct));

    /// <summary>Returns the standard output of a command that takes no lock.</summary>
    public async Task<byte[]> ReadAllAsync(string[] arguments, CancellationToken ct)
    {
        using MemoryStream content = new();
        await RunAsync(new(["--no-lock", .. arguments]) { ReadAsync = output => output.CopyToAsync(content, ct) }, ct);
        return content.ToArray();
    }

    /// <summary>Removes stale locks and waits for the others. Returns false if the repository stays locked.</summary>
    public async Task<bool> RunLockingAsync(ResticCall call, int maxTries, CancellationToken ct)
    {
        try
        {
            for (int tries = 0; tries < maxTries; tries++)
            {
                await PrepareTryAsync(tries, ct);
                string? error = await TryAsync(call, ct);
                if (error?.Contains("already locked", StringComparison.Ordinal) != true)
                {
                    Require(error);
                    return true;
                }
            }

            return false;
        }
        catch
        {
            // restic leaves its lock behind if it is killed, or interrupted just after it has taken it.
            string? cause = LastRetry;
            using CancellationTokenSource limit = new(LocalRepository.UnlockTimeout, _context.Time);
            await ((Task)RemoveStaleLocksAsync(limit.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            LastRetry = cause;
            throw;
        }
    }

    /// <param name="error">restic's last words.</param>
    /// <param name="exitCode">Null means the command's usual failure code.</param>
    public CliException Explain(string error, int? exitCode = null)
    {
        if (IsWrongPassword(error))
        {
            return new CliException($"wrong password for the repository {_address}");
        }

        string sshLog = Path.Combine(_directory, BackupJobLayout.SshErrorsFile);
        if (File.Exists(sshLog) && File.ReadAllLines(sshLog) is [.., var reason])
        {
            error = $"{error} ({reason.Trim()})";
        }

        return new CliException($"repository {_address}: {error}", exitCode);
    }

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
                known.AppendJoin(' ', BackupJobLayout.HostKeyAlias, words[type], words[type + 1]).Append('\n');
            }
        }

        return known.Length > 0
            ? Encoding.UTF8.GetBytes(known.ToString())
            : throw new CliException($"{Credential.HostKey.Flags} has no public key: use the output of ssh-keyscan");

        static bool IsKeyType(string word) =>
            word.StartsWith("ssh-", StringComparison.Ordinal) || word.StartsWith("ecdsa-", StringComparison.Ordinal);
    }

    private void Use(ResticSettings settings)
    {
        _options.AddRange(settings.Options.Select(static option => $"--option={option.Key}={option.Value}"));
        foreach ((string name, string value) in settings.Variables)
        {
            _variables[name] = value;
        }
    }

    /// <summary>Without a key, restic would ask the metadata service of the machine's cloud for one.</summary>
    private void UseS3Key(string text)
    {
        if (text.Split(':', 2, StringSplitOptions.TrimEntries) is not [{ Length: > 0 } id, { Length: > 0 } key])
        {
            throw new CliException($"{Credential.S3Key.Flags} must contain ACCESS_KEY:SECRET_KEY");
        }

        _variables["AWS_ACCESS_KEY_ID"] = id;
        _variables["AWS_SECRET_ACCESS_KEY"] = key;
    }

    private void UseSsh(string location)
    {
        if (_context.Environment("PATH") is not null && FindProgram("ssh") is null)
        {
            throw new CliException("SFTP needs ssh: install it (Debian: apt-get install openssh-client)");
        }

        // A job has the command in its spec, where a user may have added options.
        bool isJob = _context.Environment(BackupJobLayout.LocationVariable) == location;
        string? ofJob = isJob ? _context.Environment(BackupJobLayout.SftpVariable) : null;
        string ssh = ofJob ?? SftpAddress.Parse(location).SshCommand;
        _options.Add("--option=sftp.command=" + ssh.Replace("/tmp/", $"{_directory}/", StringComparison.Ordinal));
    }

    /// <summary>.NET would look in the current directory first.</summary>
    private string? FindProgram(string name) =>
        (_context.Environment("PATH") ?? "")
            .Split(':', StringSplitOptions.RemoveEmptyEntries)
            .Select(directory => Path.Combine(directory, name))
            .FirstOrDefault(File.Exists);

    /// <summary>The first retry does not wait, because the lock may be stale. Jobs that collide wait for different times.</summary>
    private async Task PrepareTryAsync(int tries, CancellationToken ct)
    {
        if (tries == 2)
        {
            await _context.Error.WriteLineAsync(
                $"{BackupJobLayout.NotePrefix}waiting for another job that has locked the repository"
            );
        }

        if (tries >= 2)
        {
            int seconds = MinLockWaitSeconds + (int)(_context.Ids.Next() % LockWaitSpreadSeconds);
            await Task.Delay(TimeSpan.FromSeconds(seconds), _context.Time, ct);
        }

        if (tries >= 1)
        {
            Require(await RemoveStaleLocksAsync(ct));
        }
    }

    /// <summary>A lock is stale if its process has ended under this host name, or else after 30 minutes.</summary>
    private Task<string?> RemoveStaleLocksAsync(CancellationToken ct) => TryAsync(new(["unlock", "--quiet"]), ct);

    private void Require(string? error)
    {
        if (error is not null)
        {
            throw Explain(error);
        }
    }
}
