using Cluster.Api.V1;
using Cluster.Model.Alerts;
using Cluster.Model.Specs;
using Grpc.Core;

namespace Cluster.Dashboard;

/// <summary>The list and the actions of the Alerts page. Form fields have the names of the flags of <c>cluster alert</c>.</summary>
internal static class AlertsPage
{
    public static async Task<JsonNode> ReadAsync(ClusterConnection daemon, CancellationToken ct)
    {
        ListAlertsResponse all = await daemon.Alerts.ListAsync(ct);
        return new JsonObject
        {
            ["receivers"] = new JsonArray([.. all.Receivers.Select(Describe)]),
            ["silences"] = new JsonArray([.. all.Silences.Select(static silence => Describe(silence.ToModel()))]),
            ["kinds"] = JsonText.Of(all.ProblemKinds),
        };
    }

    public static async Task<JsonNode> AddAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        Task<ReceiverChange> adding = daemon.Alerts.AddAsync(ReadSpec(given), replaces: false, ct);
        JsonNode result = await ChangeAsync(adding, given);
        result["warnings"] = JsonText.Of((await adding).Warnings);
        return result;
    }

    public static Task<JsonNode> RemoveAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct) =>
        ChangeAsync(daemon.Alerts.RemoveAsync(PageActions.Get(given, "receiver"), ct), given);

    public static Task<JsonNode> ResumeAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct) =>
        ChangeAsync(daemon.Alerts.ResumeAsync(PageActions.Get(given, "receiver"), ct), given);

    public static async Task<JsonNode> TestAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        TestReceiverResponse result = await daemon.Alerts.TestAsync(PageActions.Get(given, "receiver"), ct);
        if (result.Error.Length > 0)
        {
            throw new PageError(result.Response.Length > 0 ? $"{result.Error} ({result.Response})" : result.Error);
        }

        return new JsonObject { ["response"] = result.Response, ["warnings"] = JsonText.Of(result.Warnings) };
    }

    public static async Task<JsonNode> SilenceAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        SilenceSpec spec = new()
        {
            Kind = Text(given, "kind"),
            Subject = Text(given, "subject").Trim(),
            Stack = Text(given, "stack").Trim(),
            Comment = Text(given, "comment"),
        };
        TimeSpan duration = Duration(given, "for") ?? throw new PageError("give a duration, such as 2h", "for");
        Task<AddSilenceResponse> adding = daemon.Alerts.SilenceAsync(spec, duration, ct);
        JsonNode result = await ChangeAsync(adding, given);
        result["warnings"] = JsonText.Of((await adding).Warnings);
        return result;
    }

    public static Task<JsonNode> EndSilenceAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct) =>
        ChangeAsync(daemon.Alerts.EndSilenceAsync(PageActions.Get(given, "silence"), ct), given);

    private static JsonObject Describe(ListedAlertReceiver listed)
    {
        ReceiverRecord receiver = listed.Receiver.ToModel();
        return new JsonObject
        {
            ["id"] = receiver.Id.ToString(),
            ["name"] = receiver.Name,
            ["type"] = receiver.Spec.TypeName,
            ["settings"] = AlertWords.SettingsOf(receiver),
            ["state"] = AlertWords.StateOf(receiver),
            ["firing"] = listed.Firing,
            ["pending"] = listed.Pending,
            ["succeededAt"] = ObjectJson.Milliseconds(receiver.Status.SucceededAt),
            ["error"] = receiver.Status.Error,
        };
    }

    private static JsonObject Describe(SilenceRecord silence) =>
        new()
        {
            ["id"] = silence.Id.ToString(),
            ["selector"] = AlertWords.SelectorOf(silence.Spec),
            ["comment"] = silence.Spec.Comment,
            ["by"] = silence.CreatedBy,
            ["endsAt"] = ObjectJson.Milliseconds(silence.EndsAt),
        };

    private static ReceiverSpec ReadSpec(JsonObject given)
    {
        ReceiverType type = Enum.TryParse(Text(given, "type"), ignoreCase: true, out ReceiverType known)
            ? known
            : throw new PageError("use webhook, slack, ntfy, smtp or heartbeat", "type");
        bool isHeartbeat = type == ReceiverType.Heartbeat;
        return new ReceiverSpec
        {
            Name = Text(given, "name").Trim(),
            Type = type,
            Url = Text(given, "url").Trim(),
            Username = Text(given, "username"),
            Password = Text(given, "password"),
            Token = Text(given, "token").Trim(),
            CaCertificates = Text(given, "ca-cert").Trim(),
            MailFrom = Text(given, "from").Trim(),
            MailTo = List(given, "to"),
            HasNoTls = Text(given, "no-tls").Length > 0,
            Wait = Duration(given, "wait") ?? (isHeartbeat ? TimeSpan.Zero : ReceiverSpec.DefaultWait),
            Interval = Duration(given, "interval") ?? (isHeartbeat ? ReceiverSpec.DefaultInterval : TimeSpan.Zero),
            IsCriticalOnly = Text(given, "severity") == "critical",
            Stacks = List(given, "stack"),
            ClusterName = Text(given, "cluster-name").Trim(),
        };
    }

    /// <summary>Shows an error at the form field with whose name it begins.</summary>
    private static async Task<JsonNode> ChangeAsync(Task change, JsonObject given)
    {
        try
        {
            await change;
            return new JsonObject();
        }
        catch (RpcException e)
            when (e.Status.Detail.Split(": ", 2) is [var name, var problem] && given.ContainsKey(name))
        {
            throw new PageError(problem, name);
        }
    }

    /// <summary>A form omits the fields that its type of receiver does not have.</summary>
    private static string Text(JsonObject given, string name) =>
        given[name] switch
        {
            null => "",
            JsonValue value when value.TryGetValue(out string? text) => text,
            _ => throw new PageError($"the page sent an invalid {name}: reload it"),
        };

    private static ValueList<string> List(JsonObject given, string name) =>
        Text(given, name)
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Distinct(StringComparer.Ordinal)
            .ToValueList();

    private static TimeSpan? Duration(JsonObject given, string name)
    {
        if (Text(given, name) is not { Length: > 0 } text)
        {
            return null;
        }

        Model.Result<TimeSpan> parsed = GoDuration.Parse(text);
        return parsed.Error is { } error ? throw new PageError(error.Message, name) : parsed.Value;
    }
}
