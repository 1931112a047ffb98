using Cluster.Api.Codec;
using Cluster.Api.Sealing;
using Cluster.Model.Certificates;
using Google.Protobuf;

namespace Cluster.Agent.Sessions;

/// <summary>The session's messages as they travel. A message that is not well-formed is a <see cref="CodecException"/>.</summary>
internal static class SessionCodec
{
    private const string IdFormat = "an id is 25 characters of 0-9 and a-z";

    /// <param name="hello">What the agent presents.</param>
    /// <param name="sealKey">For what is in secrets and configs.</param>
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

    /// <param name="now">This machine's clock, which a heartbeat tells.</param>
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
            case AgentMessage.News news:
                return new Api.V1.AgentMessage
                {
                    News = new Api.V1.NodeNews { Description = news.Description.ToProto(), Departure = news.Departure.ToProto() },
                };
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
            : IdentityOf(welcome.Role, welcome.RootsDigest, welcome.HasRaftMemberId ? welcome.RaftMemberId : null, welcome.Incarnation));

    private static WantedIdentity IdentityOf(Api.V1.NodeRole role, ByteString rootsDigest, ulong? member, ulong incarnation) =>
        new(role.ToModel("role")) { RootsDigest = rootsDigest.ToModel(), RaftMemberId = member, Incarnation = incarnation };

    private static ManagerMessage.RoleChange ToModel(Api.V1.RoleChange change) =>
        new(IdentityOf(change.Role, change.RootsDigest, change.HasRaftMemberId ? change.RaftMemberId : null, change.Incarnation));

    /// <returns>Null: a part of a change that goes on, or a message that this version does not know, to be ignored.</returns>
    public static ManagerMessage? ToModel(Api.V1.ManagerMessage message, AssignmentParts parts, FileSeal seal) => message.MessageCase switch
    {
        Api.V1.ManagerMessage.MessageOneofCase.Assignments => parts.Add(ToModel(message.Assignments, seal), message.Assignments.More),
        Api.V1.ManagerMessage.MessageOneofCase.StatusAck => new ManagerMessage.StatusAcknowledgement(message.StatusAck.Sequence),
        Api.V1.ManagerMessage.MessageOneofCase.InventoryRequest => ManagerMessage.InventoryRequest.Instance,
        Api.V1.ManagerMessage.MessageOneofCase.HeartbeatAck => message.HeartbeatAck.HeartbeatPeriodTicks > 0
            ? new ManagerMessage.HeartbeatAcknowledgement(TimeSpan.FromTicks(message.HeartbeatAck.HeartbeatPeriodTicks))
            : ManagerMessage.HeartbeatAcknowledgement.Instance,
        Api.V1.ManagerMessage.MessageOneofCase.Managers => new ManagerMessage.ManagerList(message.Managers.Addresses.ToValueList()),
        Api.V1.ManagerMessage.MessageOneofCase.RoleChange => ToModel(message.RoleChange),
        Api.V1.ManagerMessage.MessageOneofCase.LogRequest => ToModel(message.LogRequest),
        Api.V1.ManagerMessage.MessageOneofCase.ExecRequest => ToModel(message.ExecRequest),
        Api.V1.ManagerMessage.MessageOneofCase.Welcome => throw new CodecException("welcome", "comes once, as the first message"),
        _ => null,
    };

    private static ManagerMessage.Assignments ToModel(Api.V1.Assignments message, FileSeal seal) => new(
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
            return new ManagerMessage.ImageRequest(request.ExecId, new Runtime.ImagePart(part.Reference, part.Digest, part.Offset));
        if (request.Start?.ReadUsage == true) return new ManagerMessage.UsageRequest(request.ExecId);
        TaskId task = TaskIdOf(request.Start?.TaskId ?? "", "start.task_id");
        return new ManagerMessage.ExecRequest(request.ExecId, task, ExecCodec.ToModel(request.Start!));
    }

    private static TaskId TaskIdOf(string text, string field) =>
        TaskId.TryParse(text, out TaskId id) && !id.IsNone ? id : throw new CodecException(field, $"'{text}' is not an id; {IdFormat}");
}
