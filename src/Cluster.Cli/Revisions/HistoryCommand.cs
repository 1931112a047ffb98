using System.Text.RegularExpressions;
using Cluster.Client.Stacks;
using Cluster.DockerFormat.Events;
using Cluster.Model.Scaling;
using Cluster.Model.Time;
using Cluster.Model.Validation;
using Revision = Cluster.Model.Objects.Revision;

namespace Cluster.Cli.Revisions;

/// <summary>
/// <c>service history</c> and <c>stack history</c>: list the revisions, with their authors and changes.
/// </summary>
internal sealed partial class HistoryCommand : CliCommand
{
    private const int ShownChanges = 80;

    private static readonly ListFormat Format = new(
        [new("Revision", "REVISION"), new("CreatedAt", "CREATED"), new("By", "BY"), new("Changes", "CHANGES")],
        "{{.Revision}}\t{{.CreatedAt}}\t{{.By}}\t{{.Changes}}")
    {
        QuietField = "Revision",
    };

    private static readonly ListColumn[] StackColumns =
    [
        new("Revision", "REVISION"), new("CreatedAt", "CREATED"), new("By", "BY"), new("Outcome", "OUTCOME"), new("Reason", "REASON"),
        new("Commit", "COMMIT"), new("Image", "IMAGE"), new("Snapshot", "SNAPSHOT"), new("Changes", "CHANGES"),
    ];

    private readonly bool _isStack;
    private readonly Option<string> _format;
    private readonly Option<bool> _noTrunc;
    private readonly Option<bool> _quiet;
    private readonly Argument<string> _name;

