using Cluster.Api.V1;
using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Client.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using PendingRestore = Cluster.Model.Backups.PendingRestore;

namespace Cluster.Backups.Restoring;

/// <summary>
/// Brings a cluster back from a repository on new machines. The restored state holds all tasks until the volumes are
/// there, and records the progress, so the same command resumes after an interruption at any step.
/// </summary>
internal sealed class ClusterRestore(
    DaemonConnection daemon,
    CliContext context,
    RestoreOptions options,
    LocalRepository repository,
    RestoreResult result
)
{
    private const int ImagePartBytes = 1 << 20;

    private readonly RestoredCluster _cluster = new(daemon, context);

    public async Task RunAsync(CancellationToken ct)
    {
        GetNodeStatusResponse status = await daemon.CallAsync(() => daemon.Node.GetStatusAsync(new(), daemon.Soon(ct)));
        PendingRestore? begun = await FindBegunAsync(status, ct);
        RestoreSource source = await RestoreSource.ReadAsync(repository, options.Backup ?? begun?.Backup, options, ct);
        new RestoreReport(context, source, result).PrintBackup();
        if (options.IsDryRun)
        {
            await RehearseAsync(source, begun, ct);
            return;
        }

        if (begun is null)
        {
            options.Node.RevokeIdentities = await RestoredIdentities.DecideAsync(
                context,
                options.RevokesIdentities,
                ct
            );
        }
        else if (options.RevokesIdentities == true)
        {
            // The interrupted command may have been given without the flag.
            await daemon.RevokeAsync(new() { All = true }, ct);
        }

        try
        {
            await LoadImagesAsync(source, ct);
            if (options.IsStateOnly)
            {
                await using MemoryStream content = new(source.State.Content.ToArray());
                string address = await StateUpload.SendAsync(daemon, options.Node, content, context, ct);
                await context.Error.WriteLineAsync(StateUpload.AdviceFor(address));
                return;
            }

            if (begun is null)
            {
                await using MemoryStream content = new(source.State.WithRestore(source.NewRestore()));
                await StateUpload.SendAsync(daemon, options.Node, content, context, ct);
            }

            await CompleteAsync(source, ct);
        }
        catch (Exception e) when (ErrorText.Describe(e) is { } error)
        {
            throw new CliException($"{error}. The restore is not complete: the same command resumes it");
        }
    }

    /// <summary>Returns the restore to resume, or null on a machine without a cluster.</summary>
    private async Task<PendingRestore?> FindBegunAsync(GetNodeStatusResponse status, CancellationToken ct)
    {
        const string Leave = "'cluster node leave --force' deletes its cluster state and keeps its volumes";
        if (status.State == LocalNodeState.Inactive)
        {
            return null;
        }

        if (status.State == LocalNodeState.Locked)
        {
            throw new CliException("this node is locked: run 'cluster node unlock' first");
        }

        PendingRestore? begun = status.Role == NodeRole.Manager ? await _cluster.ReadRestoreAsync(ct) : null;
        bool resumes = begun is not null && !options.IsStateOnly && (options.Backup ?? begun.Backup) == begun.Backup;
        if (resumes || options.IsDryRun)
        {
            return resumes ? begun : null;
        }

        throw new CliException(
            begun is null
                ? $"this machine is part of a cluster, and no restore is under way: use another machine; {Leave}"
                : $"the restore of backup {begun.Backup} is under way: resume it, or start over; {Leave}"
        );
    }

    private async Task RehearseAsync(RestoreSource source, PendingRestore? begun, CancellationToken ct)
    {
        if (!options.IsStateOnly)
        {
            NewNodes newNodes = new(daemon, context, source.State, options);
            IReadOnlyList<NodeRecord> nodes = newNodes.Imagine(begun is null ? [] : await _cluster.ListNodesAsync(ct));
            IReadOnlyList<ServiceRecord> services = begun is null
                ? source.State.Services
                : await _cluster.ListServicesAsync(ct);
            RestorePlan plan = Plan(source, nodes, begun ?? source.NewRestore(), services);
            VolumeNode here = await VolumeNode.HereAsync(daemon, new ListNodeVolumesRequest(), ct);
            foreach ((SavedVolume volume, string node) in plan.Volumes)
            {
                if (begun is null && node == nodes[0].Name && here.Find(volume.Name) is not null)
                {
                    await context.Error.WriteLineAsync(
                        $"warning: this machine has a volume {volume.Name}: its files would be kept as a snapshot"
                    );
                }
            }
        }

        await context.Output.WriteLineAsync("Dry run: nothing was changed.");
    }

    /// <summary>Makes the plan, and prints it.</summary>
    private RestorePlan Plan(
        RestoreSource source,
        IReadOnlyList<NodeRecord> nodes,
        PendingRestore progress,
        IReadOnlyList<ServiceRecord> services
    )
    {
        Labels successors = progress.Successors;
        foreach (NodeRecord old in source.State.Nodes.Where(old => options.Map.ContainsKey(old.Name)))
        {
            successors = successors.With(old.Id.ToString(), options.Map[old.Name]);
        }

        RestorePlan plan = new(
            source.State,
            source.Volumes,
            nodes,
            progress with
            {
                Successors = successors,
            },
            services
        );
        new RestoreReport(context, source, result).PrintPlan(plan, services);
        return plan;
    }

    /// <summary>Other nodes fetch the images from this manager when their tasks need them.</summary>
    private async Task LoadImagesAsync(RestoreSource source, CancellationToken ct)
    {
        ListImagesResponse present = await daemon.CallAsync(() =>
            daemon.Images.ListImagesAsync(new(), daemon.Soon(ct))
        );
        if (source.Backup.Images is not { } archive || source.Record.Images.All(IsPresent))
        {
            return;
        }

        await context.Output.WriteLineAsync($"Loading {source.Record.Images.Count} images");
        await repository.ReadAsync(archive, ClusterBackup.ImagesFile, UploadAsync, ct);

        bool IsPresent(SavedImage image) =>
            present.Images.Any(one =>
                one.Digest == image.Digest && (image.Name.Length == 0 || one.Reference == image.Name)
            );

        async Task UploadAsync(Stream content)
        {
            using Grpc.Core.AsyncClientStreamingCall<LoadImageRequest, LoadImageResponse> call =
                daemon.Images.LoadImage(cancellationToken: ct);
            await Upload.SendAsync(
                daemon,
                call,
                content,
                ImagePartBytes,
                part => new LoadImageRequest { Data = part },
                ct
            );
        }
    }

    private async Task CompleteAsync(RestoreSource source, CancellationToken ct)
    {
        PendingRestore progress = await _cluster.ReadRestoreAsync(ct)
            ?? throw new CliException("clusterd is too old to hold services back");
        NewNodes newNodes = new(daemon, context, source.State, options);
        await RemoveLeftoversAsync(newNodes, ct);

        IReadOnlyList<NodeRecord> nodes = await newNodes.WaitAsync(ct);
        List<ServiceRecord> services = await _cluster.ListServicesAsync(ct);
        RestorePlan plan = Plan(source, nodes, progress, services);
        Labels successors = plan.ListSuccessors();
        await _cluster.ChangeRestoreAsync(now => now with { Successors = successors }, ct);
        await _cluster.ApplyAsync(plan, services, ct);

        using VolumeRestores volumes = new(daemon, context, source, options);
        await volumes.RunAsync(plan, progress, ct);
        await _cluster.ChangeRestoreAsync(static now => now with { HasData = true }, ct);
        await context.Output.WriteLineAsync("Starting the services");
        ServiceRevival revival = new(daemon, context, source, options);
        await revival.WaitAsync(plan, ct);
        IReadOnlyList<string> gaps = await revival.FindGapsAsync(plan, ct);
        result.Gaps = gaps;
        await volumes.RemoveSeedsAsync(plan, ct);
        await _cluster.ChangeRestoreAsync(static _ => null, ct);
        string outcome =
            gaps.Count == 0 ? ": the services run on their data." : ", but not all services have their data:";
        await context.Output.WriteLineAsync($"Backup {source.Backup.Id} is restored{outcome}");
        foreach (string gap in gaps)
        {
            await context.Output.WriteLineAsync($"  {gap}");
        }

        foreach (string note in plan.Notes)
        {
            await context.Error.WriteLineAsync($"warning: {note}");
        }

        await AdviseAsync(source, services);
    }

    /// <summary>The old nodes go first, so that new machines can join under their names.</summary>
    private async Task RemoveLeftoversAsync(NewNodes newNodes, CancellationToken ct)
    {
        foreach (ServiceRecord service in await _cluster.ListServicesAsync(ct))
        {
            bool isDrill = BackupLabels.DrillOf(service.Spec) is not null;
            bool ranOnce = BackupLabels.IsTemporary(service.Spec) || (isDrill && service.Spec.Schedule is null);
            bool usesRepository = isDrill || BackupLabels.IsBackup(service.Spec);
            if (ranOnce || (options.RemovesSchedules && usesRepository))
            {
                await _cluster.RemoveAsync(service, ct);
            }
        }

        foreach (NodeRecord node in (await _cluster.ListNodesAsync(ct)).Where(newNodes.IsOld))
        {
            await _cluster.RemoveAsync(node, ct);
        }
    }

    private async Task AdviseAsync(RestoreSource source, IReadOnlyList<ServiceRecord> services)
    {
        foreach (string volume in options.SkippedVolumes)
        {
            await context.Error.WriteLineAsync(
                $"warning: volume {volume} was skipped, so check its services with 'cluster explain'"
            );
        }

        if (BackupLabels.FindScheduledJob(services) is { } job)
        {
            await context.Output.WriteLineAsync(
                $"Scheduled backups resume, to {BackupRepository.Of(job.Spec).Address}. "
                    + "If this is a rehearsal, stop them now: cluster backup unschedule"
            );
        }

        if (source.State.Nodes.Count(static node => node.Manager is not null) is > 1 and var managers)
        {
            await context.Output.WriteLineAsync(
                $"The cluster had {managers} managers: 'cluster node promote' adds more."
            );
        }

        if (source.State.IsLocked)
        {
            await context.Output.WriteLineAsync("Autolock is on: keep the key that 'cluster node unlock-key' prints.");
        }
    }
}
