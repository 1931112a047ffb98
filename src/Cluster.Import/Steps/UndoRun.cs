using System.Globalization;
using Cluster.Import.Data;
using Cluster.Import.Planning;
using Cluster.Import.Progress;
using Cluster.Import.Source;

namespace Cluster.Import.Steps;

/// <summary>Undoes an import from any phase. It calls the cluster only if the new services may have started.</summary>
internal sealed class UndoRun(ImportSession session, ImportRecord record, SourceState source)
{
    private readonly ReturnedFiles _files = new(session, record, source);

    /// <summary>Why the new services cannot be stopped, or null.</summary>
    private string? _clusterFailure;

    /// <summary>Prints what the undo would do, and which writes the old services lack.</summary>
    /// <exception cref="CliException">It cannot succeed.</exception>
    public async Task PlanAsync(CancellationToken ct)
    {
        if (ResumeRules.FindUndoObstacle(record, source) is { } obstacle)
        {
            throw new CliException($"the import of {record.Name} cannot be undone: {obstacle}");
        }

        if (record.StartedAt is not { } started)
        {
            await session.PrintStepAsync(
                ImportAction.Undo,
                record,
                $"undo {record.Name}",
                ["the new services never started, so the old ones lack no writes", .. await _files.PlanAsync(ct)]
            );
            return;
        }

        await TryInClusterAsync(() => RequireSameClusterAsync(ct), ct);
        if (!session.Options.IsForced)
        {
            // With --force, the services still stop on the nodes that are up.
            NewServices services = new(session, record);
            await TryInClusterAsync(
                async () => await services.RequireReadyAsync(await services.FindNodesAsync(ct), ct),
                ct
            );
        }

        List<string> lines = [$"the old services lack all writes since {Format(started)}"];
        foreach (ImportedVolume copy in record.Volumes)
        {
            lines.Add($"{copy}: {await DescribeChangesAsync(copy, ct)}");
        }

        lines.AddRange(await _files.PlanAsync(ct));
        lines.Add(
            _clusterFailure is null
                ? "the new services are removed, with the networks, secrets and configs of their stack; their volumes stay"
                : $"the new services may keep running: {_clusterFailure}"
        );
        await session.PrintStepAsync(ImportAction.Undo, record, $"undo {record.Name}", lines);
    }

    public async Task RunAsync(CancellationToken ct)
    {
        await using StatusMark mark = new(session, record, source.Id);
        if (record.Phase != ImportPhase.Preparing)
        {
            await SwitchBackAsync(mark, ct);
        }

        if (_clusterFailure is not null)
        {
            session.Note(
                $"warning: the new services may still be running ({_clusterFailure}): make sure that they stop"
            );
        }

        await session.Journal.RemoveAsync(record, ct);
        if (session.Journal.Records.Count == 0)
        {
            await JournalMarker.RemoveAsync(session.Hosts.Main, ct);
        }

        await mark.RemoveAsync();
        await session.PrintAsync($"{record.Name}: undone");
    }

    private async Task SwitchBackAsync(StatusMark mark, CancellationToken ct)
    {
        ImportRecord current = record;
        try
        {
            // The new services keep running, and the import can be resumed, if the files cannot be saved.
            OldServices old = new(session.Hosts, record, session.Polling);
            await old.CompleteStopAsync(source, ct);
            Dictionary<string, TaskImage> files = await _files.SaveAsync(ct);

            current = record with { Phase = ImportPhase.Undoing };
            await session.Journal.SaveAsync(current, ct);
            mark.KeepShowing(ImportPhase.Undoing);
            if (record.StartedAt is not null && _clusterFailure is null)
            {
                await session.PrintAsync($"{record.Name}: stopping the new services");
                await TryInClusterAsync(() => new NewServices(session, record).RemoveAsync(ct), ct);
            }

            await session.PrintAsync($"{record.Name}: starting the old services");
            await old.StartAsync(files, ct);
        }
        catch (Exception e) when (ErrorText.Describe(e) is { } failure)
        {
            throw new CliException($"{failure}; {ResumeRules.Advice(current)}");
        }
    }

    private async Task TryInClusterAsync(Func<Task> callAsync, CancellationToken ct)
    {
        try
        {
            await callAsync();
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } failure)
        {
            _clusterFailure = session.Options.IsForced
                ? failure
                : throw new CliException(
                    $"cannot stop the new services ({failure}): --force starts the old ones anyway, so both may run"
                );
        }
    }

    private async Task RequireSameClusterAsync(CancellationToken ct)
    {
        if (await TargetState.ReadIdAsync(session.Daemon, ct) != record.ClusterId)
        {
            throw new CliException($"they are in another cluster, with the id {record.ClusterId}");
        }
    }

    private async Task<string> DescribeChangesAsync(ImportedVolume copy, CancellationToken ct)
    {
        if (_clusterFailure is not null)
        {
            return "its changes are unknown";
        }

        try
        {
            VolumeChanges changes = await VolumeSync.ChangesSinceAsync(
                session.Daemon,
                copy.Node,
                copy.Name,
                copy.Mark,
                ct
            );
            return changes.Newest is { } newest
                ? $"changed files: {changes.Count} ({HumanText.DecimalSize(changes.SizeBytes)}), last at {Format(newest)}, "
                    + $"such as {string.Join(", ", changes.Examples)}"
                : "no changes so far";
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } failure)
        {
            return $"its changes are unknown ({failure})";
        }
    }

    private static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
}
