using System.Diagnostics;
using System.Globalization;
using Cluster.Containers.Runtime;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Stops the processes of containers for a moment. A guard process thaws them if clusterd dies or hangs, and a note
/// lets the next clusterd do so if the guard has died too.
/// </summary>
/// <param name="notes">A directory that a reboot empties.</param>
/// <param name="gate">Holds back the starts of processes.</param>
/// <param name="time">Measures the limits.</param>
internal sealed class ContainerFreezer(string notes, FreezeGate gate, TimeProvider time) : IDisposable
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private const string Guard = """
        trap '' HUP INT TERM
        timeout -s KILL "$0" cat >/dev/null
        for file; do case $file in *.state) echo THAWED ;; *) echo 0 ;; esac >"$file"; done 2>/dev/null
        """;

    private static readonly TimeSpan FreezeTimeout = TimeSpan.FromSeconds(5), PollPeriod = TimeSpan.FromMilliseconds(1);

    /// <summary>A container that is not still after this time is thawed for a moment. The time doubles with each attempt.</summary>
    private static readonly TimeSpan FirstPatience = TimeSpan.FromMilliseconds(50);

    /// <summary>A container may have two volumes, and the end of one snapshot must not thaw it for the other.</summary>
    private readonly SemaphoreSlim _turn = new(1, 1);

    private string Note => Path.Combine(notes, "frozen");

    public void ThawLeftovers()
    {
        if (!File.Exists(Note)) return;
        foreach (string file in File.ReadAllLines(Note)) Set(file, isFrozen: false);
        File.Delete(Note);
    }

    /// <summary>
    /// Does the work while the containers are frozen. A container that a user has paused stays paused.
    /// </summary>
    /// <param name="files">The file freezer.state or cgroup.freeze of each container.</param>
    /// <param name="prepare">Runs immediately before the pause.</param>
    /// <param name="work">Its token is cancelled before the guard's time is over.</param>
    /// <param name="ct">Cancels the operation.</param>
    /// <returns>The length of the pause.</returns>
    public TimeSpan WhileFrozen(
        IEnumerable<string> files, Action prepare, Action<CancellationToken> work, CancellationToken ct)
    {
        _turn.Wait(ct);
        try
        {
            string[] running = [.. files.Where(static file => Read(file) is "THAWED" or "0")];
            gate.Close([.. running.Select(static file => Path.GetFileName(Path.GetDirectoryName(file))!)]);
            File.WriteAllLines(Note, running);
            using CancellationTokenSource limit = new(Limit - TimeSpan.FromSeconds(1), time);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, ct);
            string seconds = Limit.TotalSeconds.ToString(CultureInfo.InvariantCulture);
            using Process guard = Process.Start(
                new ProcessStartInfo("sh", ["-c", Guard, seconds, .. running]) { RedirectStandardInput =
                    true, WorkingDirectory = "/" })!;
            try
            {
                prepare();
                either.Token.ThrowIfCancellationRequested();
                long since = time.GetTimestamp();
                Freeze(running, either.Token);
                work(either.Token);
                if (!running.All(IsStill)) throw new IOException("a container was resumed during the snapshot");
                return time.GetElapsedTime(since);
            }
            catch (OperationCanceledException) when (!ct.IsCancellationRequested)
            {
                throw new IOException($"its containers would have to pause for more than {seconds} s");
            }
            finally
            {
                foreach (string file in running) Set(file, isFrozen: false);
                guard.StandardInput.Close();
                guard.WaitForExit();
                File.Delete(Note);
            }
        }
        finally
        {
            gate.Open();
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private void Freeze(string[] files, CancellationToken ct)
    {
        long since = time.GetTimestamp();
        TimeSpan patience = FirstPatience;
        while (true)
        {
            // Version 1 can miss a process that is just forking, and tries again with each write.
            foreach (string file in files) Set(file, isFrozen: true);
            if (files.All(IsStill)) return;
            if (time.GetElapsedTime(since) > FreezeTimeout)
                throw new IOException("a process of its containers does not pause");
            TimeSpan pause = PollPeriod;
            if (time.GetElapsedTime(since) > patience)
            {
                // With version 1, an exec waits for ever for the frozen threads that it ends, as at the start of each health check.
                foreach (string file in files.Where(static file => IsVersion1(file) && !IsStill(file))) Set(file, isFrozen: false);
                pause = patience / 4;
                patience *= 2;
            }

            ct.WaitHandle.WaitOne(pause);
            ct.ThrowIfCancellationRequested();
        }
    }

    private static bool IsStill(string file) => IsVersion1(file)
        ? Read(file) is null or "FROZEN"
        : Read(Path.ChangeExtension(file, "events"))?.Contains("frozen 1", StringComparison.Ordinal) != false;

    private static bool IsVersion1(string file) => file.EndsWith(".state", StringComparison.Ordinal);

    private static void Set(string file, bool isFrozen)
    {
        try
        {
            File.WriteAllText(file, IsVersion1(file) ? isFrozen ? "FROZEN" : "THAWED" : isFrozen ? "1" : "0");
        }
        catch (IOException) when (!File.Exists(file))
        {
            // The container has ended.
        }
    }

    /// <summary>Returns null if the container has ended.</summary>
    private static string? Read(string file)
    {
        try
        {
            return File.ReadAllText(file).Trim();
        }
        catch (IOException) when (!File.Exists(file))
        {
            return null;
        }
    }
}
