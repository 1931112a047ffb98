using Cluster.Api.V1;
using GitSource = Cluster.Model.Git.GitSource;

namespace Cluster.Dashboard;

/// <summary>Makes a stack follow Git, and steers it, as <c>stack deploy --git</c> and <c>stack git</c> do.</summary>
internal static class GitActions
{
    public static async Task<JsonNode> FollowAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        GitSource source = new()
        {
            Url = PageActions.Get(given, "url").Trim(),
            Branch = PageActions.TextOf(given, "branch")?.Trim() ?? "",
            Files =
            [
                .. PageActions
                    .Get(given, "files")
                    .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
            ],
            Secret = PageActions.TextOf(given, "secret")?.Trim() ?? "",
            Prunes = PageActions.TextOf(given, "prune") is not null,
        };
        FollowGitRequest request = new() { Stack = PageActions.Get(given, "stack").Trim(), Source = source.ToProto() };

        // The form lacks variables, profiles and the other settings that the present source may have.
        if ((await daemon.ListStacksAsync(ct)).Any(row => row.Stack.Name == request.Stack && row.Stack.Git is not null))
        {
            throw new PageError(
                $"stack {request.Stack} already follows Git: 'cluster stack deploy --git' changes its source",
                "stack"
            );
        }

        await daemon.ChangeAsync(id => daemon.Git.FollowGitAsync(new(request) { RequestId = id }, daemon.Soon(ct)), ct);
        return new JsonObject();
    }

    public static PageAction Steer(GitAction action) =>
        async (daemon, given, ct) =>
        {
            SteerGitRequest request = new() { StackId = PageActions.Get(given, "stack"), Action = action };
            await daemon.ChangeAsync(
                id => daemon.Git.SteerGitAsync(new(request) { RequestId = id }, daemon.Soon(ct)),
                ct
            );
            return new JsonObject();
        };
}
