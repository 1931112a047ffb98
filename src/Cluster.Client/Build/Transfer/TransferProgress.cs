using System.Globalization;

namespace Cluster.Client.Build.Transfer;

/// <summary>
/// Shows one transfer on standard error. A terminal gets one line that is redrawn, and a log gets a new line every few
/// seconds. Not thread-safe.
/// </summary>
/// <param name="context">Has the terminal and the clock.</param>
/// <param name="manager">The address of the receiver.</param>
/// <param name="isQuiet">Nothing is shown.</param>
internal sealed class TransferProgress(CliContext context, string manager, bool isQuiet) : IDisposable
{
    private const string ClearLine = "\r\e[2K";

    private static readonly TimeSpan TerminalPeriod = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LogPeriod = TimeSpan.FromSeconds(5);

    private long _shownAt = context.Time.GetTimestamp();
    private bool _isLineOpen;
    private int _scannedFiles;
    private int _checkedFiles;
    private int _changedFiles;
    private int _lastChangedFile;
    private long _checkedBytes;
    private long _sentBytes;

    public void AddScanned()
    {
        _scannedFiles++;
        if (IsDue())
        {
            Show($"Scanning: {Files(_scannedFiles)}");
        }
    }

    public void EndScan(string directory) => WriteLine($"Scanned {Files(_scannedFiles)} in {directory}");

    public void AddChecked(int filesSoFar, int bytes)
    {
        _checkedFiles = filesSoFar;
        _checkedBytes += bytes;
    }

    /// <summary>Counts a file once, however many of its chunks are sent.</summary>
    public void AddChanged(int fileNumber)
    {
        if (fileNumber != _lastChangedFile)
        {
            _changedFiles++;
            _lastChangedFile = fileNumber;
        }
    }

    public void AddSent(int bytes)
    {
        _sentBytes += bytes;
        if (!IsDue())
        {
            return;
        }

        string files = _scannedFiles > 0 ? $" in {Number(_checkedFiles)} of {Files(_scannedFiles)}" : "";
        Show($"Sending: {Size(_sentBytes)} sent, {Size(_checkedBytes)} checked{files}");
    }

    public void EndContext() =>
        WriteLine(
            $"Sent {Size(_sentBytes)} to manager {manager}: "
                + $"{Number(_changedFiles)} new or changed of {Files(_checkedFiles)} ({Size(_checkedBytes)})"
        );

    public void EndArchive() =>
        WriteLine($"Sent {Size(_sentBytes)} to manager {manager} for an archive of {Size(_checkedBytes)}");

    /// <summary>Removes an unfinished line, so that an error starts on its own.</summary>
    public void Dispose() => Clear();

    private bool IsDue()
    {
        TimeSpan period = context.IsTerminal ? TerminalPeriod : LogPeriod;
        return !isQuiet && context.Time.GetElapsedTime(_shownAt) >= period;
    }

    private void Show(string line)
    {
        _shownAt = context.Time.GetTimestamp();
        if (!context.IsTerminal)
        {
            WriteLine(line);
            return;
        }

        context.RawError.Write(ClearLine + context.Fit(line));
        context.RawError.Flush();
        _isLineOpen = true;
    }

    private void WriteLine(string line)
    {
        Clear();
        if (!isQuiet)
        {
            context.Error.WriteLine(line);
        }
    }

    private void Clear()
    {
        if (_isLineOpen)
        {
            context.RawError.Write(ClearLine);
            _isLineOpen = false;
        }
    }

    private static string Files(int count) => count == 1 ? "1 file" : $"{Number(count)} files";

    private static string Number(int count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string Size(long bytes) => HumanText.DecimalSize(bytes);
}
