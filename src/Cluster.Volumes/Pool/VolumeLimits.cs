using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Model.Parsing;
using Cluster.Model.Volumes;

namespace Cluster.Volumes.Pool;

/// <summary>
/// Turns the <see cref="SizeLimit"/> in a volume's labels into a quota. The labels are what counts: the quota is set
/// from them for each new container, and a container does not get a volume whose limit cannot be enforced. Thread-safe.
/// </summary>
/// <param name="store">The node's volumes.</param>
/// <param name="pool">Holds the volumes that have a limit.</param>
/// <param name="enrollAsync">Copies a volume that no container runs with to a tree that can have a quota.</param>
internal sealed class VolumeLimits(
    VolumeStore store,
    VolumePool pool,
    Func<string, CancellationToken, Task> enrollAsync
) : IVolumeLimits
{
    private readonly Lock _lock = new();

    /// <summary>Refuses a limit that this node cannot enforce. Creates the pool if necessary.</summary>
    public static void Require(VolumePool pool, string volume, Labels labels)
    {
        if (SizeLimit.Of(labels) > 0 && FindLack(pool) is { } lack)
        {
            throw new RuntimeException(
                $"the size limit of volume {volume} cannot be enforced on the node: {lack}",
                IsTemporary: false
            );
        }
    }

    public Task RequireAsync(string volume, Labels labels, CancellationToken ct) =>
        SizeLimit.Of(labels) == 0 ? Task.CompletedTask : GuardAsync(volume, () => Require(pool, volume, labels), ct);

    public async Task<VolumeUse> AdmitAsync(VolumeUse use, CancellationToken ct)
    {
        // A stack replaces the labels of its volumes, and must not undo 'volume update'.
        if (LabelsOf(use.Name).Get(SizeLimit.OverrideLabel) is { } size)
        {
            use = use with { Labels = SizeLimit.Override(use.Labels, size) };
        }

        await RequireAsync(use.Name, use.Labels, ct);
        return use;
    }

    public async Task EnforceAsync(VolumeUse use, CancellationToken ct)
    {
        if (use.Labels.Get(SizeLimit.Label) is { } size && size != LabelsOf(use.Name).Get(SizeLimit.Label))
        {
            await PrepareAsync(use.Name, LabelsOf(use.Name).With(SizeLimit.Label, size), ct);
            await store.RelabelAsync(use.Name, labels => labels.With(SizeLimit.Label, size), ct);
        }

        await EnforceAsync(use.Name, ct);
    }

    /// <summary>Enforces the limit in the volume's labels, or lifts the former one.</summary>
    public async Task EnforceAsync(string volume, CancellationToken ct)
    {
        await PrepareAsync(volume, LabelsOf(volume), ct);
        await GuardAsync(volume, () => Apply(volume), ct);
    }

    /// <summary>Carries out <c>volume update --size</c>.</summary>
    public async Task OverrideAsync(string volume, string size, CancellationToken ct)
    {
        Labels wanted = SizeLimit.Override(LabelsOf(volume), size);
        if (SizeLimit.Validate(wanted, storage: null) is { } error)
        {
            throw new RuntimeException(error.Message, IsTemporary: false);
        }

        await PrepareAsync(volume, wanted, ct);
        await GuardAsync(volume, () => RequireFit(volume, SizeLimit.Of(wanted)), ct);
        await store.RelabelAsync(volume, labels => SizeLimit.Override(labels, size), ct);
        await GuardAsync(volume, () => Apply(volume), ct);
    }

    private static string? FindLack(VolumePool pool)
    {
        const string noKernelSupport = "its kernel has no XFS quotas (CONFIG_XFS_QUOTA)";
        if (ProjectQuotas.KernelLacksThem)
        {
            return noKernelSupport;
        }

        using WorkDirectory work = pool.Begin();
        if (ProjectQuotas.AreEnforcedIn(work.Path))
        {
            return null;
        }

        if (ProjectQuotas.KernelLacksThem)
        {
            return noKernelSupport;
        }

        return pool.HasImage
            ? "its volume pool was mounted without quotas: restart the machine, with Linux 5.14 or later"
            : pool.Lack ?? $"{pool.Root} is not on XFS with the mount option prjquota";
    }

    private static async Task GuardAsync(string volume, Action work, CancellationToken ct)
    {
        try
        {
            await Task.Run(work, ct);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeException($"cannot limit the size of volume {volume}: {e.Message}", IsTemporary: true, e);
        }
    }

    private Labels LabelsOf(string volume) => store.SettingsOf(volume).Labels;

    /// <summary>Makes sure that the volume can have the limit in these labels.</summary>
    private async Task PrepareAsync(string volume, Labels labels, CancellationToken ct)
    {
        if (SizeLimit.Of(labels) == 0)
        {
            return;
        }

        bool isEnrolled = false;
        await GuardAsync(volume, () => isEnrolled = ProjectQuotas.UsageOf(store.PathOf(volume)) is not null, ct);
        if (!isEnrolled)
        {
            await RequireAsync(volume, labels, ct);
            await enrollAsync(volume, ct);
        }
    }

    private void RequireFit(string volume, long limit)
    {
        if (limit > 0 && ProjectQuotas.UsageOf(store.PathOf(volume)) is { } used && used > limit)
        {
            throw new RuntimeException(
                $"volume {volume} holds {ByteSize.Format(used)}, which is more than {ByteSize.Format(limit)}: "
                    + "delete files first, or give a larger size",
                IsTemporary: false
            );
        }
    }

    /// <summary>The labels are read under the lock, so that the last change wins.</summary>
    private void Apply(string volume)
    {
        lock (_lock)
        {
            long limit = SizeLimit.Of(LabelsOf(volume));
            if (!ProjectQuotas.TryLimit(store.PathOf(volume), limit) && limit > 0)
            {
                throw new IOException("its directory has no project quota");
            }
        }
    }
}
