using System.Net;
using Cluster.Api.Roles;
using Cluster.Control.Git;
using Cluster.Manager.Authorization;
using Cluster.Model.Git;
using Cluster.Model.Identities;
using Cluster.Model.Time;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Scopes;

/// <summary>
/// A sync runs as root on the leader. If its source is scoped, the sync names its stack in each call, and gets no more
/// than the rights that <see cref="GitAuthors"/> gives that source.
/// </summary>
internal static class GitFollowers
{
    /// <summary>Whether the call comes from the sync of a scoped source.</summary>
    public static bool IsSync(ServerCallContext context) => StackOf(context) is not null;

    public static string? StackOf(ServerCallContext context) =>
        context.RequestHeaders.GetValue(GitSyncOptions.FollowerHeader);

    /// <summary>Returns the sync of a stack as a caller, or why its rights have ended.</summary>
    public static Result<Caller> CallerOf(StoreView store, string stack, TimeProvider time)
    {
        if (store.FindStackByName(stack)?.Git is not { IsScoped: true } git)
        {
            return Denial.Of($"stack {stack} no longer follows this Git source");
        }

        Result<AccessScope> scope = GitAuthors.ScopeOf(store, git, ClusterTime.FromUtc(time.GetUtcNow()));
        if (scope.Error is { } ended)
        {
            return ended;
        }

        IdentityRecord? author = GitAuthors.Of(store, git);
        return new Caller
        {
            User = author?.Name ?? GitSync.Actor,
            Role = Model.Certificates.UserRole.Operator,
            Identity = author?.Id ?? default,
            Scope = scope.Value,
            Teams = git.Teams,
        };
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
        if (!git.IsScoped)
        {
            return null;
        }

        Result<Caller> follower = CallerOf(store, stack, time);
        if (follower.Error is { } ended)
        {
            return ended;
        }

        // The scope may have been narrowed, and a name may resolve to another address by now.
        ScopedView view = new(store, follower.Value.Scope!);
        ClusterError? error = CheckSource(view, stack, git.Source)
            ?? await CheckServerAsync(view.Scope, git.Source.Url, ct);
        return error.In($"the source has the rights of {git.Rights}, which is limited to some stacks");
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

        string server = parsed.Value.Server;
        string host = Uri.TryCreate($"ssh://{server}", UriKind.Absolute, out Uri? uri) ? uri.IdnHost : server;
        IPAddress[] addresses = await ServerRights.ResolveAsync(host, ct);
        return addresses.Any(ServerRights.IsOfHost) ? Denial.OfHost($"the Git server {server}") : null;
    }
}
