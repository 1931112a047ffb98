using System.Diagnostics;
using Cluster.Agent.Hosting;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Import;

/// <summary>
/// An rsync daemon that serves one client on its standard input and output, in a chroot of one volume. It opens no port,
/// and ends with its input, so also when clusterd is killed.
/// </summary>
internal sealed class RsyncReceiver : IAsyncDisposable
{
    private const string Program = "rsync";
    private const int MaxErrorChars = 2048;

    /// <summary>Some of the other options would load libraries, which in the chroot are the client's files.</summary>
    private const string AllowedOptions =
        "!archive !recursive !dirs !relative !links !perms !times !owner !group !D !devices !specials !hard-links "
        + "!acls !xattrs !numeric-ids !modify-window !inplace !sparse !partial !block-size !force "
        + "!delete !delete-before !compress !compress-level";

    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(2);

    private readonly Process _process;
    private readonly TimeProvider _time;
    private readonly Task<string> _errors;

    public RsyncReceiver(SyncTarget target, TimeProvider time)
    {
        string configuration = Path.Combine(target.WorkPath, "rsyncd.conf");
        File.WriteAllText(configuration, Configuration(target.Path));
        _time = time;
        _process = Tool.Start(Program, Program, ["--server", "--daemon", $"--config={configuration}", "."]);
        Input = _process.StandardInput.BaseStream;
        Output = _process.StandardOutput.BaseStream;
        _errors = ReadErrorsAsync();
    }

    public Stream Input { get; }

    public Stream Output { get; }

    public static void RequireInstalled()
    {
        if (!Tool.IsInstalled(Program))
        {
            throw new RuntimeException("rsync is not installed (Debian: apt-get install rsync)", IsTemporary: false);
        }
    }

    /// <summary>rsync forks. Standard error ends when all its processes have.</summary>
    public async Task<(int ExitCode, string Errors)> WaitAsync(CancellationToken ct)
    {
        await _process.WaitForExitAsync(ct);
        return (_process.ExitCode, await _errors.WaitAsync(ct));
    }

    /// <summary>Returns when nothing writes to the volume any more.</summary>
    public async ValueTask DisposeAsync()
    {
        // If rsync ends by itself, it keeps the received part of a file for the next pass.
        await Input.DisposeAsync();
        await Output.DisposeAsync();
        try
        {
            await _errors.WaitAsync(ExitTimeout, _time);
        }
        catch (TimeoutException)
        {
            _process.Kill(entireProcessTree: true);
        }

        await WaitAsync(CancellationToken.None);
        _process.Dispose();
    }

    private static string Configuration(string path)
    {
        // Only tests run without root.
        string confinement = Environment.IsPrivilegedProcess ? "use chroot = yes\nuid = 0\ngid = 0" : "use chroot = no";
        return $"""
            log file = /dev/null
            reverse lookup = no
            [volume]
            path = {path}
            {confinement}
            read only = no
            write only = yes
            numeric ids = yes
            munge symlinks = no
            refuse options = * {AllowedOptions}

            """;
    }

    private async Task<string> ReadErrorsAsync()
    {
        using StreamReader errors = _process.StandardError;
        char[] start = new char[MaxErrorChars];
        int length = await errors.ReadBlockAsync(start, CancellationToken.None);
        await errors.BaseStream.CopyToAsync(Stream.Null);
        return new string(start, 0, length);
    }
}
