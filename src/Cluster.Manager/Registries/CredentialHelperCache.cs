using Cluster.Model.Objects;

namespace Cluster.Manager.Registries;

/// <summary>
/// Keeps what credential helpers return, in this manager's memory only. A helper runs once for all callers that need it
/// at the same time, such as the nodes of a global service. Thread-safe.
/// </summary>
/// <param name="runAsync">Runs a helper for a registry.</param>
/// <param name="timeProvider">Measures the age of results.</param>
internal sealed class CredentialHelperCache(
    Func<string, string, Task<Result<RegistryLogin>>> runAsync,
    TimeProvider timeProvider
)
{
    /// <summary>Helpers do not say when a password expires. One that expires earlier is renewed on refusal.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Helper, string Registry), Entry> _entries = [];

    /// <param name="helper">The helper's name.</param>
    /// <param name="registry">The registry's name.</param>
    /// <param name="refused">The fingerprints of credentials that the registry has refused.</param>
    /// <param name="ct">Ends the wait. The helper keeps running, for the next caller.</param>
    public async Task<Result<RegistryLogin>> GetAsync(
        string helper,
        string registry,
        IReadOnlyCollection<string> refused,
        CancellationToken ct
    )
    {
        RegistryLogin? usable;
        Task<Result<RegistryLogin>> running;
        lock (_lock)
        {
            Entry entry = EntryOf(helper, registry);
            usable = entry.Login is { } last && !refused.Contains(last.Fingerprint()) ? last : null;
            if (usable is not null && timeProvider.GetElapsedTime(entry.ReceivedAt) < Lifetime)
            {
                return usable;
            }

            running = Join(entry, helper, registry);
        }

        Result<RegistryLogin> result = await running.WaitAsync(ct);
        if (!result.IsOk && usable is not null)
        {
            // Most passwords last for hours, so the last one bridges an outage of the helper's provider.
            return usable;
        }

        return result;
    }

    /// <summary>Runs the helper whatever is cached, to verify that it works.</summary>
    public Task<Result<RegistryLogin>> RenewAsync(string helper, string registry, CancellationToken ct)
    {
        lock (_lock)
        {
            return Join(EntryOf(helper, registry), helper, registry).WaitAsync(ct);
        }
    }

    private Entry EntryOf(string helper, string registry)
    {
        if (!_entries.TryGetValue((helper, registry), out Entry? entry))
        {
            entry = new Entry();
            _entries.Add((helper, registry), entry);
        }

        return entry;
    }

    private Task<Result<RegistryLogin>> Join(Entry entry, string helper, string registry)
    {
        if (entry.Running is not { IsCompleted: false })
        {
            entry.Running = Task.Run(() => RunAsync(entry, helper, registry), CancellationToken.None);
        }

        return entry.Running;
    }

    private async Task<Result<RegistryLogin>> RunAsync(Entry entry, string helper, string registry)
    {
        Result<RegistryLogin> result = await runAsync(helper, registry);
        if (result.IsOk)
        {
            lock (_lock)
            {
                entry.Login = result.Value;
                entry.ReceivedAt = timeProvider.GetTimestamp();
            }
        }

        return result;
    }

    private sealed class Entry
    {
        public RegistryLogin? Login { get; set; }

        public long ReceivedAt { get; set; }

        public Task<Result<RegistryLogin>>? Running { get; set; }
    }
}
