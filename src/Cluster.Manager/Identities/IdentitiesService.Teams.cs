using Cluster.Api.Codec;
using Cluster.Control.Teams;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Model.Identities;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Identities;

/// <summary>The API for teams. Writes are commands of <see cref="TeamCommands"/>.</summary>
internal sealed partial class IdentitiesService
{
    public override Task<V1.ListTeamsResponse> ListTeams(V1.ListTeamsRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
            Caller caller = authorizer.CallerOf(context);
            IEnumerable<TeamRecord> teams = view
                .Teams.SkipWhile(team => string.CompareOrdinal(team.Name, request.AfterName) <= 0)
                .Where(team => caller.Scope is null || caller.Teams.Contains(team.Name));
            ListPage<TeamRecord, V1.ListedTeam> page = ListPage.Of(teams, 0, MaxListed, team => new V1.ListedTeam
            {
                Team = team.ToProto(),
                Use = team.Quota == default ? null : TeamUse.Of(view, team).Total.ToProto(),
            });
            return new V1.ListTeamsResponse
            {
                Teams = { page.Items },
                NextAfterName = page.HasMore ? page.Items[^1].Team.Name : "",
            };
        });

    public override Task<V1.ChangeTeamResponse> CreateTeam(V1.ChangeTeamRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            await SubmitAsync(context, request.RequestId, TeamCommands.CreateRequest, transaction =>
                TeamCommands.Create(transaction, request.Name, UpdateOf(request.Add, null), request.Quotas)
            );
            return WarningsOf(request.Name, hasNewStacks: true);
        });

    public override Task<V1.ChangeTeamResponse> UpdateTeam(V1.ChangeTeamRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            await SubmitAsync(context, request.RequestId, TeamCommands.UpdateRequest, transaction =>
                TeamCommands.Update(transaction, request.Name, UpdateOf(request.Add, request.Remove), request.Quotas)
            );
            return WarningsOf(request.Name, hasNewStacks: request.Add?.Stacks.Count > 0);
        });

    public override Task<V1.RemoveTeamResponse> RemoveTeam(V1.RemoveTeamRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            await SubmitAsync(context, request.RequestId, TeamCommands.RemoveRequest, transaction =>
                TeamCommands.Remove(transaction, request.Name)
            );
            return new V1.RemoveTeamResponse();
        });

    private V1.ChangeTeamResponse WarningsOf(string name, bool hasNewStacks)
    {
        StoreSnapshot view = control.Committed.Current;
        return new()
        {
            Warnings = { view.GetTeam(name) is { } team ? TeamBoundaries.WarningsOf(view, team, hasNewStacks) : [] },
        };
    }
}
