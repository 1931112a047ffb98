using Cluster.Model.Csi;

namespace Cluster.Cli.Csi;

/// <summary>
/// What the <c>volume</c> commands do for a volume of a CSI driver. Each change waits for the driver, and fails with
/// its first error. The managers then keep trying, and the message says how to stop them.
/// </summary>
internal sealed class CsiVolumeActions(DaemonConnection daemon)
{
    private const string KeepsTrying = "the managers keep trying";

    public async Task CreateAsync(CsiVolumeSpec spec, CancellationToken ct)
    {
        if (CsiVolumeSpecValidator.Validate(spec) is { } wrong) throw new CliException(wrong.Message);
        CsiVolumeId id = (await daemon.Csi.CreateAsync(spec, ct)).Id;
        CsiVolume volume = await WaitAsync(id, static one => one.Info is not null || one.Problem.Message.Length > 0, ct);
        if (volume.Info is not null) return;

        // Nothing is left of a volume that the driver has refused, so the user can correct the command.
        if (volume is { MayExist: false, Problem.Failures: > 0 } && !spec.Requisite.Skip(1).Any())
        {
            await daemon.Csi.RemoveAsync(id, force: false, ct);
            await daemon.Csi.WaitAsync(id, static one => one.FirstProblem.Length > 0, ct);
            throw new CliException($"volume {spec.Name}: {volume.Problem.Message}");
        }

        throw new CliException($"volume {spec.Name}: {volume.Problem.Message}; {KeepsTrying} until 'cluster volume rm {spec.Name}'");
    }

    public async Task UpdateAsync(CsiVolume volume, CsiVolumeSpec spec, CancellationToken ct)
    {
        await daemon.Csi.UpdateAsync(volume.Id, volume.SpecVersion, spec, ct);
        if (spec.RequiredBytes <= volume.Spec.RequiredBytes) return;
        volume = await WaitAsync(volume.Id, static one => !IsGrowing(one) || one.FirstProblem.Length > 0, ct);
        if (IsGrowing(volume)) throw new CliException($"volume {spec.Name} has not been expanded yet: {volume.FirstProblem}; {KeepsTrying}");
    }

    public async Task RemoveAsync(CsiVolume volume, bool force, CancellationToken ct)
    {
        await daemon.Csi.RemoveAsync(volume.Id, force, ct);
        if (await daemon.Csi.WaitAsync(volume.Id, static one => one.FirstProblem.Length > 0, ct) is not { } stuck) return;
        throw new CliException($"volume {volume.Name} is not removed yet: {stuck.FirstProblem}; {KeepsTrying}, and "
            + $"'cluster volume rm --force {volume.Name}' makes them forget it, whatever remains in the storage");
    }

    public async Task CreateSnapshotAsync(CsiVolume volume, string name, string[] options, CancellationToken ct)
    {
        Model.Specs.Labels parameters = CsiFlags.Read("--opt", CsiSyntax.Pairs(options));
        if (options.Length > 0)
        {
            // An older leader would take the snapshot without them.
            Api.V1.GetClusterResponse answer = await daemon.CallAsync(() => daemon.Control.GetClusterAsync(new(), daemon.Soon(ct)));
            if (answer.Cluster.FeatureLevel < Model.FeatureLevels.Third)
                throw new CliException(Model.FeatureLevels.TooLow("--opt is not available").Message);
        }

        await daemon.Csi.CreateSnapshotAsync(volume.Id, name, parameters, ct);
        volume = await WaitAsync(volume.Id, one => one.FindSnapshot(name) is not { IsReady: false, Problem.Message.Length: 0 }, ct);
        if (volume.FindSnapshot(name) is { IsReady: false } failed)
            throw new CliException($"volume {volume.Name}: {failed.Problem.Message}; {KeepsTrying} until the snapshot is removed");
    }

    /// <summary>CSI restores a snapshot only into a new volume, which gets the settings of the old one.</summary>
    public Task RestoreAsync(CsiVolume volume, string snapshot, string? name, CancellationToken ct) => CreateAsync(
        volume.Spec with
        {
            Name = name ?? throw new CliException("a CSI driver restores a snapshot only into a new volume: name one with --to"),
            Labels = volume.Spec.Labels.Without(Model.Objects.StackRecord.Label),
            Group = "",
            Availability = CsiAvailability.Active,
            FromSnapshot = $"{volume.Name}@{snapshot}",
        },
        ct);

    public async Task RemoveSnapshotAsync(CsiVolume volume, string name, CancellationToken ct)
    {
        await daemon.Csi.RemoveSnapshotAsync(volume.Id, name, ct);
        volume = await WaitAsync(volume.Id, one => one.FindSnapshot(name) is not { Problem.Message.Length: 0 }, ct);
        if (volume.FindSnapshot(name) is { } stuck) throw new CliException($"volume {volume.Name}: {stuck.Problem.Message}; {KeepsTrying}");
    }

    private static bool IsGrowing(CsiVolume volume) => volume.MustGrow || (volume.Spec.Sharing != CsiSharing.ReadOnly
        && volume.Attachments.Any(one => one.State == CsiAttachmentState.Mounted && one.Bytes < volume.Info!.NodeBytes));

    private async Task<CsiVolume> WaitAsync(CsiVolumeId id, Func<CsiVolume, bool> isOver, CancellationToken ct) =>
        await daemon.Csi.WaitAsync(id, isOver, ct) ?? throw new CliException("the volume was removed in the meantime");
}
