using Cluster.Agent.Hosting;
using Cluster.Containers.Doctor;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Containerd;

/// <summary>
/// Notices that a package upgrade has replaced the files of the supervised containerd, and tells when to restart it.
/// The supervisor's loop owns it; <see cref="WaitUntilCurrentAsync"/> is safe on any thread.
/// </summary>
internal sealed partial class ContainerdUpgrades(
    string binary,
    ContainerdPaths paths,
    TimeProvider timeProvider,
    ILogger logger
)
{
    /// <summary>A package replaces the files one after the other, so they must be the same at two checks.</summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WaitPeriod = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TrialTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan TrialRetryPeriod = TimeSpan.FromMinutes(5);

    /// <summary>The files from which the running containerd was started. Null while there is none to restart.</summary>
    private volatile ContainerdPrograms? _running;

    /// <summary>Installed files that do not work, or that would kill the running containers.</summary>
    private volatile ContainerdPrograms? _rejected;

    /// <summary>As the running containerd reports it.</summary>
    public string RunningVersion { get; set; } = "";

    /// <summary>Call it just before containerd is started. The note is for the next clusterd, which adopts it.</summary>
    public void NoteStart()
    {
        ContainerdPrograms installed = ContainerdPrograms.Find(binary);
        _running = installed;
        installed.Save(paths.ProgramsFile);
    }

    /// <summary>Older versions of clusterd left no note, so then only the kernel knows whether the file was replaced.</summary>
    public void NoteAdoption(int pid)
    {
        try
        {
            string executable = new FileInfo($"/proc/{pid}/exe").LinkTarget ?? "";
            bool isReplaced = executable.EndsWith(" (deleted)", StringComparison.Ordinal);
            _running = ContainerdPrograms.Load(paths.ProgramsFile)
                ?? (isReplaced ? ContainerdPrograms.Replaced : ContainerdPrograms.Find(binary));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _running = ContainerdPrograms.Find(binary);
        }
    }

    /// <summary>Delays the creation of a container while it would pair the old containerd with the new shim.</summary>
    public async Task WaitUntilCurrentAsync(CancellationToken ct)
    {
        while (_running is not null && IsNew(ContainerdPrograms.Find(binary)))
        {
            await Task.Delay(WaitPeriod, timeProvider, ct);
        }
    }

    /// <summary>Completes when other files are installed completely, and accept the configuration.</summary>
    public async Task WaitForUpgradeAsync(CancellationToken ct)
    {
        ContainerdPrograms? previous = null;
        long rejectedAt = timeProvider.GetTimestamp();
        while (true)
        {
            ContainerdPrograms installed = ContainerdPrograms.Find(binary);
            bool isRetryDue = installed == _rejected && timeProvider.GetElapsedTime(rejectedAt) > TrialRetryPeriod;
            if (installed == previous && (IsNew(installed) || isRetryDue))
            {
                (string? problem, string version) = await TryAsync(installed, ct);
                if (problem is not null)
                {
                    LogRejected(logger, problem);
                }
                else if (!IsMajorDowngrade(version))
                {
                    _rejected = null;
                    return;
                }
                else if (!isRetryDue)
                {
                    LogDowngradePostponed(logger, RunningVersion);
                }

                _rejected = installed;
                rejectedAt = timeProvider.GetTimestamp();
            }

            previous = installed;
            await Task.Delay(CheckPeriod, timeProvider, ct);
        }
    }

    private bool IsNew(ContainerdPrograms installed) =>
        _running is { } running && installed != running && installed != _rejected;

    /// <summary>
    /// containerd 1 cannot talk to the shims of containerd 2, and kills their containers, while the other way works.
    /// apt makes that change when Docker is uninstalled.
    /// </summary>
    private bool IsMajorDowngrade(string installed) =>
        RuntimePrograms.VersionIn(installed)?.Major < RuntimePrograms.VersionIn(RunningVersion)?.Major;

    /// <summary>Returns why the installed files do not work, or else their version.</summary>
    private async Task<(string? Problem, string Version)> TryAsync(ContainerdPrograms installed, CancellationToken ct)
    {
        if (installed.Containerd.Length == 0)
        {
            return ($"{binary} is not installed", "");
        }

        if (installed.Shim.Length == 0)
        {
            return ($"{ContainerdPrograms.ShimName} is not installed", "");
        }

        using CancellationTokenSource timeout = new(TrialTimeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            // This only reads the configuration, so it does not disturb the running containerd.
            await File.WriteAllTextAsync(paths.ConfigFile, ContainerdConfig.Render(paths), ct);
            string[] arguments = ["--config", paths.ConfigFile, "config", "dump"];
            (int code, _, string errors) = await Tool.RunAsync(binary, "containerd", arguments, null, either.Token);
            if (code != 0)
            {
                return ($"{binary} exits with code {code}: {errors.Trim()}", "");
            }

            (_, string version, _) = await Tool.RunAsync(binary, "containerd", ["--version"], null, either.Token);
            return (null, version);
        }
        catch (IOException e)
        {
            return (e.Message, "");
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return ($"{binary} does not respond", "");
        }
    }

    [LoggerMessage(
        LogLevel.Error,
        "containerd's files have changed, but clusterd keeps the running containerd, because {Reason}. "
            + "New containers may fail to start until you reinstall containerd"
    )]
    private static partial void LogRejected(ILogger logger, string reason);

    [LoggerMessage(
        LogLevel.Information,
        "An older containerd has been installed. clusterd keeps the running version {Version} until the machine "
            + "restarts, because the older one would kill its containers"
    )]
    private static partial void LogDowngradePostponed(ILogger logger, string version);
}
