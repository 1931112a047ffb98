using Cluster.Model.Volumes;
using Cluster.Store.Kinds;

namespace Cluster.Store;

/// <summary>Queries for services, their templates and tasks, and the records that belong to tasks.</summary>
public abstract partial class StoreView
{
    public int ServiceCount => Rows(ServiceRows.Kind).Count;

    public IEnumerable<ServiceRecord> Services => Rows(ServiceRows.Kind).All;

    public ServiceRecord? GetService(ServiceId id) => Rows(ServiceRows.Kind).Get(id);

    /// <summary>Skips a service that is being removed, since its name is free for a new one.</summary>
    public ServiceRecord? FindServiceByName(string name) => Index(ServiceRows.ByName).Get(new(name));

    /// <summary>The services whose new tasks get the template.</summary>
    public IEnumerable<ServiceRecord> ServicesOfTemplate(TemplateId id) =>
        Index(ServiceRows.ByTemplate).Range(new(id, default), new(id, new(UInt128.MaxValue)));

    public IEnumerable<TaskTemplate> Templates => Rows(TemplateRows.Kind).All;

    public TaskTemplate? GetTemplate(TemplateId id) => Rows(TemplateRows.Kind).Get(id);

    /// <summary>Whether a service or any task, even a finished one, refers to the template.</summary>
    public bool IsTemplateUsed(TemplateId id) => IsTemplateActive(id) || Index(TaskRows.Uses).Of(new(id, true)) > 0;

    /// <summary>
    /// Whether a service, a task or a task's future replacement needs the objects that the template refers to.
    /// </summary>
    public bool IsTemplateActive(TemplateId id) => Index(TaskRows.Uses).Of(new(id, false)) > 0 || ServicesOfTemplate(id).Any()
        || Index(ServiceRows.ByGateTemplate).Range(new(id, default), new(id, new(UInt128.MaxValue))).Any();

    public int TaskCount => Rows(TaskRows.Kind).Count;

    public IEnumerable<TaskRecord> Tasks => Rows(TaskRows.Kind).All;

    public TaskRecord? GetTask(TaskId id) => Rows(TaskRows.Kind).Get(id);

    /// <summary>Returns the tasks with greater ids, to resume a pass or a page.</summary>
    public IEnumerable<TaskRecord> TasksAfter(TaskId id) =>
        id.Value == UInt128.MaxValue ? [] : Rows(TaskRows.Kind).Range(new TaskId(id.Value + 1), null);

    /// <summary>Ordered by slot, then by id.</summary>
    public IEnumerable<TaskRecord> TasksOfService(ServiceId id) =>
        Index(TaskRows.ByService).Range(new(id, default, int.MinValue), new(id, new(UInt128.MaxValue), int.MaxValue));

    /// <summary>Ordered by id.</summary>
    public IEnumerable<TaskRecord> TasksOfSlot(ServiceId id, int slot) =>
        Index(TaskRows.ByService).Range(new(id, default, slot), new(id, new(UInt128.MaxValue), slot));

    /// <summary>Ordered by id.</summary>
    public IEnumerable<TaskRecord> TasksOfNode(NodeId id) => Rows(TaskRows.Kind).GetEach(TaskIdsOfNode(id));

    /// <summary>In order. The list never changes, and to keep it keeps no record.</summary>
    public IEnumerable<TaskId> TaskIdsOfNode(NodeId id) => Index(TaskRows.ByNode).Of(id);

    public IEnumerable<PortClaim> PortClaims => Rows(PortClaimRows.Kind).All;

    public PortClaim? GetPortClaim(PortClaimKey key) => Rows(PortClaimRows.Kind).Get(key);

    /// <summary>Ordered by protocol, then by port.</summary>
    public IEnumerable<PortClaim> PortClaimsOfNode(NodeId id) =>
        Rows(PortClaimRows.Kind).Range(new(id, (PortProtocol)int.MinValue, int.MinValue), new(id, (PortProtocol)int.MaxValue, int.MaxValue));

    public IEnumerable<RestartHistory> RestartHistories => Rows(RestartHistoryRows.Kind).All;

    public RestartHistory? GetRestartHistory(SlotKey key) => Rows(RestartHistoryRows.Kind).Get(key);

    /// <summary>Ordered by slot.</summary>
    public IEnumerable<RestartHistory> RestartHistoriesOfService(ServiceId id) =>
        Rows(RestartHistoryRows.Kind).Range(new(id, int.MinValue), new(id, int.MaxValue));

    /// <summary>The local volumes that have copies or are moving.</summary>
    public IEnumerable<VolumeRecord> Volumes => Rows(VolumeRows.Kind).All;

    public VolumeRecord? GetVolume(VolumeId id) => Rows(VolumeRows.Kind).Get(id);

    public VolumeRecord? FindVolume(NodeId home, string name) => Index(VolumeRows.ByHome).Get(new(home, new(name)));

    /// <summary>Returns the volumes whose home is this node, ordered by name.</summary>
    public IEnumerable<VolumeRecord> VolumesOfNode(NodeId home) =>
        Index(VolumeRows.ByHome).Range(new(home, new("")), new(home, new("\uffff")));

    public IEnumerable<VolumeClaim> VolumeClaims => Rows(VolumeClaimRows.Kind).All;

    public VolumeClaim? GetVolumeClaim(VolumeClaimKey key) => Rows(VolumeClaimRows.Kind).Get(key);

    /// <summary>Ordered by slot, then by volume.</summary>
    /// <param name="service">A service name; the service may no longer exist.</param>
    public IEnumerable<VolumeClaim> VolumeClaimsOfService(string service) =>
        Rows(VolumeClaimRows.Kind).Range(new(service, int.MinValue, ""), new(service, int.MaxValue, ""));

    /// <summary>Returns the claims of one volume on one node, ordered by service and slot.</summary>
    public IEnumerable<VolumeClaim> VolumeClaimsOf(NodeId node, string volume) => ClaimsBetween(volume, node, node);

    /// <summary>Returns the claims of the volumes of this name on all nodes, ordered by node.</summary>
    public IEnumerable<VolumeClaim> VolumeClaimsNamed(string volume) => ClaimsBetween(volume, default, new(UInt128.MaxValue));

    private IEnumerable<VolumeClaim> ClaimsBetween(string volume, NodeId first, NodeId last) => Index(VolumeClaimRows.ByVolume).Range(
        new(new(volume), new(first, new("", int.MinValue, ""))), new(new(volume), new(last, new("\uffff", int.MaxValue, ""))));

    /// <summary>Ordered by service, slot and volume.</summary>
    public IEnumerable<VolumeClaim> VolumeClaimsOfNode(NodeId id) =>
        id.IsNone ? [] : Index(VolumeClaimRows.ByNode).Range(new(id, new("", int.MinValue, "")), new(id, new("\uffff", int.MaxValue, "")));
}
