using System.Collections.Immutable;
using Cluster.Model.Time;
using Cluster.Node.Certificates;
using Cluster.Node.Keys;
using Cluster.Node.Roles;
using Microsoft.Extensions.Logging;

namespace Cluster.Node.Lifecycle;

/// <summary>
/// Keeps the node what the cluster says that it is: the certificate is renewed in time, and at once when another role, other roots or another member
/// is wanted; the new one brings them all. A task of each active node runs it. What must hold: roots are stored before a certificate that goes with
/// them is shown, a promotion before the others can count on the manager, and a demotion before the manager role stops.
/// </summary>
internal sealed class IdentityFollower(RoleHost host, ChangeGate gate, RoleFiles files, Random random, TimeProvider timeProvider, ILogger logger)
{
    private static readonly TimeSpan ShortestRetryDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestRetryDelay = TimeSpan.FromMinutes(1);

    /// <summary>The longest that a timer is set for: a clock that is put right meanwhile is noticed.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);

    /// <summary>Until the node ends. Tries again later and later, sooner when there is news.</summary>
    public async Task FollowAsync(ActiveNode active)
    {
        CancellationToken ct = active.Ending;
        DateTime due = NextRenewal(active);
        Task wanted = active.IdentityWantedAsync(ct);
        TimeSpan delay = ShortestRetryDelay;
        while (!ct.IsCancellationRequested)
        {
            if (wanted.IsCompleted) wanted = active.IdentityWantedAsync(ct);
            TimeSpan wait = active.WantsRenewal ? TimeSpan.Zero : due - timeProvider.GetUtcNow().UtcDateTime;
            if (wait > TimeSpan.Zero)
            {
                await Task.WhenAny(wanted, Task.Delay(wait < LongestWait ? wait : LongestWait, timeProvider, ct));
                continue;
            }

            if (await TryRenewAsync(active, ct))
            {
                (due, delay) = (NextRenewal(active), ShortestRetryDelay);
                continue;
            }

            object? before = active.Wanted;
            await Task.WhenAny(Task.Delay(delay, timeProvider, ct));
            delay = !Equals(before, active.Wanted) ? ShortestRetryDelay : delay.DoubledUpTo(LongestRetryDelay);
        }
    }

    private DateTime NextRenewal(ActiveNode active) =>
        RenewalTime.Of(active.Credentials.NotBeforeUtc, active.Credentials.NotAfterUtc, random.NextDouble());

    /// <summary>False: to be tried again.</summary>
    private async Task<bool> TryRenewAsync(ActiveNode active, CancellationToken ct)
    {
        try
        {
            // Asking may take long, and nothing has changed yet: a wish to leave need not wait for it.
            object? wish = active.Wanted;
            if (active.Manager is { } manager && timeProvider.GetUtcNow().UtcDateTime > active.Credentials.NotAfterUtc)
                await ReplaceEndedAsync(active, manager, ct);
            Result<IssuedIdentity> issued = await new RenewalClient(timeProvider)
                .RenewAsync(active.Keys, active.Credentials, active.Agent?.ConnectedManager, ct);
            if (issued.Refusal is { } refusal)
            {
                logger.LogNotRenewed(refusal.Message);
                return false;
            }

            using IDisposable turn = await gate.EnterAsync("a change of its certificate or role", ct);
            await TakeAsync(active, issued.Value, ct);
            active.Renewed(wish);
            return !active.WantsRenewal;
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception e) // whatever a role's start may throw: the node goes on as it was, and tries again
        {
            logger.LogIdentityFailed(e);
            return false;
        }
    }

    /// <summary>
    /// A manager that slept beyond its certificate's end is believed by nobody, and cannot even ask itself for the next one. What it gives itself
    /// is good for that.
    /// </summary>
    private async Task ReplaceEndedAsync(ActiveNode active, IManagerRole manager, CancellationToken ct)
    {
        Result<ImmutableArray<ImmutableArray<byte>>> issued = await manager.CertifyItselfAsync(ct);
        if (issued.Refusal is { } refusal)
        {
            logger.LogNotRenewed(refusal.Message);
            return;
        }

        using IDisposable turn = await gate.EnterAsync("the renewal of its certificate", ct);
        if (active.Keys.Role != NodeRole.Manager) return;
        host.Adopt(active, active.Keys with { CertificateChainDer = issued.Value });
        logger.LogEndedReplaced(active.Credentials.NotAfterUtc);
    }

