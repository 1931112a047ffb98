using Cluster.Control.Api;
using Cluster.Model.Csi;
using Cluster.Model.Parsing;

namespace Cluster.Control.Csi;

/// <summary>Implements the API's commands on cluster volumes. A command that fails writes nothing.</summary>
public static class CsiVolumeCommands
{
    /// <summary>Snapshots are part of their volume's record, which is written at every call.</summary>
    private const int MaxSnapshots = 100, MaxParameterText = 1024;

    public static readonly RequestKind<CsiVolume> CreateRequest = new(
        "csi-volume.create", static volume => volume.Id.Value, static (view, id) => Get(view, new(id)));

    public static readonly RequestKind<CsiVolume> UpdateRequest = CreateRequest with { Operation = "csi-volume.update" };

    public static readonly RequestKind<CsiVolume> SnapshotRequest = CreateRequest with { Operation = "csi-snapshot.create" };

    public static readonly RequestKind<CsiVolume> RemoveSnapshotRequest = CreateRequest with { Operation = "csi-snapshot.remove" };

    public static readonly RequestKind<CsiVolumeId> RemoveRequest = new(
        "csi-volume.remove", static id => id.Value, static (_, id) => new CsiVolumeId(id));

    /// <summary>Finds a volume by name or id.</summary>
    public static Result<CsiVolume> Find(StoreView view, string text) =>
        (view.FindCsiVolumeByName(text) ?? (CsiVolumeId.TryParse(text, out CsiVolumeId id) ? view.GetCsiVolume(id) : null)) is { } volume
            ? volume
            : Lookup.NotFound("cluster volume", text);

    /// <summary>Creates a volume of a driver that runs. A mistyped driver would otherwise wait for ever.</summary>
    public static Result<CsiVolume> Create(WorkingTransaction transaction, CsiVolumeSpec spec, IIdSource ids)
    {
        if (Check(transaction, spec) is { } error) return error;
        string[] known = [.. CsiControllers.All(transaction).Select(static one => one.Driver.Name).Distinct().Order(StringComparer.Ordinal)];
        if (known.Contains(spec.Driver)) return Add(transaction, spec, ids);
        return ClusterError.FailedPrecondition($"no node runs a controller of the CSI driver {spec.Driver}: "
            + (known.Length == 0 ? "deploy the driver's stack first" : $"you can use local, {string.Join(", ", known)}"));
    }

    /// <param name="version">The <see cref="CsiVolume.SpecVersion"/> on which the new spec is based.</param>
    public static Result<CsiVolume> Update(WorkingTransaction transaction, CsiVolumeId id, ulong version, CsiVolumeSpec spec)
    {
        if (transaction.GetCsiVolume(id) is not { } volume) return Get(transaction, id);
        if (volume.SpecVersion != version) return ServiceCommands.OutOfSequence("volume", volume.Name, volume.SpecVersion, version);
        if (volume.Removing) return Going(volume);
        if (spec == volume.Spec) return volume;
        if ((Check(transaction, spec) ?? CheckChange(transaction, volume, spec)) is { } error) return error;
        transaction.Put(volume with { Spec = spec, SpecVersion = transaction.NextVersion, Problem = CsiProblem.None });
        return transaction.GetCsiVolume(id)!;
    }

    /// <summary>Marks an unused volume, which the driver then deletes with its snapshots.</summary>
    /// <param name="force">Forgets a volume whose removal is stuck. Its storage and its mounts may remain.</param>
    public static Result<CsiVolumeId> Remove(WorkingTransaction transaction, CsiVolumeId id, bool force)
    {
        if (transaction.GetCsiVolume(id) is not { } volume) return Get(transaction, id).Error!;
        if (volume.Removing)
        {
            if (force && volume.FirstProblem.Length > 0) transaction.Delete(volume);
            return id;
        }

        if (FindUser(transaction, volume) is { } user)
            return ClusterError.FailedPrecondition($"volume {volume.Name} is in use by {user}");
        transaction.Put(volume with
        {
            Removing = true,
            Problem = CsiProblem.None,
            Snapshots = [.. volume.Snapshots.Select(static one => one with { Removing = true, Problem = CsiProblem.None })],
        });
        return id;
    }

    /// <param name="parameters">The driver's parameters, if there are any.</param>
    public static Result<CsiVolume> CreateSnapshot(WorkingTransaction transaction, CsiVolumeId id, string name, Labels? parameters = null)
    {
        parameters ??= Labels.Empty;
        if (transaction.GetCsiVolume(id) is not { } volume) return Get(transaction, id);
        if (CsiVolumeSpecValidator.Name("snapshot", name) is { } badName) return badName;
        if (volume.Removing) return Going(volume);
        if (volume.Info is null) return ClusterError.FailedPrecondition($"volume {volume.Name} is not created yet");
        if (Lacks(transaction, volume, CsiFeatures.Snapshots))
            return ClusterError.FailedPrecondition($"the driver {volume.Spec.Driver} does not support snapshots");
        if (volume.FindSnapshot(name) is not null) return ClusterError.AlreadyExists($"volume {volume.Name} already has a snapshot {name}");
        if (volume.Snapshots.Count >= MaxSnapshots)
            return new ClusterError(ErrorKind.LimitExceeded, $"volume {volume.Name} has {MaxSnapshots} snapshots: remove one first");
        if (CheckParameters(transaction, parameters) is { } badParameters) return badParameters;
        transaction.Put(volume.With(new CsiSnapshot(name, transaction.NextVersion, transaction.Now) { Parameters = parameters }));
        return transaction.GetCsiVolume(id)!;
    }

