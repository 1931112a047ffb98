using Cluster.Model.Audit;
using Cluster.Model.Csi;
using Cluster.Model.Identities;
using Cluster.Model.Login;
using Cluster.Model.Members;
using Cluster.Model.Problems;
using Cluster.Model.Volumes;
using Case = Cluster.Api.Storage.Row.RowOneofCase;

namespace Cluster.Api.Codec;

/// <summary>Lists the formats of all tables, one for each field of <see cref="Storage.Row"/>.</summary>
internal static class RowFormats
{
    public static readonly RowFormat[] All =
    [
        new RowFormat<ClusterId, ClusterRecord, Storage.Cluster>(Case.Cluster, "cluster", static proto => new() { Cluster = proto }, static row =>
            row.Cluster)
        {
            WriteRow = ClusterCodec.ToStorageProto,
            ReadRow = ClusterCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<ClusterId>(proto.Id, "id"),
        },
        new RowFormat<NodeId, NodeRecord, V1.Node>(Case.Node, "node", static proto => new() { Node = proto }, static row => row.Node)
        {
            WriteRow = NodeCodec.ToProto,
            ReadRow = NodeCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<NodeId>(proto.Id, "id"),
        },
        new RowFormat<ServiceId, ServiceRecord, V1.Service>(Case.Service, "service", static proto => new() { Service = proto }, static row =>
            row.Service)
        {
            WriteRow = ServiceCodec.ToProto,
            ReadRow = ServiceCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<ServiceId>(proto.Id, "id"),
        },
        new RowFormat<TemplateId, TaskTemplate, V1.TaskTemplate>(Case.Template, "template", static proto => new() { Template = proto }, static row =>
            row.Template)
        {
            WriteRow = ServiceCodec.ToProto,
            ReadRow = ServiceCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<TemplateId>(proto.Id, "id"),
        },
        new RowFormat<TaskId, TaskRecord, V1.Task>(Case.Task, "task", static proto => new() { Task = proto }, static row => row.Task)
        {
            WriteRow = TaskCodec.ToProto,
            ReadRow = TaskCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<TaskId>(proto.Id, "id"),
        },
        new RowFormat<PortClaimKey, PortClaim, Storage.PortClaim>(Case.PortClaim, "port_claim", static proto =>
            new() { PortClaim = proto }, static row => row.PortClaim)
        {
            WriteRow = ClaimCodec.ToProto,
            ReadRow = ClaimCodec.ToModel,
            WriteKey = ClaimCodec.KeyToProto,
            ReadKey = ClaimCodec.KeyToModel,
        },
        new RowFormat<SlotKey, RestartHistory, Storage.RestartHistory>(Case.RestartHistory, "restart_history", static proto =>
            new() { RestartHistory = proto }, static row => row.RestartHistory)
        {
            WriteRow = HistoryCodec.ToProto,
            ReadRow = HistoryCodec.ToModel,
            WriteKey = HistoryCodec.KeyToProto,
            ReadKey = HistoryCodec.KeyToModel,
        },
        new RowFormat<RequestId, RequestRecord, Storage.Request>(Case.Request, "request", static proto => new() { Request = proto }, static row =>
            row.Request)
        {
            WriteRow = HistoryCodec.ToProto,
            ReadRow = HistoryCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<RequestId>(proto.Id, "id"),
        },
        new RowFormat<NetworkId, NetworkRecord, V1.Network>(Case.Network, "network", static proto => new() { Network = proto }, static row =>
            row.Network)
        {
            WriteRow = NetworkCodec.ToProto,
            ReadRow = NetworkCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<NetworkId>(proto.Id, "id"),
        },
        new RowFormat<AttachedAddress, AddressClaim, Storage.AddressClaim>(Case.AddressClaim, "address_claim", static proto =>
            new() { AddressClaim = proto }, static row => row.AddressClaim)
        {
            WriteRow = ClaimCodec.ToProto,
            ReadRow = ClaimCodec.ToModel,
            WriteKey = ClaimCodec.KeyToProto,
            ReadKey = ClaimCodec.KeyToModel,
        },
        new RowFormat<PublishedPortKey, PublishedPort, Storage.PublishedPort>(Case.PublishedPort, "published_port", static proto =>
            new() { PublishedPort = proto }, static row => row.PublishedPort)
        {
            WriteRow = ClaimCodec.ToProto,
            ReadRow = ClaimCodec.ToModel,
            WriteKey = ClaimCodec.KeyToProto,
            ReadKey = ClaimCodec.KeyToModel,
        },
        new RowFormat<SecretId, SecretRecord, V1.StoredFile>(Case.File, "file", static proto => new() { File = proto }, static row => row.File)
        {
            WriteRow = SecretCodec.ToProto,
            ReadRow = SecretCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<SecretId>(proto.Id, "id"),
        },
        new RowFormat<StackId, StackRecord, V1.Stack>(Case.Stack, "stack", static proto => new() { Stack = proto }, static row => row.Stack)
        {
            WriteRow = StackCodec.ToProto,
            ReadRow = StackCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<StackId>(proto.Id, "id"),
        },
        new RowFormat<RevisionKey, Revision, V1.Revision>(Case.Revision, "revision", static proto => new() { Revision = proto }, static row =>
            row.Revision)
        {
            WriteRow = RevisionCodec.ToProto,
            ReadRow = RevisionCodec.ToModel,
            WriteKey = RevisionCodec.KeyToProto,
            ReadKey = RevisionCodec.KeyToModel,
        },
        new RowFormat<VolumeClaimKey, VolumeClaim, Storage.VolumeClaim>(Case.VolumeClaim, "volume_claim", static proto =>
            new() { VolumeClaim = proto }, static row => row.VolumeClaim)
        {
            WriteRow = ClaimCodec.ToProto,
            ReadRow = ClaimCodec.ToModel,
            WriteKey = ClaimCodec.KeyToProto,
            ReadKey = ClaimCodec.KeyToModel,
        },
        new RowFormat<VolumeId, Model.Volumes.VolumeRecord, V1.ManagedVolume>(
            Case.Volume, "volume", static proto => new() { Volume = proto }, static row => row.Volume)
        {
            WriteRow = ManagedVolumeCodec.ToProto,
            ReadRow = ManagedVolumeCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<VolumeId>(proto.Id, "id"),
        },
        new RowFormat<CsiVolumeId, CsiVolume, V1.CsiVolume>(Case.CsiVolume, "csi_volume", static proto =>
            new() { CsiVolume = proto }, static row => row.CsiVolume)
        {
            WriteRow = CsiCodec.ToProto,
            ReadRow = CsiCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<CsiVolumeId>(proto.Id, "id"),
        },
        new RowFormat<ProblemKey, ProblemRecord, V1.Problem>(Case.Problem, "problem", static proto => new() { Problem = proto }, static row =>
            row.Problem)
        {
            WriteRow = ProblemCodec.ToProto,
            ReadRow = ProblemCodec.ToModel,
            WriteKey = static key => new() { Id = key.Id },
            ReadKey = static proto => new(proto.Id),
        },
        AlertRowFormats.Receivers,
        AlertRowFormats.Alerts,
        AlertRowFormats.Silences,
        new RowFormat<IdentityId, IdentityRecord, V1.StoredIdentity>(
            Case.Identity, "identity", static proto => new() { Identity = proto }, static row => row.Identity)
        {
            WriteRow = IdentityCodec.ToProto,
            ReadRow = IdentityCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<IdentityId>(proto.Id, "id"),
        },
        new RowFormat<RevokedNameKey, RevokedName, V1.StoredRevokedName>(
            Case.RevokedName, "revoked_name", static proto => new() { RevokedName = proto }, static row => row.RevokedName)
        {
            WriteRow = IdentityCodec.ToProto,
            ReadRow = IdentityCodec.ToModel,
            WriteKey = static key => new() { Name = key.Name },
            ReadKey = static proto => new(proto.Name),
        },
        new RowFormat<AuditEntryId, AuditEntry, V1.AuditEvent>(
            Case.AuditEvent, "audit_event", static proto => new() { AuditEvent = proto }, static row => row.AuditEvent)
        {
            WriteRow = AuditCodec.ToProto,
            ReadRow = AuditCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<AuditEntryId>(proto.Id, "id"),
        },
        LogCodec.RemovedNodeFormat,
        new RowFormat<LoginTicketId, LoginTicket, V1.LoginTicket>(
            Case.LoginTicket, "login_ticket", static proto => new() { LoginTicket = proto }, static row => row.LoginTicket)
        {
            WriteRow = LoginCodec.ToProto,
            ReadRow = LoginCodec.ToModel,
            WriteKey = static id => new() { Id = id.ToString() },
            ReadKey = static proto => FieldReader.RequiredId<LoginTicketId>(proto.Id, "id"),
        },
        new RowFormat<SlotAddressKey, SlotAddress, Storage.SlotAddress>(
            Case.SlotAddress, "slot_address", static proto => new() { SlotAddress = proto }, static row => row.SlotAddress)
        {
            WriteRow = ClaimCodec.ToProto,
            ReadRow = ClaimCodec.ToModel,
            WriteKey = ClaimCodec.KeyToProto,
            ReadKey = ClaimCodec.KeyToModel,
        },
        new RowFormat<TeamKey, TeamRecord, V1.Team>(Case.Team, "team", static proto => new() { Team = proto }, static row => row.Team)
        {
            WriteRow = TeamCodec.ToProto,
            ReadRow = TeamCodec.ToModel,
            WriteKey = static key => new() { Name = key.Name },
            ReadKey = static proto => new(proto.Name),
        },
        new RowFormat<OwnedName, NameOwner, Storage.NameOwner>(
            Case.NameOwner, "name_owner", static proto => new() { NameOwner = proto }, static row => row.NameOwner)
        {
            WriteRow = static row => new() { Name = row.Key.Text, Stack = row.Stack },
            ReadRow = static proto => new(new(proto.Name), proto.Stack),
            WriteKey = static key => new() { Name = key.Text },
            ReadKey = static proto => new(proto.Name),
        },
    ];

    private static readonly Dictionary<Type, RowFormat> ByRow = All.ToDictionary(static format => format.RowType);

    private static readonly Dictionary<Type, RowFormat> ByKey = All.ToDictionary(static format => format.KeyType);

    private static readonly Dictionary<Case, RowFormat> ByTag = All.ToDictionary(static format => format.Tag);

    public static RowFormat OfRow(object row) =>
        ByRow.TryGetValue(row.GetType(), out RowFormat? format) ? format : throw new InvariantException($"{row.GetType()} is not a row of the store");

    public static RowFormat OfKey(object key) =>
        ByKey.TryGetValue(key.GetType(), out RowFormat? format) ? format : throw new InvariantException($"{key.GetType()} is not a key of the store");

    public static RowFormat Of(Storage.Row proto) =>
        ByTag.TryGetValue(proto.RowCase, out RowFormat? format)
            ? format
            : throw new CodecException("row", "is empty or of a table that this version does not know");
}
