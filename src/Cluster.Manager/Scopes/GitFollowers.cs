using System.Net;
using System.Net.Sockets;
using Cluster.Api.Roles;
using Cluster.Control.Identities;
using Cluster.Manager.Authorization;
using Cluster.Model.Git;
using Cluster.Model.Identities;
using Cluster.Model.Time;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Scopes;

/// <summary>
/// A sync runs as root on the leader. If a scoped identity has made the stack follow Git, the sync names that identity in
/// each call, and gets no more than its rights.
/// </summary>
internal static class GitFollowers
{
    /// <summary>Whether the call comes from the sync of a stack that has a follower.</summary>
    public static bool IsSync(ServerCallContext context) => FollowerOf(context) is not null;

    public static string? FollowerOf(ServerCallContext context) =>
        context.RequestHeaders.GetValue(GitSyncOptions.FollowerHeader);

    /// <summary>Returns the follower as a caller, or why its rights have ended.</summary>
    /// <param name="follower">See <see cref="GitSync.Follower"/>.</param>
    public static Result<Caller> CallerOf(StoreView store, string follower, TimeProvider time)
    {
        const string Advice = "run 'cluster stack deploy --git' again, with a valid identity";
        if (
            !IdentityId.TryParse(follower, out IdentityId id) || store.GetIdentity(id) is not { Scope: not null } record
        )
        {
            return Denial.Of($"the identity that made the stack follow Git no longer exists: {Advice}");
        }

        ClusterTime now = ClusterTime.FromUtc(time.GetUtcNow());
        string? ending = IdentityRules.StatusOf(store, record, now, IdentityRules.TrustedRootDigests(store)) switch
        {
            IdentityStatus.Valid => null,
            IdentityStatus.Expired => "has expired",
            IdentityStatus.Revoked => "was revoked",
            _ => "was issued by a former root",
        };
        return ending is null
            ? new Caller
            {
                User = record.Name,
                Role = record.Role,
                Identity = id,
                Scope = record.Scope,
            }
            : Denial.Of($"the identity of user {record.Name}, who made the stack follow Git, {ending}: {Advice}");
    }

    /// <summary>Returns why the leader must not poll for a stack any more, or null.</summary>
    public static async Task<ClusterError?> CheckPollAsync(
        StoreView store,
        string stack,
        GitSync git,
        TimeProvider time,
        CancellationToken ct
    )
    {
        if (git.Follower.Length == 0)
        {
            return null;
        }

        Result<Caller> follower = CallerOf(store, git.Follower, time);
        if (follower.Error is { } ended)
        {
            return ended;
        }

        // The scope may have been narrowed, and a name may resolve to another address by now.
        ScopedView view = new(store, follower.Value.Scope!);
        ClusterError? error = CheckSource(view, stack, git.Source)
            ?? await CheckServerAsync(view.Scope, git.Source.Url, ct);
        return error.In($"user {follower.Value.User}, who made the stack follow Git, is limited to some stacks");
    }

    /// <summary>The leader sends the secret to whichever server the source names.</summary>
    public static ClusterError? CheckSource(ScopedView view, string stack, GitSource source)
    {
        IEnumerable<string> secrets = new[] { source.Secret, source.WebhookSecret }.Where(static name =>
            name.Length > 0
        );
        return view.Covers(stack)
            ? secrets.FirstError(name => view.CheckFileUse(Model.States.SecretKind.Secret, name))
            : Denial.OfStack(stack);
    }

    /// <summary>Denies a server that only the leader itself can reach.</summary>
    public static async Task<ClusterError?> CheckServerAsync(AccessScope scope, string url, CancellationToken ct)
    {
        Result<GitUrl> parsed = GitUrl.Parse(url);
        if (parsed.Error is not null || scope.Allows(GrantKind.Host))
        {
            return parsed.Error;
        }

        IPAddress[] addresses = await AddressesOfAsync(parsed.Value.Server, ct);
        return addresses.Any(IsOfHost) ? Denial.OfHost($"the Git server {parsed.Value.Server}") : null;
    }

    private static async Task<IPAddress[]> AddressesOfAsync(string server, CancellationToken ct)
    {
        string host = Uri.TryCreate($"ssh://{server}", UriKind.Absolute, out Uri? uri) ? uri.IdnHost : server;
        try
        {
            return IPAddress.TryParse(host, out IPAddress? literal)
                ? [literal]
                : await Dns.GetHostAddressesAsync(host, ct);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase) ? [IPAddress.Loopback] : [];
        }
    }

    private static bool IsOfHost(IPAddress address)
    {
        IPAddress plain = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        bool isLinkLocal = plain.IsIPv6LinkLocal || plain.GetAddressBytes() is [169, 254, _, _];
        return isLinkLocal
            || IPAddress.IsLoopback(plain)
            || plain.Equals(IPAddress.Any)
            || plain.Equals(IPAddress.IPv6Any);
    }
}
