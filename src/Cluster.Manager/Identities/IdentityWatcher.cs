using System.Threading.Channels;
using Cluster.Manager.Authorization;
using Cluster.Model.Identities;
using Cluster.Rpc.Server;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Identities;

/// <summary>
/// Ends the open calls of identities that were revoked, and the streams of those whose scope has shrunk. It is notified
/// on the event loop, and acts on its own loop.
/// </summary>
internal sealed class IdentityWatcher(TimeProvider timeProvider)
{
    /// <summary>Lets administrators who revoke themselves get the answer. New calls are refused meanwhile.</summary>
    private static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(250);

    private static readonly Status ScopeChanged = new(
        StatusCode.Unavailable,
        "an administrator has changed the scope of your identity: run the command again"
    );

    private readonly Lock _lock = new();
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private HashSet<IdentityId> _narrowed = [];
    private HashSet<string> _narrowedTeams = [];

    public void Committed(IReadOnlyList<Change> changes)
    {
        foreach (Change change in changes)
        {
            if (change is { Before: IdentityRecord before, After: IdentityRecord after })
            {
                Compare(before, after);
            }
            else if (
                change is { Before: TeamRecord wider, After: TeamRecord team }
                && !team.Scope.Contains(wider.Scope)
            )
            {
                lock (_lock)
                {
                    _narrowedTeams.Add(team.Name);
                }

                _changed.Writer.TryWrite(true);
            }
            else if (change.After is RevokedName)
            {
                _changed.Writer.TryWrite(true);
            }
        }
    }

    /// <summary>A snapshot has replaced the state, so any scope may have shrunk.</summary>
    public void Restored(StoreSnapshot state)
    {
        lock (_lock)
        {
            _narrowed.UnionWith(state.Identities.Where(WasUpdated).Select(static record => record.Id));
            _narrowedTeams.UnionWith(
                state
                    .Teams.Where(static team => team.Meta.Version != team.Meta.CreatedVersion)
                    .Select(static team => team.Name)
            );
        }

        _changed.Writer.TryWrite(true);

        static bool WasUpdated(IdentityRecord record) =>
            record.Scope is not null && record.Meta.Version != record.Meta.CreatedVersion;
    }

    public async Task RunAsync(RpcServer server, Authorizer authorizer, CancellationToken ct)
    {
        await foreach (bool _ in _changed.Reader.ReadAllAsync(ct))
        {
            (HashSet<IdentityId> users, HashSet<string> teams) = TakeNarrowed();
            if (users.Count + teams.Count > 0)
            {
                server.EndStreams(
                    peer => users.Contains(authorizer.UserIdOf(peer)) || teams.Overlaps(authorizer.TeamsOf(peer)),
                    ScopeChanged
                );
            }

            await Task.Delay(AnswerTime, timeProvider, ct);
            server.Reauthorize();
        }
    }

    private void Compare(IdentityRecord before, IdentityRecord after)
    {
        // An identity that gets its first team has moved its own scope there.
        bool mayHaveLess = after.Teams.IsEmpty
            ? before.Scope is { } earlier && after.Scope?.Contains(earlier) != true
            : !before.Teams.IsEmpty && before.Teams != after.Teams;
        if (mayHaveLess)
        {
            lock (_lock)
            {
                _narrowed.Add(after.Id);
            }
        }
        else if (before.Revocation == after.Revocation)
        {
            return;
        }

        _changed.Writer.TryWrite(true);
    }

    private (HashSet<IdentityId> Users, HashSet<string> Teams) TakeNarrowed()
    {
        lock (_lock)
        {
            (HashSet<IdentityId>, HashSet<string>) taken = (_narrowed, _narrowedTeams);
            (_narrowed, _narrowedTeams) = ([], []);
            return taken;
        }
    }
}