    private async Task TakeAsync(ActiveNode active, IssuedIdentity issued, CancellationToken ct)
    {
        // What others will show is believed, and known after a restart too, before anything is done with the certificate that goes with it.
        if (issued.Roots.Generation != active.Keys.RootGeneration || !active.Keys.Believes(issued.Roots.Digest))
            host.Adopt(active, active.Keys.Believing(issued.Roots));
        NodeKeys keys = active.Keys with
        {
            Role = issued.Identity.Role,
            CertificateChainDer = issued.CertificateChainDer,
            Managers = issued.Managers.IsEmpty ? active.Keys.Managers : issued.Managers,
        };
        if (keys.Role == NodeRole.Manager && active.Keys.Manager is { } member && IsGivenUp(member, issued))
        {
            logger.LogGivenUp(member.RaftMemberId);
            await DemoteAsync(active, keys with { Role = NodeRole.Worker, CertificateChainDer = active.Keys.CertificateChainDer });
            keys = keys with { Manager = null };
        }

        if (keys.Role == active.Keys.Role) host.Adopt(active, keys);
        else if (keys.Role == NodeRole.Manager) await active.PromoteAsync(token => PromoteAsync(active, keys, issued.Incarnation, token), ct);
        else await DemoteAsync(active, keys);
        logger.LogRenewed(keys.Role, active.Credentials.NotAfterUtc);
    }

    /// <summary>
    /// The cluster does not take this manager for the member that it is: it was demoted, and promoted again before it noticed, and as a new member it
    /// has to begin anew. The same for one of another history.
    /// </summary>
    private static bool IsGivenUp(ManagerKeys member, IssuedIdentity issued) =>
        issued.Incarnation > member.Incarnation
            || (issued.RaftMemberId is { } known && (known != member.RaftMemberId || issued.Incarnation != member.Incarnation));

    /// <summary>
    /// Until it is stored a restart finds a worker, which is promoted anew. It is stored before the others can count on it: whatever happens to this
    /// machine then, it is the same member afterwards.
    /// </summary>
    private async Task PromoteAsync(ActiveNode active, NodeKeys keys, ulong incarnation, CancellationToken ct)
    {
        string listen = NodeAddresses.Listen(keys.ListenAddress).Value;
        Result<string> advertise = await NodeAddresses.AdvertiseTowardsAsync(keys.AdvertiseAddress, listen, keys.Managers[0], ct);
        if (advertise.Refusal is { } refusal) throw new InvalidOperationException($"this node cannot become a manager: {refusal.Message}");
        keys = keys with { ListenAddress = listen, AdvertiseAddress = advertise.Value, Manager = ManagerKeys.Create(incarnation) };
        files.DeleteLogs();
        active.Credentials.Replace(keys);
        NodeKeys before = active.Keys;
        try
        {
            await host.StartManagerAsync(active, keys, foundation: null, keys.Managers, () => host.Adopt(active, keys), ct);
        }
        catch (Exception e) when (!active.Ending.IsCancellationRequested)
        {
            // Given up for a leave, or not taken; else the others may count on it.
            if (e is OperationCanceledException || RoleHost.IsNotTaken(e) || active.Keys.Manager is null)
                host.Adopt(active, before with { Managers = active.Keys.Managers }, ClusterLock.Open);
            else host.ManagerEnded(e);
            throw;
        }

        // The list of managers has changed by this one meanwhile.
        host.Adopt(active, keys with { Managers = active.Keys.Managers });
    }

    /// <summary>This member was removed from the group and must never speak for it again.</summary>
    private async Task DemoteAsync(ActiveNode active, NodeKeys keys)
    {
        host.Adopt(active, keys with { Manager = null }, ClusterLock.Open);
        if (active.Manager is { } manager)
        {
            active.Manager = null;
            await manager.DisposeAsync();
        }

        files.DeleteLogs();
    }
}
