using System.Globalization;
using System.Runtime.InteropServices;
using Cluster.Client;
using Cluster.Model.Volumes;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Backups.Catalog;

/// <summary>
/// Creates a repository where there is none. Two runs of <c>restic init</c> at once leave two keys, and only one of them
/// fits, so a directory is locked meanwhile. S3 and SFTP have no such lock: see <see cref="Volumes.RepositoryCreation"/>.
/// </summary>
internal sealed class RepositoryInitializer(ResticRunner restic, string location, TimeProvider time)
{
    private static readonly TimeSpan LockPollPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns whether this call has created the repository.</summary>
    /// <param name="mustExist">Fails with <see cref="BackupJobLayout.NoRepositoryCode"/> instead of creating it.</param>
    /// <param name="ct">Stops restic.</param>
    public async Task<bool> EnsureAsync(bool mustExist, CancellationToken ct)
    {
        // restic would retry its writes for a long time.
        bool isDirectory = location.StartsWith('/');
        if (isDirectory && OperatingSystem.IsLinux() && !Interop.IsWritable(location))
        {
            throw restic.Explain("the repository is read-only");
        }

        if (await FindAbsenceAsync(ct) is not { } absence)
        {
            return false;
        }

        if (mustExist)
        {
            throw restic.Explain(absence, int.Parse(BackupJobLayout.NoRepositoryCode, CultureInfo.InvariantCulture));
        }

        using SafeFileHandle? held = isDirectory ? await LockAsync(ct) : null;
        if (await FindAbsenceAsync(ct) is null)
        {
            return false;
        }

        // restic would add a second key, which opens none of the backups.
        string snapshots = Path.Combine(location, "snapshots");
        if (isDirectory && Directory.Exists(snapshots) && Directory.EnumerateFiles(snapshots).Any())
        {
            throw restic.Explain(
                "it has backups, but its file 'config' is missing or unreadable: bring that back, or use an empty location"
            );
        }

        await restic.RunAsync(new(["init", "--quiet"]), ct);
        return true;
    }

    /// <summary>Returns null if the repository exists, and else what restic says.</summary>
    private async Task<string?> FindAbsenceAsync(CancellationToken ct)
    {
        string? error = await restic.TryAsync(new(["cat", "config", "--no-lock"]), ct);
        return error is not null && ResticRunner.IsWrongPassword(error) ? throw restic.Explain(error) : error;
    }

    private async Task<SafeFileHandle> LockAsync(CancellationToken ct)
    {
        while (true)
        {
            if (TryLock() is { } held)
            {
                return held;
            }

            await Task.Delay(LockPollPeriod, time, ct);
        }
    }

    /// <summary>Returns null while another job holds the lock.</summary>
    private SafeFileHandle? TryLock()
    {
        SafeFileHandle file;
        try
        {
            string path = Path.Combine(location, BackupJobLayout.CreationLockFile);
            file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException e) when (e.HResult == Interop.LockIsHeld)
        {
            return null;
        }

        // .NET has tried to lock the file, but says nothing if the file system has no locks.
        int error = OperatingSystem.IsLinux() ? Interop.TryLock(file) : 0;
        if (error == 0)
        {
            return file;
        }

        file.Dispose();
        return error == Interop.LockIsHeld
            ? null
            : throw restic.Explain(
                $"the directory cannot be locked to create a repository ({Marshal.GetPInvokeErrorMessage(error)}): "
                    + "run 'restic init' there first"
            );
    }
}
