using Cluster.Import.Planning;
using Cluster.Import.Progress;
using Cluster.Import.Source;
using Cluster.Import.Steps;
using Cluster.Import.Translation;

namespace Cluster.Import;

/// <summary>Decides from the journal which of the selected stacks to import, to resume or to undo.</summary>
internal sealed class Importer(ImportSession session)
{
    private ImportOptions Options => session.Options;

    public async Task RunAsync(CancellationToken ct)
    {
        SourceReader reader = new(session.Hosts);
        SourceState source = await reader.ReadAsync(ct);
        TranslatedStack[] stacks =
        [
            .. (await reader.TranslateAsync(source, ct)).Where(static stack => stack.Spec.Name != SourceSecrets.Helper),
        ];
        RequireKnownNames(stacks);
        if (Options.IsUndo)
        {
            await UndoAsync(source, ct);
            return;
        }

        // Stacks that are down come first, so that no obstacle of another one delays them.
        ImportRecord[] stopped =
        [
            .. session.Journal.Records.Where(static record => record.Phase != ImportPhase.Preparing),
        ];
        foreach (ImportRecord record in stopped.Where(IsSelected).OrderBy(static record => record.Phase))
        {
            await ResumeAsync(record, source, ct);
        }

        await ImportAsync(
            [.. stacks.Where(stack => !stopped.Any(record => record.Stacks.Contains(stack.Spec.Name)))],
            source,
            ct
        );
    }

    private bool IsSelected(ImportRecord record) => record.Stacks.Any(Options.Selects);

    private void RequireKnownNames(TranslatedStack[] stacks)
    {
        const string OnlyRoot = "Only the Docker of root is read, not a rootless one";
        string[] known =
        [
            .. stacks
                .Select(static stack => stack.Spec.Name)
                .Union(session.Journal.Records.SelectMany(static record => record.Stacks)),
        ];
        if (known.Length == 0)
        {
            string lack = session.Hosts.Main.IsManager ? "has no services" : "is not a Swarm manager";
            throw new CliException($"{Options.Source} {lack}, and has no Compose projects. {OnlyRoot}");
        }

        if (Options.Stacks.Except(known).FirstOrDefault() is { } unknown)
        {
            throw new CliException(
                $"{Options.Source} has no stack '{unknown}' (it has: {string.Join(", ", known)}). {OnlyRoot}"
            );
        }
    }

    private async Task ImportAsync(TranslatedStack[] stacks, SourceState source, CancellationToken ct)
    {
        TranslatedStack[] selected = [.. stacks.Where(stack => Options.Selects(stack.Spec.Name))];
        if (selected.Length == 0)
        {
            return;
        }

        if (
            selected.CountBy(static stack => stack.Spec.Name).FirstOrDefault(static name => name.Value > 1).Key is
            { } repeated
        )
        {
            throw new CliException(
                $"several stacks, projects or services of the source are named {repeated}: remove or rename all but one"
            );
        }

        ImportPlanner planner = new(session, source, await TargetState.ReadAsync(session.Daemon, ct));
        List<ImportPlan> plans = await planner.PlanAsync(selected, [.. stacks.Except(selected)], ct);
        if (await session.ConfirmAsync("Each stack is down while its last changes are copied. Import?", ct))
        {
            foreach (ImportPlan plan in plans)
            {
                await new ImportRun(session, plan.Record, source.Id).StartAsync(plan, ct);
            }
        }
    }

    private async Task ResumeAsync(ImportRecord record, SourceState source, CancellationToken ct)
    {
        TargetState target = await TargetState.ReadAsync(session.Daemon, ct);
        if (ResumeRules.FindObstacle(record, source, target) is { } obstacle)
        {
            throw new CliException($"{record.Name}: {obstacle}");
        }

        // A restore of an older backup loses a stack. So does 'stack rm', so only a stack that is named starts again.
        string[] missing =
        [
            .. record.Deployments.Select(static one => one.ToSpec()).Where(target.Lacks).Select(static one => one.Name),
        ];
        if (record.Phase == ImportPhase.Imported && missing.Any(Options.Selects))
        {
            if (missing.Except(Options.Stacks).Any())
            {
                string names = string.Join(' ', missing);
                await session.PrintStepAsync(
                    ImportAction.None,
                    record,
                    $"{names}: imported earlier, but runs on neither side",
                    $"'cluster import {Options.Source} {names}' starts it on the cluster's volumes"
                );
                return;
            }

            record = record with { Phase = ImportPhase.Starting };
        }

        if (record.Phase == ImportPhase.Imported)
        {
            if (!Options.IsDryRun)
            {
                // The command may have been killed just before its end.
                await using StatusMark mark = new(session, record, source.Id);
                await mark.RemoveAsync();
            }

            IEnumerable<string> removed = record.Services.Where(service => !target.HasService(service));
            await session.PrintStepAsync(
                ImportAction.None,
                record,
                $"{record.Name}: already imported",
                removed.Select(static service => $"service {service} has since been removed from the cluster")
            );
            return;
        }

        if (
            source.Nodes.Any(node =>
                Options.Successors.TryGetValue(node.Name, out string? wanted)
                && wanted != record.Successors.GetValueOrDefault(node.Id)
            )
        )
        {
            throw new CliException(
                $"--map cannot change after {record.Name} was stopped: leave it out, or use --undo first"
            );
        }

        string next =
            record.Phase == ImportPhase.Stopping
                ? "the old services are stopped, the last changes copied, and the new services started"
                : "the new services are started; the data is not copied again";
        IEnumerable<string> running = record
            .Services.Where(source.Runs)
            .Select(static service => $"the old service {service} is running");
        await session.PrintStepAsync(ImportAction.Resume, record, $"resume {record.Name}", running.Append(next));
        if (await session.ConfirmAsync("Resume?", ct))
        {
            await new ImportRun(session, record, source.Id).ResumeAsync(ct);
        }
    }

    private async Task UndoAsync(SourceState source, CancellationToken ct)
    {
        // The last comes first, because it may use networks and secrets of earlier ones.
        UndoRun[] runs =
        [
            .. session
                .Journal.Records.Where(IsSelected)
                .Reverse()
                .Select(record => new UndoRun(session, record, source)),
        ];
        if (runs.Length == 0)
        {
            await session.PrintAsync("nothing to undo");
            return;
        }

        foreach (UndoRun run in runs)
        {
            await run.PlanAsync(ct);
        }

        if (await session.ConfirmAsync("Return to the old services and their data?", ct))
        {
            foreach (UndoRun run in runs)
            {
                await run.RunAsync(ct);
            }
        }
    }
}
