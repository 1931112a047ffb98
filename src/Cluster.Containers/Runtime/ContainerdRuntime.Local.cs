using Cluster.Containers.Devices;
using Cluster.Containers.Mounts;
using Cluster.Containers.Spec;
using Cluster.Containers.Volumes;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Containers.Runtime;

/// <summary>The operations that only standalone containers need.</summary>
internal sealed partial class ContainerdRuntime
{
    public async Task PauseAsync(TaskId taskId, CancellationToken ct)
    {
        bool isPaused = await GuardAsync("pause a container", () => tasks.PauseAsync(taskId.ToString(), ct), ct);
        if (!isPaused) throw new RuntimeException($"Container {taskId} is not running", IsTemporary: false);
    }

    public Task ResumeAsync(TaskId taskId, CancellationToken ct) =>
        GuardAsync("resume a container", () => tasks.ResumeAsync(taskId.ToString(), ct), ct);

    public Task LimitAsync(TaskId taskId, ResourceRequirements resources, CancellationToken ct) =>
        GuardAsync("change a container's limits", async () =>
        {
            OciResources changed = ResourceLimits.Changed(resources, DeviceRates.Find(resources.Cgroup), host);
            await tasks.UpdateAsync(taskId.ToString(), changed, ct);
            cgroups.SumReservations();
            Guard.ProtectAgain(taskId);
            return true;
        }, ct);

    public Task<ValueList<string>> ReadPortsAsync(string image, CancellationToken ct) =>
        GuardAsync("read an image's ports", async () => (await images.FindAsync(image, ct)).Config.Ports.ToValueList(), ct);

    public Task<ValueList<string>> ReadProcessAsync(ContainerSpec container, CancellationToken ct) =>
        GuardAsync("read what a container runs", async () =>
            OciSpecBuilder.Arguments(container, (await images.FindAsync(container.Image, ct)).Config).ToValueList(), ct);

    public Task<ValueList<Mount>> ReadMountsAsync(ContainerPlan plan, CancellationToken ct) => GuardAsync("read a container's mounts", async () =>
        MountPlan.SharedOf(plan, (await images.FindAsync(plan.Container.Image, ct)).Config), ct);

    public Task<ValueList<Mount>> NameVolumesAsync(ContainerPlan plan, CancellationToken ct) =>
        GuardAsync("name a container's volumes", async () =>
        {
            List<Mount> named = [];
            foreach (Mount mount in MountPlan.SharedOf(plan, (await images.FindAsync(plan.Container.Image, ct)).Config)
                .Where(static mount => mount is { Type: MountType.Volume, Storage: null } && !VolumeStore.IsName(mount.Source)))
                named.Add(mount with { Source = await volumes.KeepAsync(mount.Source, ct), VolumeLabels = AnonymousVolume.Labels });
            return named.ToValueList();
        }, ct);

    public Task KeepVolumesAsync(TaskId taskId, CancellationToken ct) => GuardAsync("keep a container's volumes", async () =>
    {
        await volumes.KeepAnonymousAsync(taskId, ct);
        return true;
    }, ct);

    public Task RefreshNetworkAsync(ContainerPlan plan, CancellationToken ct) => GuardAsync("update a container's network configuration", () =>
    {
        taskFiles.Refresh(plan, host);
        return Task.FromResult(true);
    }, ct);

    public Task<IContainerFiles> OpenFilesAsync(ContainerPlan plan, CancellationToken ct) =>
        GuardAsync("open a container's files", () => roots.OpenAsync(plan, ct), ct);

    public Task<ContainerSize> MeasureFilesAsync(TaskId taskId, CancellationToken ct) =>
        GuardAsync("measure a container's files", () => roots.MeasureAsync(taskId, ct), ct);

    public Task<IReadOnlyList<FileChange>> CompareFilesAsync(ContainerPlan plan, CancellationToken ct) =>
        GuardAsync("compare a container's files", () => roots.CompareAsync(plan, ct), ct);
}
