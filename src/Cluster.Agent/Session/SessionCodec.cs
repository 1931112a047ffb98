using Cluster.Api.Codec;
using Cluster.Api.Sealing;
using Cluster.Model.Certificates;
using Google.Protobuf;

namespace Cluster.Agent.Session;

/// <summary>
/// Encodes and decodes the session's messages. A malformed message causes a <see cref="CodecException"/>.
/// </summary>
internal static class SessionCodec
{
    private const string IdFormat = "an id is 25 characters of 0-9 and a-z";

    /// <param name="hello">The agent's hello.</param>
    /// <param name="sealKey">The public key for sealing the contents of secrets and configs.</param>
    public static Api.V1.AgentMessage ToProto(SessionHello hello, ByteString sealKey) => new()
    {
        Hello = new Api.V1.Hello
        {
            Description = hello.Description.ToProto(),
            Incarnation = hello.Incarnation,
            Version = hello.Version,
            Digest = AssignmentCodec.DigestToProto(hello.Digest),
            SealKey = sealKey,
        },
    };

    /// <param name="now">This machine's wall clock, which a heartbeat reports.</param>
    public static Api.V1.AgentMessage ToProto(AgentMessage message, DateTimeOffset now)
    {
        switch (message)
        {
            case AgentMessage.Heartbeat:
                return new Api.V1.AgentMessage { Heartbeat = new Api.V1.Heartbeat { WallClockTicks = now.UtcTicks } };
            case AgentMessage.Statuses statuses:
                Api.V1.StatusBatch batch = new() { Sequence = statuses.Sequence };
                foreach (TaskStatusUpdate update in statuses.Updates)
                {
                    batch.Updates.Add(new Api.V1.TaskStatusUpdate { TaskId = update.TaskId.ToString(), Status = update.Status.ToProto() });
                }

                return new Api.V1.AgentMessage { Statuses = batch };
            case AgentMessage.Inventory held:
                return new Api.V1.AgentMessage
                {
                    Inventory = new Api.V1.Inventory
                    {
                        Items = { held.Items.Select(item => new PackedItem(item.Key, item.Digest, ByteString.Empty).ToProto()) },
                    },
                };
            case AgentMessage.NodeStatusUpdate news:
                return new Api.V1.AgentMessage
                {
                    News = new Api.V1.NodeNews { Description = news.Description.ToProto(), Departure = news.Leave.ToProto() },
                };
            case AgentMessage.VolumeReport report:
                return new Api.V1.AgentMessage
                {
                    Volumes = new() { Sequence = report.Sequence,
                        Statuses = { report.Volumes.Select(ManagedVolumeCodec.ToProto) } },
                };
            case AgentMessage.Load load:
                return new Api.V1.AgentMessage { Load = load.Report.ToProto() };
            default:
                throw new ArgumentOutOfRangeException(nameof(message));
        }
    }

    public static SessionWelcome ToModel(Api.V1.Welcome welcome) => new(
        welcome.SessionId,
        TimeSpan.FromTicks(welcome.HeartbeatPeriodTicks),
        welcome.Incarnation,
        welcome.Managers.ToValueList(),
        welcome.Role == Api.V1.NodeRole.Unspecified
            ? null
            : IdentityOf(welcome.Role, welcome.RootsDigest, welcome.HasRaftMemberId ? welcome.RaftMemberId : null, welcome.Incarnation),
        welcome.FeatureLevel);

    private static DesiredIdentity IdentityOf(Api.V1.NodeRole role, ByteString rootsDigest, ulong? member, ulong incarnation) =>
        new(role.ToModel("role")) { RootsDigest = rootsDigest.ToModel(), RaftMemberId = member, Incarnation = incarnation };

    private static ManagerMessage.RoleChange ToModel(Api.V1.RoleChange change) =>
        new(IdentityOf(change.Role, change.RootsDigest, change.HasRaftMemberId ? change.RaftMemberId : null, change.Incarnation));

