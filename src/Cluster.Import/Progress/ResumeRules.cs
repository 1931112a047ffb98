using System.Security.Cryptography;
using System.Text;
using Cluster.Import.Planning;
using Cluster.Import.Source;
using Cluster.Import.Translation;
using Cluster.Model.Import;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Import.Progress;

/// <summary>Decides whether an import may continue or be undone, after anything may have changed on both sides. Pure.</summary>
internal static class ResumeRules
{
    /// <summary>
    /// Returns what a plan assumes about the old services. Stopping them only takes facts away, so a new fact means that
    /// the plan is outdated.
    /// </summary>
    public static IEnumerable<string> FactsOf(
        SourceState source,
        IEnumerable<string> services,
        IReadOnlyList<ImportedVolume> copies
    )
    {
        foreach (string name in services)
        {
            if (source.FindSwarmService(name) is { } service)
            {
                string definition =
                    service.TextAt("ID") + JsonText.Compact(service.At("Spec.TaskTemplate.ContainerSpec"));
                string digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(definition)));
                yield return $"{name} has the definition {HumanText.ShortId(digest)}";
            }

            foreach (SourceContainer container in source.ContainersOf(name))
            {
                if (!container.IsTask)
                {
                    yield return $"{name} has the container {HumanText.ShortId(container.Id)}";
                }

                foreach (VolumeMount mount in container.IsRunning && container.IsTask ? container.VolumeMounts : [])
                {
                    yield return $"{name} uses volume {mount.Volume} on {container.Node.Name}";
                }

                foreach (
                    string path in container.IsRunning && container.IsTask
                        ? CopiedBindsOf(container, source, copies)
                        : []
                )
                {
                    yield return $"{name} uses {path} on {container.Node.Name}";
                }
            }
        }
    }

    /// <summary>Says why the import cannot continue, or returns null.</summary>
    public static string? FindObstacle(ImportRecord record, SourceState source, TargetState target)
    {
        if (record.ClusterId != target.Id)
        {
            return $"its import went to another cluster ({record.ClusterId}): select the context of that one";
        }

        if (record.Phase == ImportPhase.Undoing)
        {
            return "an undo is unfinished: repeat it with --undo";
        }

        if (record.Phase >= ImportPhase.Starting)
        {
            return record.Services.FirstOrDefault(source.Runs) is { } restarted
                ? $"the old service {restarted} was started again after the last copy, so each side may have writes that "
                    + "the other lacks: stop it to keep the cluster's data, or use --undo to keep the source's"
                : null;
        }

        string advice = record.Phase == ImportPhase.Stopping ? ": use --undo, and import again" : "";
        return FindChange(record, source, target) is { } change ? change + advice : null;
    }

    /// <summary>Says why the old services cannot start again, or returns null.</summary>
    public static string? FindUndoObstacle(ImportRecord record, SourceState source)
    {
        if (FindRemoved(record, source) is { } removed)
        {
            return $"{removed} has been removed from the source";
        }

        foreach (ImportedVolume copy in record.Phase == ImportPhase.Preparing ? [] : record.Volumes)
        {
            bool isVolume = source.Volumes.Any(volume =>
                volume.Node.Id == copy.SourceNodeId && volume.Directory == copy.Directory
            );
            bool isPath = source.Paths.Any(path => path.Node.Id == copy.SourceNodeId && path.RealPath == copy.Path);
            if (!isVolume && !isPath)
            {
                return source.Nodes.FirstOrDefault(node => node.Id == copy.SourceNodeId)?.Failure
                    ?? $"the original of volume {copy.Name} has been removed from the source";
            }
        }

        return null;
    }

    /// <summary>Whether the volume exists, and is more than an unfinished copy that no service has used.</summary>
    /// <param name="begun">The copies that an interrupted run of this import has begun.</param>
    public static bool NeedsSnapshot(ImportedVolume copy, IEnumerable<ImportedVolume> begun, TargetState target)
    {
        if (target.Find(copy) is null)
        {
            return false;
        }

        bool isBegun = begun.Any(other => other.Name == copy.Name && other.Node == copy.Node);
        return !isBegun || target.NodeOf(copy)!.Claimed.Contains(copy.Name);
    }

    /// <summary>Whether a replica of a new service has failed, and waits for its restart or gets none.</summary>
    public static bool NeedsRetry(ServiceSpec service, IReadOnlyList<TaskRecord> tasks)
    {
        if (service.Mode.IsJob())
        {
            return false;
        }

        if (
            tasks.Any(static task =>
                task is { EndedBefore: > 0, DesiredState: <= TaskState.Running, Status.State: < TaskState.Starting }
            )
        )
        {
            return true;
        }

        // A one-shot service whose program has run could repeat half of its work.
        return tasks.Count > 0 && tasks.All(static task => task.Status.State == TaskState.Rejected);
    }

    /// <summary>The state of the stacks after a failure, and the ways out.</summary>
    public static string Advice(ImportRecord record) =>
        record.Phase switch
        {
            ImportPhase.Preparing => $"{record.Name} is unchanged at the source: repeat the command to continue",
            ImportPhase.Stopping =>
                $"{record.Name} is DOWN: repeat the command to continue, or add --undo to start the old services again",
            ImportPhase.Undoing => $"{record.Name} may be DOWN: repeat the command with --undo",
            ImportPhase.Imported => $"{record.Name} is unchanged in the cluster",
            _ =>
                $"{record.Name} is DOWN until the new services run: repeat the command to continue, or add --undo to start the old services again",
        };

    private static IEnumerable<string> CopiedBindsOf(
        SourceContainer container,
        SourceState source,
        IReadOnlyList<ImportedVolume> copies
    ) =>
        container
            .BindMounts.Select(mount => source.FindPath(container.Node, mount.Path)?.RealPath)
            .OfType<string>()
            .Where(path =>
                copies.Any(copy => copy.Labels.ContainsKey(ImportedBind.Label) && HostPaths.Contains(copy.Path, path))
            );

    private static string? FindRemoved(ImportRecord record, SourceState source) =>
        record.SwarmServices.FirstOrDefault(old => source.FindSwarmService(old.Name) is null)?.Name
        ?? record.Containers.FirstOrDefault(old => source.Containers.All(now => now.Name != old.Name))?.Name;

    private static string? FindChange(ImportRecord record, SourceState source, TargetState target)
    {
        if (FactsOf(source, record.Services, record.Volumes).Except(record.Facts).FirstOrDefault() is { } fact)
        {
            return $"the source has changed since the plan (now {fact})";
        }

        IEnumerable<string> stacks = record
            .Deployments.Where(static one => one.IsStack)
            .Select(static one => one.ToSpec().Name);
        if (
            (record.Services.FirstOrDefault(target.HasService) ?? stacks.FirstOrDefault(target.Stacks.Contains)) is
            { } taken
        )
        {
            return $"{taken} has been created in the cluster since the plan";
        }

        return record.Volumes.Select(target.FindConflict).OfType<string>().FirstOrDefault();
    }
}
