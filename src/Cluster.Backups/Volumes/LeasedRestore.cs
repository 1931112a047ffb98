using Cluster.Backups.Catalog;
using Cluster.Model.Volumes;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Backups.Volumes;

/// <summary>
/// The restore of a <see cref="VolumeJob"/>. It reports its progress, and stops when the node gives up the directory of a
/// <see cref="StagedRestore"/>, which the node could not delete while restic fills it.
/// </summary>
internal sealed class LeasedRestore(CliContext context, string root)
{
    private const string WrittenField = "wchar: ";
    private const string Cancelled = "the restore was cancelled";
    private const string Used = "another job has written to the directory of this restore: restore again";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private volatile int _processId;

    public async Task RunAsync(LocalRepository repository, string id, CancellationToken ct)
    {
        using SafeFileHandle? lease = Directory.Exists(root + BackupJobLayout.LeaseDirectory) ? TakeLease() : null;
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task restoring = repository.RestoreAsync(id, processId => _processId = processId, ending.Token);
        while (await Task.WhenAny(restoring, Task.Delay(Period, context.Time, CancellationToken.None)) != restoring)
        {
            if (HasLeaseEnded())
            {
                await ending.CancelAsync();
                await restoring.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw new CliException(Cancelled);
            }

            if (ReadWrittenBytes() is { } bytes)
            {
                await context.Error.WriteLineAsync(BackupJobLayout.ProgressPrefix + bytes);
            }
        }

        await restoring;
    }

    /// <summary>restic follows the symbolic links that it finds, so it must be the first and only writer of its directory.</summary>
    private SafeFileHandle TakeLease()
    {
        SafeFileHandle lease;
        try
        {
            string file = Path.Combine(root + BackupJobLayout.LeaseDirectory, BackupJobLayout.LeaseFile);
            lease = File.OpenHandle(file, FileMode.Open, FileAccess.Read, FileShare.None);
        }
        catch (IOException e)
        {
            throw new CliException(e is FileNotFoundException ? Cancelled : Used);
        }

        bool hasEnded = HasLeaseEnded();
        if (!hasEnded && !Directory.EnumerateFileSystemEntries(root + BackupJobLayout.Data).Any())
        {
            return lease;
        }

        lease.Dispose();
        throw new CliException(hasEnded ? Cancelled : Used);
    }

    /// <summary>A restore straight into a volume has no lease.</summary>
    private bool HasLeaseEnded()
    {
        string directory = root + BackupJobLayout.LeaseDirectory;
        return Directory.Exists(directory) && !File.Exists(Path.Combine(directory, BackupJobLayout.LeaseFile));
    }

    /// <summary>restic 0.14 reports no progress, but proc_pid_io(5) does. Returns null while restic does not run.</summary>
    private string? ReadWrittenBytes()
    {
        try
        {
            string? line = File.ReadLines($"/proc/{_processId}/io")
                .FirstOrDefault(static one => one.StartsWith(WrittenField, StringComparison.Ordinal));
            return line?[WrittenField.Length..];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