    /// <returns>Null if the message is to be ignored: it is a non-final part of a change, or unknown to this
    /// version.</returns>
    public static ManagerMessage? ToModel(Api.V1.ManagerMessage message, AssignmentParts parts, SecretSeal seal) => message.MessageCase switch
    {
        Api.V1.ManagerMessage.MessageOneofCase.Assignments => parts.Add(ToModel(message.Assignments, seal), message.Assignments.More),
        Api.V1.ManagerMessage.MessageOneofCase.StatusAck => new ManagerMessage.StatusAcknowledgement(message.StatusAck.Sequence),
        Api.V1.ManagerMessage.MessageOneofCase.InventoryRequest => ManagerMessage.InventoryRequest.Instance,
        Api.V1.ManagerMessage.MessageOneofCase.HeartbeatAck => message.HeartbeatAck.HeartbeatPeriodTicks > 0
            ? new ManagerMessage.HeartbeatAcknowledgement(TimeSpan.FromTicks(message.HeartbeatAck.HeartbeatPeriodTicks))
            : ManagerMessage.HeartbeatAcknowledgement.Instance with { LogRetention = LogCodec.ToModel(message.HeartbeatAck.LogRetention) },
        Api.V1.ManagerMessage.MessageOneofCase.Managers => new ManagerMessage.ManagerList(message.Managers.Addresses.ToValueList()),
        Api.V1.ManagerMessage.MessageOneofCase.RoleChange => ToModel(message.RoleChange),
        Api.V1.ManagerMessage.MessageOneofCase.LogRequest => ToModel(message.LogRequest),
        Api.V1.ManagerMessage.MessageOneofCase.ExecRequest => ToModel(message.ExecRequest),
        Api.V1.ManagerMessage.MessageOneofCase.Volumes =>
            new ManagerMessage.VolumeAnswer(
                message.Volumes.Sequence, [.. message.Volumes.Advice.Select(ManagedVolumeCodec.ToModel)]),
        Api.V1.ManagerMessage.MessageOneofCase.LoadWatch =>
            new ManagerMessage.LoadWatch([.. message.LoadWatch.Services.Select(ScalingCodec.ToModel)]),
        Api.V1.ManagerMessage.MessageOneofCase.PathWatch =>
            new ManagerMessage.PathWatch([.. message.PathWatch.Paths.Select(InventoryCodec.ToModel)]),
        Api.V1.ManagerMessage.MessageOneofCase.Welcome => throw new CodecException("welcome", "comes once, as the first message"),
        _ => null,
    };

    private static ManagerMessage.Assignments ToModel(Api.V1.Assignments message, SecretSeal seal) => new(
        message.Incarnation,
        message.Version,
        message.Complete,
        [.. message.Put.Select(item => seal.Open(item.ToModel()))],
        [.. message.Removed.Select(AssignmentCodec.ToKey)],
        AssignmentCodec.DigestToModel(message.Digest))
    {
        Observed =
            [.. message.Observed.Select(observed => new ObservedTask(TaskIdOf(observed.TaskId, "observed"), observed.State.ToModel("observed")))],
    };

    private static ManagerMessage ToModel(Api.V1.LogRequest request)
    {
        if (request.Close) return new ManagerMessage.LogClose(request.SubscriptionId);
        return new ManagerMessage.LogRequest(
            request.SubscriptionId,
            request.TaskIds.Select(text => TaskIdOf(text, "task_ids")).ToValueList(),
            request.Follow,
            request.Tail,
            request.SinceTicks is > 0 and var ticks && ticks <= DateTime.MaxValue.Ticks ? new DateTimeOffset(ticks, TimeSpan.Zero) : null);
    }

    private static ManagerMessage ToModel(Api.V1.ExecRequest request)
    {
        if (request.Close) return new ManagerMessage.ExecClose(request.ExecId);
        if (request.Start?.ReadImage is { } part)
            return new ManagerMessage.ImageRequest(request.ExecId, new Runtime.ImagePart(part.Reference, part.Digest, part.Offset), part.Pull);
        if (request.Start?.CsiCall is { } call) return new ManagerMessage.CsiRequest(request.ExecId, call);
        if (request.Start?.VolumeRequest is { IsEmpty: false } volume)
            return new ManagerMessage.VolumeDataRequest(request.ExecId, volume.Memory);
        if (request.Start?.ReadUsage == true) return new ManagerMessage.UsageRequest(request.ExecId);
        if (request.Start?.Question is { } question) return new ManagerMessage.Question(request.ExecId, question);
        if (request.Start?.LogQuery is { } query) return new ManagerMessage.LogSearchRequest(request.ExecId, query);
        if (request.Start?.RouteLogQuery is { } routeLog) return new ManagerMessage.RouteLogRequest(request.ExecId, routeLog);
        if (request.Start?.ReadProxy == true) return new ManagerMessage.ProxyRequest(request.ExecId);
        TaskId task = TaskIdOf(request.Start?.TaskId ?? "", "start.task_id");
        if (request.Start is { ForwardPort: > 0 and <= ushort.MaxValue } forward)
            return new ManagerMessage.ForwardRequest(request.ExecId, task, forward.ForwardPort, forward.ForwardOnHost);
        return new ManagerMessage.ExecRequest(request.ExecId, task, ExecCodec.ToModel(request.Start!));
    }

    private static TaskId TaskIdOf(string text, string field) =>
        TaskId.TryParse(text, out TaskId id) && !id.IsNone ? id : throw new CodecException(field, $"'{text}' is not an id; {IdFormat}");
}
