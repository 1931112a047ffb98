using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Audit;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Api.Calls;

/// <summary>The calls about identities and the audit trail that the command line and the dashboard share.</summary>
public static class IdentityCalls
{
    /// <summary>Returns all pages as one response, sorted by name and expiry.</summary>
    public static Task<ListIdentitiesResponse> ListIdentitiesAsync(
        this ClusterConnection daemon,
        bool withExpired,
        CancellationToken ct
    ) => UnlessOlderAsync("identities cannot be listed", async () =>
        {
            ListIdentitiesResponse? first = null;
            List<ListedIdentity> all = await Pages.ReadAllAsync<ListedIdentity, ListIdentitiesResponse>(
                after =>
                    daemon.CallAsync(() =>
                        daemon.Identities.ListIdentitiesAsync(
                            new() { AfterIdentityId = after, WithExpired = withExpired },
                            daemon.Soon(ct)
                        )
                    ),
                page =>
                {
                    first ??= page;
                    return (page.Identities, page.NextAfterIdentityId);
                }
            );
            if (!first!.IsRecorded)
            {
                throw FeatureLevels.TooLow("identities cannot be listed").ToRpcException();
            }

            first.Identities.Clear();
            first.Identities.Add(
                all.OrderBy(static one => one.Identity.Name, StringComparer.Ordinal)
                    .ThenBy(static one => one.Identity.ExpiresAtTicks)
            );
            return first;
        });

    public static Task<GetOwnIdentityResponse> GetOwnIdentityAsync(
        this ClusterConnection daemon,
        CancellationToken ct
    ) =>
        UnlessOlderAsync("identities cannot be shown", () =>
            daemon.CallAsync(() => daemon.Identities.GetOwnIdentityAsync(new(), daemon.Soon(ct)))
        );

    public static Task<RevokeIdentitiesResponse> RevokeAsync(
        this ClusterConnection daemon,
        RevokeIdentitiesRequest request,
        CancellationToken ct
    ) =>
        UnlessOlderAsync("identities cannot be revoked", () =>
            daemon.ChangeAsync(
                id => daemon.Identities.RevokeIdentitiesAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
                ct
            )
        );

    public static Task UnblockLoginsAsync(this ClusterConnection daemon, string name, CancellationToken ct) =>
        UnlessOlderAsync("logins cannot be unblocked", () =>
            daemon.ChangeAsync(
                id => daemon.Identities.UnblockLoginsAsync(new() { RequestId = id, Name = name }, daemon.Soon(ct)),
                ct
            )
        );

    public static Task UpdateIdentitiesAsync(
        this ClusterConnection daemon,
        UpdateIdentitiesRequest request,
        CancellationToken ct
    ) =>
        UnlessOlderAsync("identities cannot be changed", () =>
            daemon.ChangeAsync(
                id => daemon.Identities.UpdateIdentitiesAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
                ct
            )
        );

    /// <summary>Reads all pages. A manager of an earlier release has no teams.</summary>
    public static async Task<List<ListedTeam>> ListTeamsAsync(this ClusterConnection daemon, CancellationToken ct)
    {
        List<ListedTeam> teams = [];
        ListTeamsRequest request = new();
        try
        {
            do
            {
                ListTeamsResponse page = await daemon.CallAsync(() =>
                    daemon.Identities.ListTeamsAsync(request, daemon.Soon(ct))
                );
                teams.AddRange(page.Teams);
                request.AfterName = page.NextAfterName;
            } while (request.AfterName.Length > 0);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return [];
        }

        return teams;
    }

    /// <summary>A manager of an earlier release would ignore the teams of a rule or link, and give it the whole cluster.</summary>
    public static async Task RequireTeamsAsync(this ClusterConnection daemon, LoginRights rights, CancellationToken ct)
    {
        List<ListedTeam> known = rights.Teams.Count > 0 ? await daemon.ListTeamsAsync(ct) : [];
        if (rights.Teams.Except(known.Select(static one => one.Team.Name)).FirstOrDefault() is { } unknown)
        {
            throw ClusterError.NotFound($"no such team: {unknown}; 'cluster auth team ls' lists them").ToRpcException();
        }
    }

    public static Task<ChangeTeamResponse> CreateTeamAsync(
        this ClusterConnection daemon,
        ChangeTeamRequest request,
        CancellationToken ct
    ) =>
        UnlessOlderAsync("teams cannot be created", () =>
            daemon.ChangeAsync(
                id => daemon.Identities.CreateTeamAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
                ct
            )
        );

    public static Task<ChangeTeamResponse> UpdateTeamAsync(
        this ClusterConnection daemon,
        ChangeTeamRequest request,
        CancellationToken ct
    ) =>
        UnlessOlderAsync("there are no teams", () =>
            daemon.ChangeAsync(
                id => daemon.Identities.UpdateTeamAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
                ct
            )
        );

    public static Task RemoveTeamAsync(this ClusterConnection daemon, string name, CancellationToken ct) =>
        UnlessOlderAsync("there are no teams", () =>
            daemon.ChangeAsync(
                id => daemon.Identities.RemoveTeamAsync(new() { RequestId = id, Name = name }, daemon.Soon(ct)),
                ct
            )
        );

    /// <summary>Reads all pages, oldest first.</summary>
    public static Task<List<AuditEntry>> ListAuditAsync(
        this ClusterConnection daemon,
        ListAuditEventsRequest request,
        CancellationToken ct
    ) =>
        UnlessOlderAsync("there is no audit trail", () =>
            Pages.ReadAllAsync(
                after =>
                    daemon.CallAsync(() =>
                        daemon.Audit.ListAuditEventsAsync(new(request) { After = after }, daemon.Soon(ct))
                    ),
                static page => (page.Events.Select(AuditCodec.ToModel), page.NextAfter)
            )
        );

    /// <summary>A manager of an earlier release does not know the call.</summary>
    private static async Task<T> UnlessOlderAsync<T>(string what, Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw FeatureLevels.TooLow(what).ToRpcException();
        }
    }
}
