using Cluster.Api.V1;
using Cluster.Model.Login;

namespace Cluster.Dashboard.Login;

/// <summary>Creates a one-time login link, as <c>cluster auth link create</c> does.</summary>
internal static class LoginLinkAction
{
    public static async Task<JsonNode> CreateAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        CreateLoginLinkRequest request = new()
        {
            Name = PageActions.Get(given, "name"),
            Rights = new()
            {
                Role = RoleOf(PageActions.Get(given, "role")),
                Teams = { WordsOf(given, "teams") },
                Stacks = { WordsOf(given, "stacks") },
                Grants = { WordsOf(given, "grants") },
            },
        };
        await daemon.RequireTeamsAsync(request.Rights, ct);
        CreateLoginLinkResponse link = await daemon.ChangeAsync(
            _ => daemon.Logins.CreateLoginLinkAsync(request, daemon.Soon(ct)),
            ct
        );

        // Without a route, a page that a manager serves knows its own address.
        string dashboard =
            link.Options.DashboardHost.Length > 0
                ? $"https://{link.Options.DashboardHost}"
                : WordsOf(given, "origin").FirstOrDefault() ?? LoginLinkText.NoDashboard;
        LoginLinkText text = new(link.Secret, link.Options.CaFingerprint, link.Options.Managers);
        return new JsonObject
        {
            ["link"] = text.ToUrl(dashboard),
            ["until"] = ObjectJson.Milliseconds(link.ExpiresTicks),
        };
    }

    private static UserRole RoleOf(string text) =>
        text switch
        {
            "reader" => UserRole.Reader,
            "operator" => UserRole.Operator,
            "administrator" => UserRole.Administrator,
            _ => throw new PageError("the role must be reader, operator or administrator", "role"),
        };

    private static string[] WordsOf(JsonObject given, string name) =>
        PageActions.TextOf(given, name)?.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries) ?? [];
}
