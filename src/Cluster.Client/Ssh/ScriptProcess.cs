using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Cluster.Client.Ssh;

/// <summary>
/// The process, usually ssh, behind which a script runs. It collects standard error, and responds there to the prompts
/// of sudo.
/// </summary>
internal sealed class ScriptProcess : IDisposable
{
    /// <summary>A script prints this line on both streams. What comes before it is from banners and startup files.</summary>
    public const string StartMarker = "cluster-script-starts";

    public const string SudoPrompt = "cluster-sudo-password:";

    private const int MaxErrorChars = 16 << 10;

    /// <summary>A program that ssh has started may keep standard error open.</summary>
    private static readonly TimeSpan ErrorDelay = TimeSpan.FromSeconds(2);

    private readonly Process _process;
    private readonly TimeProvider _time;
    private readonly Task _readingErrors;
    private volatile string _errors = "";
    private volatile CliException? _sudoFailure;
    private int _isDisposed;

    /// <param name="process">Has all three streams redirected.</param>
    /// <param name="time">The clock.</param>
    /// <param name="password">Returns the password, given how many have been refused.</param>
    public ScriptProcess(Process process, TimeProvider time, Func<int, string> password)
    {
        _process = process;
        _time = time;
        Input = process.StandardInput.BaseStream;
        Output = process.StandardOutput.BaseStream;
        _readingErrors = ReadErrorsAsync(password);
    }

    public Stream Input { get; }

    public Stream Output { get; }

    /// <summary>The end of what the script has printed on standard error, or ssh and sudo if it has not started.</summary>
    public string Errors => _errors.Split(StartMarker)[^1];

    /// <summary>Sends text, unless the process has ended. Its exit code then says why.</summary>
    public async Task WriteAsync(string text, CancellationToken ct)
    {
        try
        {
            await Input.WriteAsync(Encoding.UTF8.GetBytes(text), ct);
            await Input.FlushAsync(ct);
        }
        catch (IOException)
        {
            // The pipe is closed.
        }
    }

    /// <summary>Discards output up to the end of a line, and no more. Returns false if the output ends first.</summary>
    public async Task<bool> SkipPastAsync(string line, CancellationToken ct)
    {
        byte[] wanted = Encoding.ASCII.GetBytes(line + "\n");
        byte[] last = new byte[wanted.Length];
        while (!last.AsSpan().SequenceEqual(wanted))
        {
            last.AsSpan(1).CopyTo(last);
            if (await Output.ReadAsync(last.AsMemory(last.Length - 1), ct) == 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns the exit code, once <see cref="Errors"/> is complete.</summary>
    /// <exception cref="CliException">sudo has refused the password.</exception>
    public async Task<int> WaitAsync(CancellationToken ct)
    {
        await _process.WaitForExitAsync(ct);
        await Task.WhenAny(_readingErrors, Task.Delay(ErrorDelay, _time, ct));
        return _sudoFailure is null ? _process.ExitCode : throw _sudoFailure;
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
        {
            return;
        }

        Stop();
        Output.Dispose();
        _process.Dispose();
    }

    private void Stop()
    {
        try
        {
            Input.Dispose();
            _process.Kill();
        }
        catch (Exception e) when (e is IOException or Win32Exception or InvalidOperationException)
        {
            // It has ended, or it is a local sudo, which ends with its input.
        }
    }

    private async Task ReadErrorsAsync(Func<int, string> password)
    {
        using StreamReader reader = _process.StandardError;
        char[] buffer = new char[1024];
        int prompts = 0;
        try
        {
            while (await reader.ReadAsync(buffer, CancellationToken.None) is > 0 and var count)
            {
                string errors = _errors + new string(buffer, 0, count);
                bool isPrompt = errors.Contains(SudoPrompt, StringComparison.Ordinal);
                errors = errors.Replace(SudoPrompt, "", StringComparison.Ordinal);
                _errors = errors[Math.Max(0, errors.Length - MaxErrorChars)..];
                if (isPrompt)
                {
                    await WriteAsync(password(prompts++) + "\n", CancellationToken.None);
                }
            }
        }
        catch (CliException e)
        {
            _sudoFailure = e;
            Stop();
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The process was stopped.
        }
    }
}
