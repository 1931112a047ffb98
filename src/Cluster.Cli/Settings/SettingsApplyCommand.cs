using Cluster.Api.V1;
using Cluster.Cli.Production;
using Cluster.Client.Routes;
using Cluster.Model;

namespace Cluster.Cli.Settings;

/// <summary><c>node settings apply</c>: the managers check the whole file, and store it in one transaction.</summary>
internal sealed class SettingsApplyCommand : CliCommand
{
    private readonly Option<bool> _dryRun;
    private readonly Option<bool> _yes;
    private readonly Option<string> _format;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Argument<string> _file;

    public SettingsApplyCommand(CliContext context)
        : base(
            context,
            "apply",
            "Apply a file of settings, and print each change. Settings that it does not mention stay unchanged"
        )
    {
        _dryRun = Switch("--dry-run", "Check the file and show the changes, but change nothing");
        _yes = Switch("--yes", "If the file changes 'production': do not prompt for confirmation", "-y");
        _format = Text("--format", "json: print the changes as one object, and all other messages on standard error")
            .AcceptOnlyFromAmong("json");
        Add(_timeout);
        _file = One("FILE", "File as 'cluster node settings export' writes it, or - for standard input");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        SettingsFile file = await SettingsFile.ReadAsync(Context, flags.GetRequiredValue(_file), ct);

        // Older managers would ignore parts of the request, and apply a dry run.
        await daemon.RequireFeatureLevelAsync(FeatureLevels.Fourth, "a file of settings cannot be applied", ct);
        bool isJson = flags.GetValue(_format) is not null;
        TextWriter messages = isJson ? Context.Error : Output;
        Outcome plan = await SendAsync(daemon, file, isDryRun: true, ct);
        await daemon.WarnAsync(file.FindOverrides(plan.Before));
        if (!isJson)
        {
            await WriteAsync(plan.Changes);
        }

        if (plan.Changes.Count == 0 || flags.GetValue(_dryRun))
        {
            await SettingsPreview.WriteAsync(messages, plan.Effects);
            await ConcludeAsync(
                flags,
                plan,
                plan.Changes.Count == 0 ? "The cluster already has these settings." : "Nothing was changed."
            );
            return;
        }

        if (plan.Switches.Production is not null)
        {
            await SettingsPreview.ConfirmAsync(Context, messages, plan.Effects, flags.GetValue(_yes), ct);
        }

        Outcome done = await SendAsync(daemon, file, isDryRun: false, ct);
        if (!isJson)
        {
            // Somebody may have changed a setting since the plan.
            await WriteAsync(
                done.Changes.ExceptBy(plan.Changes.Select(static change => $"{change}"), static change => $"{change}")
            );
        }

        await ConcludeAsync(flags, done, "Cluster updated.");
        await done.Switches.FollowUpAsync(Context, daemon, messages, flags.GetValue(_timeout), ct);
        if (done.After.Routes.TraefikLabels && !done.Before.Routes.TraefikLabels)
        {
            await TraefikStacks.WarnOfAllAsync(daemon, Context, ct);
        }
    }

    private static Task<Outcome> SendAsync(
        DaemonConnection daemon,
        SettingsFile file,
        bool isDryRun,
        CancellationToken ct
    ) =>
        NewestVersion.ChangeAsync(async () =>
        {
            ClusterSettings before = await ClusterSettings.ReadAsync(daemon, ct);
            UpdateClusterRequest request = new(file.RequestFor(before)) { DryRun = isDryRun };
            UpdateClusterResponse response = await daemon.ChangeAsync(
                id =>
                    daemon.Control.UpdateClusterAsync(
                        new UpdateClusterRequest(request) { RequestId = id },
                        daemon.Soon(ct)
                    ),
                ct
            );
            return new Outcome(before, ClusterSettings.Of(response), response.Effects);
        });

    private async Task WriteAsync(IEnumerable<SettingChange> changes)
    {
        foreach (SettingChange change in changes)
        {
            await Output.WriteLineAsync(change.ToString());
        }
    }

    private Task ConcludeAsync(ParseResult flags, Outcome outcome, string sentence)
    {
        if (flags.GetValue(_format) is null)
        {
            return Output.WriteLineAsync(sentence);
        }

        JsonNode?[] changes =
        [
            .. outcome.Changes.Select(static change => new JsonObject
            {
                ["Key"] = change.Key,
                ["Old"] = change.Old.DeepClone(),
                ["New"] = change.New.DeepClone(),
            }),
        ];
        JsonObject result = new() { ["DryRun"] = flags.GetValue(_dryRun), ["Changes"] = new JsonArray(changes) };
        return Output.WriteLineAsync(JsonText.Compact(result));
    }

    private sealed record Outcome(ClusterSettings Before, ClusterSettings After, IReadOnlyList<string> Effects)
    {
        public IReadOnlyList<SettingChange> Changes { get; } = Before.ChangesTo(After);

        public SettingSwitches Switches => SettingSwitches.Between(Before.Cluster.Spec, After.Cluster.Spec);
    }
}
