using System.Net;
using System.Net.Sockets;

namespace Cluster.Manager.Routes.Acme;

/// <summary>
/// Shortens the back-off of a host whose DNS addresses have changed, as they do when a site moves to the cluster. A new
/// leader starts from the addresses that are stored with the last failure. Only the certificate loop uses it.
/// </summary>
/// <param name="resolveAsync">Looks up the addresses of a name.</param>
internal sealed class AddressWatch(Func<string, CancellationToken, Task<IPAddress[]>> resolveAsync)
{
    /// <summary>A name whose addresses rotate must not cause orders forever.</summary>
    private const int MaxAddressSets = 10;

    /// <summary>Each lookup blocks a thread.</summary>
    private const int MaxLookups = 16;

    private static readonly TimeSpan LookupPeriod = TimeSpan.FromSeconds(15);

    /// <summary>The CA may see the change later than this machine does, so a failed retry is repeated for a while.</summary>
    private static readonly TimeSpan FollowUpPause = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan FollowUpTime = TimeSpan.FromMinutes(30);

    /// <summary>
    /// Let's Encrypt allows five failed validations of a name, and forgives one every 12 minutes. One of them is left to
    /// the regular attempts.
    /// </summary>
    private static readonly TimeSpan FailureCost = TimeSpan.FromMinutes(12);
    private static readonly TimeSpan MaxDebt = 3 * FailureCost;

    private readonly Dictionary<string, Watched> _hosts = new(StringComparer.Ordinal);

    /// <summary>Takes the results of earlier lookups, starts those that are due, and forgets hosts that no longer fail.</summary>
    public async Task UpdateAsync(IEnumerable<SitePlan> sites, DateTimeOffset now, CancellationToken ct)
    {
        SitePlan[] failing = [.. sites.Where(static site => site.FailedAt is not null)];
        foreach (
            string host in _hosts
                .Keys.Except(failing.Select(static site => site.Host), StringComparer.Ordinal)
                .ToArray()
        )
        {
            _hosts.Remove(host);
        }

        foreach (SitePlan site in failing)
        {
            _hosts.TryAdd(site.Host, new Watched(site.Addresses));
            _hosts[site.Host].NoteFailure(site.FailedAt!.Value);
            await _hosts[site.Host].TakeLookupAsync(now);
        }

        KeyValuePair<string, Watched>[] due =
        [
            .. _hosts
                .Where(host => host.Value.Lookup is null && (now - host.Value.LookedAt).Duration() >= LookupPeriod)
                .OrderBy(static host => host.Value.LookedAt)
                .Take(MaxLookups - _hosts.Values.Count(static host => host.Lookup is not null)),
        ];
        foreach ((string host, Watched watched) in due)
        {
            watched.LookedAt = now;
            watched.Lookup = LookUpAsync(host, ct);
        }
    }

    /// <summary>Returns the addresses of a failing host, or null if they are not known yet.</summary>
    public string? LastSeen(string host) => _hosts.GetValueOrDefault(host)?.LastSeen;

    public bool AllowsRetry(SitePlan site, DateTimeOffset now)
    {
        if (site.IsServerWaiting || _hosts.GetValueOrDefault(site.Host) is not { ChangedAt: { } changedAt } watched)
        {
            return false;
        }

        bool isFollowUp = now >= watched.FailedAt + FollowUpPause && now < changedAt + FollowUpTime;
        return (watched.HasUntriedChange || isFollowUp) && watched.ForgivenAt - now <= MaxDebt;
    }

    /// <summary>Returns the sorted addresses, or null if the resolver has failed.</summary>
    private async Task<string?> LookUpAsync(string host, CancellationToken ct)
    {
        try
        {
            IPAddress[] addresses = await resolveAsync(host, ct);
            return string.Join(' ', addresses.Select(static one => one.ToString()).Order(StringComparer.Ordinal));
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData)
        {
            return "";
        }
        catch (Exception e) when (e is SocketException or ArgumentException or OperationCanceledException)
        {
            return null;
        }
    }

    private sealed class Watched(string? stored)
    {
        private readonly HashSet<string> _seen = new(stored is null ? [] : [stored], StringComparer.Ordinal);

        public string? LastSeen { get; private set; } = stored;

        public Task<string?>? Lookup { get; set; }

        public DateTimeOffset LookedAt { get; set; }

        public DateTimeOffset? ChangedAt { get; private set; }

        public bool HasUntriedChange { get; private set; }

        public DateTimeOffset FailedAt { get; private set; }

        /// <summary>When the CA has forgiven all failures so far.</summary>
        public DateTimeOffset ForgivenAt { get; private set; }

        public void NoteFailure(DateTimeOffset at)
        {
            if (at != FailedAt)
            {
                FailedAt = at;
                HasUntriedChange = false;
                ForgivenAt = (at > ForgivenAt ? at : ForgivenAt) + FailureCost;
            }
        }

        public async Task TakeLookupAsync(DateTimeOffset now)
        {
            if (Lookup is not { IsCompleted: true } ended)
            {
                return;
            }

            Lookup = null;
            LastSeen = await ended ?? LastSeen;
            bool isNew = LastSeen is not null && _seen.Count < MaxAddressSets && _seen.Add(LastSeen);
            if (isNew && _seen.Count > 1)
            {
                ChangedAt = now;
                HasUntriedChange = true;
            }
        }
    }
}