    private HistoryCommand(CliContext context, bool isStack, string description)
        : base(context, "history", description)
    {
        _isStack = isStack;
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Revision}} {{.By}}'");
        _noTrunc = Switch("--no-trunc", isStack ? "Do not truncate images, commits and changes" : "Do not truncate the list of changes");
        _quiet = Switch("--quiet", "Print only the numbers of the revisions", "-q");
        _name = One(isStack ? "STACK" : "SERVICE", "Name, id or id prefix");
    }

    public static HistoryCommand OfServices(CliContext context) =>
        new(context, isStack: false,
            "Show the revisions of a service, who made them and what changed; 'cluster service rollback --to N' restores one");

    public static HistoryCommand OfStacks(CliContext context) =>
        new(
            context, isStack: true,
            "Show the recent deployments of a stack with their authors, outcomes and images; 'cluster stack rollback --to N' restores one");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_name);
        Api.V1.Service? service = _isStack ? null : (await daemon.GetServiceAsync(name, ct)).Service;
        Api.V1.Stack? stack = _isStack ? await daemon.GetStackAsync(name, ct) : null;
        string id = service?.Id ?? stack!.Id;
        RevisionList list = await daemon.ListRevisionsAsync(id, ct);
        IReadOnlyList<Revision> revisions = list.Revisions;
        Dictionary<string, string> hosts = (await daemon.ListNodesAsync(ct)).ToDictionary(node => node.Id, node => node.Spec.Name);
        foreach (Revision revision in revisions.Reverse().Where(static revision => revision.NodeName.Length > 0))
            hosts.TryAdd(revision.By.Split(':', 2)[^1], revision.NodeName); // of nodes that were removed since
        bool isWhole = flags.GetValue(_noTrunc), isTable = ListFormat.IsTable(flags.GetValue(_format));
        bool isQuiet = flags.GetValue(_quiet);
        if (_isStack)
        {
            await StackFormat(stack!, revisions).WriteAsync(Output, flags.GetValue(_format), isQuiet, revisions.Select(StackRow).Reverse());
            return;
        }

        IEnumerable<(ClusterTime At, JsonObject Row)> made = revisions.Select((revision, i) => Row(
            revision.Key.Number, revision.At, revision.By,
            RevisionChanges.Summarise(list, i == 0 ? null : revisions[i - 1], revision, _isStack),
            revision.Outcome.Length > 0 && isTable ? $" ({revision.Outcome.ReplaceLineEndings(" ")})" : ""));

        // The scaler's steps are no revisions, so they have no number.
        IEnumerable<(ClusterTime At, JsonObject Row)> steps = (service?.ToModel().Scaling.Steps ?? []).Select(step =>
            Row("-", step.At, ScalingStep.Actor, $"replicas {step.From} -> {step.To}: {step.Reason}", outcome: ""));
        IEnumerable<JsonObject> rows =
            made.Concat(isQuiet ? [] : steps).OrderBy(static one => one.At).Select(static one => one.Row).Reverse();
        await Format.WriteAsync(Output, flags.GetValue(_format), isQuiet, rows);

        JsonObject StackRow(Revision revision, int index)
        {
            Revision? before = index > 0 && revisions[index - 1].Key.Number == revision.Key.Number - 1 ? revisions[index - 1] : null;
            string changes = RevisionChanges.Summarise(list, before, revision, isStack: true);
            string reason = revision.Release?.Reason.ReplaceLineEndings(" ") ?? "";
            string commit = revision.Release?.Commit ?? "";
            IReadOnlyList<string> images = ReleaseText.Images(before, revision);
            bool isShort = isTable && !isWhole;
            (_, JsonObject row) = Row(revision.Key.Number, revision.At, revision.By, changes, isTable && reason.Length > 0 ? $" ({reason})" : "");
            row["Outcome"] = ReleaseText.Outcome(revision.Release);
            row["Reason"] = reason;
            row["Commit"] = isShort ? Model.Git.GitSync.Abbreviate(commit) : commit;
            row["Image"] = isShort ? ReleaseText.Abbreviate(images) : string.Join(", ", images);
            row["Snapshot"] = stack!.Snapshots.FirstOrDefault(one => one.Revision == revision.Key.Number)?.Name ?? "";
            return row;
        }

        (ClusterTime, JsonObject) Row(JsonNode number, ClusterTime at, string by, string changes, string outcome) =>
            (at, new JsonObject
            {
                ["Revision"] = number,
                ["CreatedAt"] = HumanText.Ago(at, Context.Time),
                ["By"] = isTable ? ActorText.Of(by, id => hosts.GetValueOrDefault(id, id)) : NameOf(by, hosts),
                ["Changes"] = (isWhole ? changes : TextRules.Truncate(isTable ? Shorten(changes) : changes, ShownChanges)) + outcome,
            });
    }

    /// <summary>The table has columns for commits and snapshots only if there are any.</summary>
    private static ListFormat StackFormat(Api.V1.Stack stack, IEnumerable<Revision> revisions)
    {
        string commit = revisions.Any(static revision => revision.Release is { Commit.Length: > 0 }) ? "{{.Commit}}\t" : "";
        string snapshot = stack.Snapshots.Count > 0 ? "{{.Snapshot}}\t" : "";
        return new(StackColumns, "{{.Revision}}\t{{.CreatedAt}}\t{{.By}}\t{{.Outcome}}\t" + commit + snapshot + "{{.Image}}\t{{.Changes}}")
        {
            QuietField = "Revision",
        };
    }

    /// <summary>Paths and digests would take the room of the new values.</summary>
    private static string Shorten(string changes) => changes.Length <= ShownChanges ? changes : LongParts().Replace(changes, "");

    [GeneratedRegex(@"(?<=^|; )TaskTemplate\.(?:ContainerSpec\.)?|(?<=@sha256:[0-9a-f]{8})[0-9a-f]{56}", RegexOptions.None, 1000)]
    private static partial Regex LongParts();

    /// <summary>
    /// Formats an actor for scripts. A node or its root user is shown as <c>node:NAME</c> or <c>local:NAME</c>, with
    /// the id if the name is unknown.
    /// </summary>
    private static string NameOf(string actor, Dictionary<string, string> hosts) =>
        actor.Split(':', 2) is [var kind, var id] && hosts.TryGetValue(id, out string? host) ? $"{kind}:{host}" : actor;
}

/// <summary>The flag that selects a rollback's target revision.</summary>
internal static class RevisionOption
{
    /// <summary>0 means the default.</summary>
    public static Option<int> Create(string standard)
    {
        Option<int> option = new("--to") { Description = $"Revision from 'history' (default: {standard})", HelpName = "REVISION" };
        option.Validators.Add(static result =>
        {
            if (result.Tokens.Count == 1 && int.TryParse(result.Tokens[0].Value, out int number) && number < 1)
                result.AddError("--to: revision numbers start at 1");
        });
        return option;
    }
}