    public static Result<CsiVolume> RemoveSnapshot(WorkingTransaction transaction, CsiVolumeId id, string name)
    {
        if (transaction.GetCsiVolume(id) is not { } volume) return Get(transaction, id);
        if (volume.FindSnapshot(name) is not { } snapshot) return Lookup.NotFound("snapshot", $"{volume.Name}@{name}");
        if (FindCopy(transaction, volume, snapshot) is { } copy)
            return ClusterError.FailedPrecondition($"snapshot {name} is in use: volume {copy.Name} is being created from it");
        if (!snapshot.Removing) transaction.Put(volume.With(snapshot with { Removing = true, Problem = CsiProblem.None }));
        return transaction.GetCsiVolume(id)!;
    }

    /// <summary>
    /// Creates or updates a volume of a stack, and returns what happened to it. The stack may also bring the driver,
    /// so the volume may wait for it.
    /// </summary>
    internal static Result<StackAction?> Deploy(WorkingTransaction transaction, CsiVolumeSpec spec, IIdSource ids)
    {
        if (transaction.FindCsiVolumeByName(spec.Name) is not { } present)
            return (Check(transaction, spec) ?? Add(transaction, spec, ids).Error) is { } error ? error : StackAction.Created;
        if (present.Spec.Labels.Get(StackRecord.Label) != spec.Labels.Get(StackRecord.Label))
            return ClusterError.AlreadyExists(
                $"volume {spec.Name} already exists and is not part of this stack: declare it external to use it, or rename it in the stack");

        // A volume that was expanded by hand cannot shrink to the size in the file.
        if (present.Info is { } info && spec.RequiredBytes < present.Spec.RequiredBytes && spec.RequiredBytes <= info.CapacityBytes)
            spec = spec with { RequiredBytes = present.Spec.RequiredBytes, LimitBytes = present.Spec.LimitBytes };
        if (Update(transaction, present.Id, present.SpecVersion, spec).Error is { } refused) return refused;
        return spec == present.Spec ? null as StackAction? : StackAction.Updated;
    }

    /// <summary>Refuses a mount of type volume that would get an empty local volume in place of a cluster volume.</summary>
    internal static ClusterError? CheckMounts(StoreView view, ServiceSpec spec)
    {
        if (view.CountOf(Table.CsiVolumes) == 0) return null;
        ValueList<Mount> present = view.FindServiceByName(spec.Name)?.Spec.Container.Mounts ?? [];
        return spec.Container.Mounts.Except(present)
            .FirstOrDefault(mount => mount.Type == MountType.Volume && view.FindCsiVolumeByName(mount.Source) is not null) is { } wrong
            ? ClusterError.Invalid($"service {spec.Name}: {wrong.Source} is a cluster volume: mount it with type cluster")
            : null;
    }

    /// <summary>Refuses to remove a secret that a driver needs, if only to delete its volume.</summary>
    internal static ClusterError? CheckUnused(StoreView view, SecretRecord secret) => secret.Kind == SecretKind.Secret
        && view.CsiVolumes.FirstOrDefault(volume => volume.Spec.Secrets.Items.ContainsValue(secret.Name)) is { } user
            ? ClusterError.FailedPrecondition($"secret {secret.Name} is in use by volume {user.Name}")
            : null;

    private static Result<CsiVolume> Add(WorkingTransaction transaction, CsiVolumeSpec spec, IIdSource ids)
    {
        if (transaction.FindCsiVolumeByName(spec.Name) is { } present)
            return present.Removing ? Going(present) : ClusterError.AlreadyExists($"volume {spec.Name} already exists");
        CsiVolume volume = new() { Id = default, Spec = spec, SpecVersion = transaction.NextVersion };
        if (spec.FromSnapshot.Split('@') is [var name, var snapshotName])
        {
            CsiVolume? source = transaction.FindCsiVolumeByName(name);
            if (source?.FindSnapshot(snapshotName) is not { IsReady: true, Removing: false } snapshot)
                return ClusterError.NotFound($"volume {spec.Name}: there is no complete snapshot {spec.FromSnapshot}");
            if (source.Spec.Driver != spec.Driver)
                return ClusterError.Invalid($"volume {spec.Name}: snapshot {spec.FromSnapshot} belongs to the driver {source.Spec.Driver}");
            volume = volume with { SourceHandle = snapshot.Handle, Controller = source.Controller, ControllerTopology = source.ControllerTopology };
        }

        CsiVolumeId id = new(ids.Next());
        transaction.Put(volume with { Id = id });
        return transaction.GetCsiVolume(id)!;
    }

