using Cluster.Backups.Volumes;
using Cluster.Client.Images;
using Cluster.Import.Planning;
using Cluster.Import.Progress;
using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Import.Steps;

/// <summary>Gets the images of a plan onto the nodes that may run them, so that the downtime includes no download.</summary>
internal sealed class ImageTransfer(ImportSession session, ImportPlan plan)
{
    private readonly DaemonConnection _daemon = session.Daemon;
    private readonly Dictionary<PlannedImage, PinnedImage> _pins = [];

    /// <summary>Returns the stacks with the digests of their images.</summary>
    public async Task<Deployment[]> RunAsync(CancellationToken ct)
    {
        foreach (
            IGrouping<PlannedImage, ServiceSpec> users in plan.Services.GroupBy(service => plan.Images[service.Name])
        )
        {
            PinnedImage pin = users.Key.Holder is { } holder
                ? await CopyAsync(users.Key, holder.Id, ct)
                : users.Key.Pin;
            _pins[users.Key] = pin;
            NodeRecord[] nodes =
            [
                .. users
                    .Where(PlacementPlan.HasTasks)
                    .SelectMany(plan.Placement.NodesFor)
                    .Distinct()
                    .Where(node => pin.Platforms.Suit(node.Description)),
            ];
            if (nodes.Length > 0)
            {
                await PullAsync(pin, nodes, ct);
            }
        }

        return
        [
            .. plan.Stacks.Select(stack =>
                Deployment.Of(stack.IsStack, stack.Spec with { Services = [.. stack.Spec.Services.Select(Pin)] })
            ),
        ];
    }

    private ServiceSpec Pin(ServiceSpec service) =>
        service.WithImages(
            new Dictionary<string, PinnedImage> { [service.Container.Image] = _pins[plan.Images[service.Name]] }
        );

    /// <summary>The image is saved by its id and tagged afterwards, because its tag at the source may have moved.</summary>
    private async Task<PinnedImage> CopyAsync(PlannedImage image, string holderId, CancellationToken ct)
    {
        await using Stream archive = await session.Hosts.On(holderId).OpenAsync($"images/{image.Id}/get", ct);
        string loaded = (await ImageLoader.LoadAsync(session.Context, _daemon, archive, isQuiet: false, ct)).First();
        Api.V1.TagImageRequest tag = new() { Reference = loaded, Name = image.Pin.Reference };
        await _daemon.CallAsync(() => _daemon.HostImages.TagImageAsync(tag, _daemon.Soon(ct)));

        Api.V1.ListImagesResponse list = await _daemon.CallAsync(() =>
            _daemon.HostImages.ListImagesAsync(new(), _daemon.Soon(ct))
        );
        Api.V1.Image tagged = list.Images.FirstOrDefault(one => one.Reference == tag.Name)
            ?? throw new CliException($"image {tag.Name} was removed from the cluster while it was copied");
        return image.Pin with { Reference = $"{tag.Name}@{tagged.Digest}" };
    }

    /// <summary>Nodes pull only for tasks. These have a command that does not exist, so nothing of the image runs.</summary>
    private async Task PullAsync(PinnedImage image, NodeRecord[] nodes, CancellationToken ct)
    {
        ServiceSpec spec = new()
        {
            Name = $"import-pull-{_daemon.NewName()[^8..]}",
            Labels = Labels.Empty.With(BackupJobs.TemporaryLabel, ""),
            Mode = ServiceMode.GlobalJob,
            Container = new ContainerSpec { Image = image.Reference, Command = ["/cluster-import-only-pulls"] },
            Network = NetworkMode.None,
            Restart = new RestartPolicy { Condition = RestartCondition.None },
            Placement = new()
            {
                Constraints = [$"node.id in {string.Join(',', nodes.Select(static node => node.Id))}"],
            },
        };
        JobRunner jobs = new(_daemon, session.Context);
        Api.V1.Service job = await jobs.CreateAsync(spec, ct);
        try
        {
            foreach (NodeRecord node in nodes)
            {
                await WaitForPullAsync(job, node, ct);
            }
        }
        finally
        {
            await jobs.RemoveAsync(job, ct);
        }
    }

    private async Task WaitForPullAsync(Api.V1.Service job, NodeRecord node, CancellationToken ct)
    {
        TaskRecord? task = null;
        await session.Polling.UntilAsync(
            async () =>
            {
                task = (await _daemon.ListTasksAsync(job.Id, node.Id.ToString(), ct)).FirstOrDefault();
                return task is { Status.State: >= TaskState.Complete }
                    ? null
                    : $"{node.Name} is pulling {HumanText.ImageName(job.Spec.Container.Image)} {task?.Status.Error}".TrimEnd();
            },
            ct
        );
        if (task!.Status.Cause is Model.Health.TaskCause.NoImage or Model.Health.TaskCause.NoImageForPlatform)
        {
            throw new CliException($"node {node.Name}: {task.Status.Error}");
        }
    }
}
