using System.Globalization;
using Cluster.Api.V1;

namespace Cluster.Dashboard;

/// <summary>Performs an action with the arguments from the page, and returns what the page should display.</summary>
internal delegate Task<JsonNode> PageAction(ClusterConnection daemon, JsonObject given, CancellationToken ct);

/// <summary>
/// The changes that the page can make. They use the same calls as the CLI commands, each with a request id.
/// </summary>
internal static class PageActions
{
    /// <summary>Returns null if there is no such action.</summary>
    public static PageAction? Find(string name) => name switch
    {
        "change" => ServiceForm.ChangeAsync,
        "scale" => static (daemon, given, ct) => Silently(
            ServiceChange.ScaleAsync(daemon, Get(given, "service"), Replicas(Get(given, "replicas")), ct)),
        "restart" => static (daemon, given, ct) => Silently(
            ServiceChange.UpdateAsync(daemon, Get(given, "service"), spec => spec with { ForceUpdate = spec.ForceUpdate + 1 }, ct)),
        "continue" => static (daemon, given, ct) => Silently(ResumeAsync(daemon, Get(given, "service"), ct)),
        "pause" => Steer(UpdateAction.Pause),
        "advance" => Steer(UpdateAction.Continue),
        "abort" => Steer(UpdateAction.Abort),
        "rollback" => static (daemon, given, ct) => WithOpeningsAsync(
            warnings => ServiceChange.RollBackAsync(daemon, Get(given, "service"), Revision(given), ct, warnings)),
        "add-receiver" => AlertsPage.AddAsync,
        "test-receiver" => AlertsPage.TestAsync,
        "resume-receiver" => AlertsPage.ResumeAsync,
        "remove-receiver" => AlertsPage.RemoveAsync,
        "add-silence" => AlertsPage.SilenceAsync,
        "end-silence" => AlertsPage.EndSilenceAsync,
        "revoke-identity" => IdentitiesPage.RevokeAsync,
        "unblock-logins" => IdentitiesPage.UnblockAsync,
        "login-link" => Login.LoginLinkAction.CreateAsync,
        "check" => StackEditor.CheckAsync,
        "deploy" => StackEditor.DeployAsync,
        "rollback-stack" => static (daemon, given, ct) => WithOpeningsAsync(
            async warnings => warnings.AddRange((await RollBackStackAsync(daemon, Get(given, "stack"), Revision(given), ct)).Warnings)),
        "follow-git" => GitActions.FollowAsync,
        "sync-git" => GitActions.Steer(GitAction.Sync),
        "pause-git" => GitActions.Steer(GitAction.Pause),
        "resume-git" => GitActions.Steer(GitAction.Resume),
        "remove-stack" => static (daemon, given, ct) => WithOpeningsAsync(
            async warnings => warnings.AddRange((await RemoveStackAsync(daemon, Get(given, "stack"), ct)).Warnings)),
        "remove" => static (daemon, given, ct) => WithOpeningsAsync(
            async warnings => warnings.AddRange((await RemoveAsync(daemon, Get(given, "service"), ct)).Warnings)),
        "availability" => static (daemon, given, ct) => Silently(ChangeAsync(daemon, Get(given, "node"), Availability(Get(given, "to")), ct)),
        "node-labels" => Nodes.NodeLabelForm.SaveAsync,
        "create-secret" => Secrets.SecretActions.CreateAsync,
        "update-secret" => Secrets.SecretActions.UpdateAsync,
        "remove-secret" => Secrets.SecretActions.RemoveAsync,
        _ => null,
    };

    public static string Get(JsonObject given, string name) =>
        TextOf(given, name) ?? throw new PageError($"the page did not send the {name}: reload it");

    /// <summary>Returns null if the page sent no such text, or an empty one.</summary>
    public static string? TextOf(JsonObject given, string name) =>
        given[name] is JsonValue value && value.TryGetValue(out string? text) && text.Length > 0 ? text : null;

    /// <summary>Returns an empty response; the result shows up in the live changes.</summary>
    private static async Task<JsonNode> Silently(Task change)
    {
        await change;
        return new JsonObject();
    }

    /// <summary>Like <see cref="Silently"/>, unless the change warns of ports and routes that it reopens.</summary>
    private static async Task<JsonNode> WithOpeningsAsync(Func<List<string>, Task> change)
    {
        List<string> warnings = [];
        await change(warnings);
        return warnings.Count == 0 ? new JsonObject() : new JsonObject { ["openings"] = JsonText.Of(warnings) };
    }

    private static PageAction Steer(UpdateAction action) =>
        (daemon, given, ct) => WithOpeningsAsync(warnings => ServiceChange.SteerAsync(daemon, Get(given, "service"), action, ct, warnings));

    /// <summary>The same spec resumes an update that a failure has paused. A second click skips no step.</summary>
    private static async Task ResumeAsync(ClusterConnection daemon, string service, CancellationToken ct)
    {
        var present = await ServiceChange.UpdateAsync(daemon, service, static spec => spec, ct);
        if (present.ToModel().Update is { IsPausedOnRequest: true })
            await ServiceChange.SteerAsync(daemon, service, UpdateAction.Continue, ct);
    }

    private static Task<RemoveServiceResponse> RemoveAsync(ClusterConnection daemon, string service, CancellationToken ct) => daemon.ChangeAsync(
        id => daemon.Control.RemoveServiceAsync(new RemoveServiceRequest { RequestId = id, ServiceId = service }, daemon.Soon(ct)), ct);

    private static Task<RemoveStackResponse> RemoveStackAsync(ClusterConnection daemon, string stack, CancellationToken ct) =>
        daemon.ChangeAsync(
            id => daemon.Control.RemoveStackAsync(new() { RequestId = id, StackId = stack }, daemon.Soon(ct)), ct);

    private static Task<RollbackStackResponse> RollBackStackAsync(ClusterConnection daemon, string stack, int revision,
        CancellationToken ct) =>
        daemon.ChangeAsync(
            id => daemon.Control.RollbackStackAsync(
                new() { RequestId = id, StackId = stack, Revision = revision }, daemon.Soon(ct)),
            ct);

    /// <summary>0 means the previous revision.</summary>
    private static int Revision(JsonObject given) => given["revision"] switch
    {
        null => 0,
        JsonValue value when value.TryGetValue(out int revision) && revision > 0 => revision,
        _ => throw new PageError("the page sent an invalid revision: reload it"),
    };

    private static Task ChangeAsync(ClusterConnection daemon, string node, NodeAvailability availability, CancellationToken ct) =>
        NodeChange.ApplyAsync(
            daemon,
            node,
            spec =>
            {
                bool isOther = spec.Availability != availability;
                spec.Availability = availability;
                return isOther;
            },
            ct);

    private static int Replicas(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int replicas)
            ? replicas
            : throw new PageError($"'{text}' is not a number of replicas");

    private static NodeAvailability Availability(string text) => text switch
    {
        "active" => NodeAvailability.Active,
        "pause" => NodeAvailability.Pause,
        "drain" => NodeAvailability.Drain,
        _ => throw new PageError($"unknown availability '{text}': use active, pause or drain"),
    };
}
