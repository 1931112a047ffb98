using Cluster.Model.Doctor;
using Cluster.Model.SystemCalls;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Spec;

/// <summary>
/// Chooses each container's AppArmor profile, and keeps the default profile loaded. A node that has never loaded it runs
/// containers without, as earlier releases did, and warns. Once it was loaded, no container that should have it starts
/// without, also after a restart or a reboot. Thread-safe.
/// </summary>
/// <param name="kernel">Shows what is loaded.</param>
/// <param name="stampFile">Records what this node has last loaded.</param>
/// <param name="loadAsync">Loads the default profile, or throws an IOException.</param>
/// <param name="timeProvider">The clock.</param>
/// <param name="logger">Gets the warning.</param>
internal sealed partial class AppArmor(
    AppArmorKernel kernel, string stampFile, Func<CancellationToken, Task> loadAsync, TimeProvider timeProvider, ILogger<AppArmor> logger)
    : IDisposable
{
    private const string Enforce = "enforce";

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>The <see cref="ReadStamp"/> of the profile as this node last loaded it. Null if it never has.</summary>
    private string? _loadedStamp = File.Exists(stampFile) ? File.ReadAllText(stampFile) : null;
    private string? _problem;
    private long _failedAt;

    /// <summary>Gives the containers of an earlier clusterd this version's profile, and warns early if that is impossible.</summary>
    public async Task StartAsync(CancellationToken ct)
    {
        if (kernel.IsEnabled) await EnsureLoadedAsync(ct);
    }

    /// <summary>Returns the profile, which is loaded, or null to run the container unconfined.</summary>
    /// <exception cref="RuntimeException">The container must have a profile that cannot be used.</exception>
    public async Task<string?> ChooseAsync(ContainerSpec container, CancellationToken ct)
    {
        string requested = container.Privileges.AppArmorProfile;
        if (requested == Privileges.NoAppArmorProfile) return null;
        if (requested.Length > 0)
        {
            if (await FindProblemAsync(requested, ct) is { } obstacle) throw Unusable(requested, obstacle, isTemporary: false);
            return requested;
        }

        if (ReachesHost(container) || !kernel.IsEnabled) return null;
        if (await EnsureLoadedAsync(ct) is not { } problem) return DefaultAppArmorProfile.Name;
        return _loadedStamp is null ? null : throw Unusable(DefaultAppArmorProfile.Name, problem, isTemporary: true);
    }

    /// <summary>Call it before another process starts in a container with this profile, which may have been unloaded.</summary>
    public async Task RestoreAsync(string? profile, CancellationToken ct)
    {
        // If this fails, runc refuses to start the process.
        if (profile == DefaultAppArmorProfile.Name) await EnsureLoadedAsync(ct);
    }

    /// <summary>Returns what <c>cluster doctor</c> reports, or null if containers are confined or the kernel has no AppArmor.</summary>
    public async Task<Finding?> CheckAsync(CancellationToken ct)
    {
        if (!kernel.IsEnabled || await EnsureLoadedAsync(ct) is not { } problem) return null;
        const string Fix = "remove that cause; clusterd then loads the profile within a minute";
        return _loadedStamp is null
            ? Finding.Warning(Checks.AppArmor, $"containers run unconfined, because the default profile cannot be loaded: {problem}", Fix)
            : Finding.Failure(
                Checks.AppArmor,
                $"containers that need the default profile cannot start, because it cannot be loaded again: {problem}",
                $"{Fix}. To run them unconfined instead, delete {stampFile} and restart clusterd");
    }

    public void Dispose() => _turn.Dispose();

    /// <summary>Changes when another program replaces the profile in the kernel, and when a new version has other rules.</summary>
    private string ReadStamp() => $"{kernel.HashOf(DefaultAppArmorProfile.Name).Trim()}\n{DefaultAppArmorProfile.Text}";

    /// <summary>
    /// These containers have asked to mount or to inspect the node's processes, which the profile would deny. Releases
    /// did not store <c>apparmor=unconfined</c>, so the services that need it cannot be told apart from the others.
    /// </summary>
    private static bool ReachesHost(ContainerSpec container) =>
        container.Privileges.HasAll || container.Privileges.HasHostProcesses || ContainerCapabilities.Of(container).Contains("CAP_SYS_ADMIN");

    private static RuntimeException Unusable(string profile, string problem, bool isTemporary) =>
        new($"the AppArmor profile '{profile}' cannot be used: {problem}", isTemporary);

    private async Task<string?> FindProblemAsync(string profile, CancellationToken ct)
    {
        if (!kernel.IsEnabled) return "this node's kernel runs without AppArmor";
        if (profile == DefaultAppArmorProfile.Name) return await EnsureLoadedAsync(ct);
        try
        {
            return kernel.ModeOf(profile) is null ? "this node has not loaded it: do so with apparmor_parser" : null;
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }

    /// <summary>Returns null if the default profile is enforced, and otherwise why not.</summary>
    private async Task<string?> EnsureLoadedAsync(CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            bool hasJustFailed = _problem is not null && timeProvider.GetElapsedTime(_failedAt) < RetryPeriod;
            if (hasJustFailed && _loadedStamp is null) return _problem;
            if (kernel.ModeOf(DefaultAppArmorProfile.Name) != Enforce || ReadStamp() != _loadedStamp)
            {
                await loadAsync(ct);
                _loadedStamp = ReadStamp();
                await File.WriteAllTextAsync(stampFile, _loadedStamp, ct);
                LogLoaded(DefaultAppArmorProfile.Name);
            }

            _problem = null;
            return null;
        }
        catch (IOException e)
        {
            if (e.Message != _problem) LogNotLoaded(_loadedStamp is null ? "run without it" : "cannot start", e.Message);
            _problem = e.Message;
            _failedAt = timeProvider.GetTimestamp();
            return e.Message;
        }
        finally
        {
            _turn.Release();
        }
    }

    [LoggerMessage(LogLevel.Information, "clusterd loaded the AppArmor profile {Profile}")]
    private partial void LogLoaded(string profile);

    [LoggerMessage(LogLevel.Warning, "AppArmor is enabled, but the default profile cannot be loaded, so new containers {Consequence}: {Reason}")]
    private partial void LogNotLoaded(string consequence, string reason);
}