    private static ClusterError? Check(StoreView view, CsiVolumeSpec spec)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Second })
            return FeatureLevels.TooLow("cluster volumes are not available");
        return CsiVolumeSpecValidator.Validate(spec)
            ?? (CsiPlan.FindMissingSecret(view, spec) is { } secret ? ClusterError.NotFound($"volume {spec.Name}: no such secret: {secret}") : null);
    }

    private static ClusterError? CheckParameters(StoreView view, Labels parameters)
    {
        if (parameters.Items.IsEmpty) return null;
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third }) return FeatureLevels.TooLow("snapshots cannot have parameters");
        if (CsiVolumeSpecValidator.LengthOf([parameters]) > MaxParameterText)
            return ClusterError.Invalid($"the parameters of the snapshot are too long (at most {MaxParameterText} characters)");
        return Model.Validation.TextRules.Labels("parameters", parameters);
    }

    private static ClusterError? CheckChange(StoreView view, CsiVolume volume, CsiVolumeSpec spec)
    {
        CsiVolumeSpec old = volume.Spec;
        bool isUntouched = volume is { Info: null, MayExist: false };
        if (isUntouched && spec.Name == old.Name && spec.FromSnapshot == old.FromSnapshot
            && (spec.Driver == old.Driver || old.FromSnapshot.Length == 0))
            return null;
        CsiVolumeSpec allowed = old with { Labels = spec.Labels, Secrets = spec.Secrets, Availability = spec.Availability };
        if (spec == allowed) return null;
        string? reason = spec != allowed with { RequiredBytes = spec.RequiredBytes, LimitBytes = spec.LimitBytes }
            ? "only its availability, size, labels and secrets can change"
            : volume.Info is not { } info ? "its size cannot change while it is being created"
            : spec.RequiredBytes < Math.Min(old.RequiredBytes, info.CapacityBytes) || (spec.LimitBytes > 0 && spec.LimitBytes < info.CapacityBytes)
                ? $"it has {ByteSize.Format(info.CapacityBytes)}, and cannot shrink"
            : spec.RequiredBytes > info.CapacityBytes ? FindExpansionObstacle(view, volume)
            : null;
        return reason is null ? null : ClusterError.FailedPrecondition($"volume {volume.Name}: {reason}");
    }

    private static string? FindExpansionObstacle(StoreView view, CsiVolume volume)
    {
        if (!Lacks(view, volume, CsiFeatures.Expand)) return null;
        string driver = volume.Spec.Driver;
        if (!CsiControllers.ExpandsOnNodes(view, volume)) return $"the driver {driver} cannot expand volumes";
        return volume.Spec.Sharing == CsiSharing.ReadOnly ? $"the driver {driver} expands only volumes that a node has mounted for writing" : null;
    }

    /// <summary>A driver that does not run at the moment may have the feature.</summary>
    private static bool Lacks(StoreView view, CsiVolume volume, CsiFeatures feature) =>
        CsiControllers.Choose(view, volume) is { } controller && !controller.Driver.Has(feature);

    /// <summary>Tasks that are only stopping do not count: the removal waits for them.</summary>
    private static string? FindUser(StoreView view, CsiVolume volume)
    {
        IEnumerable<ServiceId> ofTasks = volume.Users.Select(user => view.GetTask(user.TaskId))
            .Where(static task => task?.IsCurrent() == true).Select(static task => task!.ServiceId);
        ServiceRecord? service = ofTasks.Select(view.GetService).Concat(view.Services.Where(one =>
                one.Spec.Container.Mounts.Any(mount => mount.Type == MountType.Cluster && mount.Source == volume.Name)))
            .FirstOrDefault(static one => one is { Removing: false });
        if (service is not null) return $"service {service.Spec.Name}";
        return volume.Snapshots.Select(snapshot => FindCopy(view, volume, snapshot)).OfType<CsiVolume>().FirstOrDefault() is { } copy
            ? $"volume {copy.Name}, which is being created from its snapshot"
            : null;
    }

    private static CsiVolume? FindCopy(StoreView view, CsiVolume volume, CsiSnapshot snapshot) =>
        view.CsiVolumes.FirstOrDefault(other => other.Info is null && other.Spec.FromSnapshot == $"{volume.Name}@{snapshot.Name}");

    private static Result<CsiVolume> Get(StoreView view, CsiVolumeId id) =>
        view.GetCsiVolume(id) is { } volume ? volume : Lookup.NotFound("cluster volume", id.ToString());

    private static ClusterError Going(CsiVolume volume) => ClusterError.FailedPrecondition($"volume {volume.Name} is being removed");
}
