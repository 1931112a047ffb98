using System.Collections.Immutable;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Identities;
using Cluster.Manager.Images;
using Cluster.Manager.Raft;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Tokens;
using Cluster.Store;
using Grpc.Core;
using Registry = Cluster.Model.Objects.Registry;

namespace Cluster.Manager.Api;

/// <summary>
/// The control API for users. Reads are linearizable on every manager; writes are commands of Cluster.Control.
/// </summary>
internal sealed partial class ControlService(
    ManagerEventLoop control, RaftHost raft, Authorizer authorizer, IdentityIssuer issuer, RenewalProblems problems, ImageResolver resolver,
    Func<Registry, CancellationToken, Task<ClusterError?>> checkRegistry, NodeId self, string advertiseAddress, IIdSource ids,
    ServiceCountCache serviceCounts, TimeProvider timeProvider)
    : V1.Control.ControlBase
{
    private const int MaxListedTasks = 10_000;
    private const int MaxListedNodes = 1_000;
    private const int MaxListedServices = 5_000;
    private const int MaxListedNetworks = 1_000;
    private const int MaxListedSecrets = 1_000;

    public required Cluster.Manager.Routes.ImagePortFinder ImagePorts { private get; init; }

    public override Task<GetClusterResponse> GetCluster(GetClusterRequest request, ServerCallContext context) =>
        ReadAsync(context, view => new GetClusterResponse { Cluster = ClusterOf(view).ToPublicProto() });

    public override Task<GetJoinTokensResponse> GetJoinTokens(GetJoinTokensRequest request, ServerCallContext context) =>
        ReadAsync(context, view => TokensOf(ClusterOf(view)));

    public override Task<GetJoinTokensResponse> RotateJoinToken(RotateJoinTokenRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        RequestId requestId = ReadRequestId(request.RequestId);
        Model.States.NodeRole role = request.Role.ToModel("role");
        UInt128 secret = ids.Next();
        return TokensOf((await control.SubmitAsync(
            ActorOf(context), requestId, ClusterCommands.RotateJoinTokenRequest, tx => ClusterCommands.RotateJoinToken(tx, role, secret),
            context.CancellationToken)).OrThrow());
    });

    public override Task<GetUnlockKeyResponse> GetUnlockKey(GetUnlockKeyRequest request, ServerCallContext context) =>
        ReadAsync(context, view => UnlockKeyOf(ClusterOf(view)));

    public override Task<GetUnlockKeyResponse> RotateUnlockKey(RotateUnlockKeyRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        RequestId requestId = ReadRequestId(request.RequestId);
        ImmutableArray<byte> unlockKey = UnlockKeys.New();
        return UnlockKeyOf((await control.SubmitAsync(
            ActorOf(context), requestId, ClusterCommands.RotateUnlockKeyRequest, tx => ClusterCommands.RotateUnlockKey(tx, unlockKey),
            context.CancellationToken)).OrThrow());
    });

    public override Task<GetTaskResponse> GetTask(GetTaskRequest request, ServerCallContext context) => ReadAsync(context, view =>
    {
        TaskRecord task = Lookup.Task(view, request.Task).OrThrow();
        return new GetTaskResponse { Task = task.ToProto(), Template = view.GetTemplate(task.Template)?.ToProto() };
    });

    public override Task<ListTasksResponse> ListTasks(ListTasksRequest request, ServerCallContext context) => ReadAsync(context, view =>
    {
        TaskId after = new(ReadOptionalId(request.AfterTaskId, "after_task_id"));
        ListPage<TaskRecord, V1.Task> page = ListPage.Of(
            Select(view, request).Where(task => after.IsNone || task.Id.CompareTo(after) > 0), request.Limit, MaxListedTasks, task => task.ToProto());
        return new ListTasksResponse { Tasks = { page.Items }, NextAfterTaskId = page.HasMore ? page.Items[^1].Id : "" };
    });

    /// <summary>
    /// Performs a linearizable read, which sees everything that any manager acknowledged before the call.
    /// </summary>
    private Task<T> ReadAsync<T>(ServerCallContext context, Func<StoreSnapshot, T> read) =>
        Replies.Of(async () => read(await control.ReadForUserAsync(context.CancellationToken)));

    private static IEnumerable<TaskRecord> Select(StoreSnapshot view, ListTasksRequest request)
    {
        NodeId node = new(ReadOptionalId(request.NodeId, "node_id"));
        ServiceId service = new(ReadOptionalId(request.ServiceId, "service_id"));
        if (!node.IsNone) return view.TasksOfNode(node).Where(task => service.IsNone || task.ServiceId == service);
        if (!service.IsNone) return view.TasksOfService(service).OrderBy(task => task.Id);
        TaskId after = new(ReadOptionalId(request.AfterTaskId, "after_task_id"));
        return after.IsNone ? view.Tasks : view.TasksAfter(after);
    }

    private GetJoinTokensResponse TokensOf(ClusterRecord cluster) => new()
    {
        Worker = JoinToken.Create(cluster.Root.CertificateDer.AsSpan(), cluster.JoinSecrets.Worker).Reveal(),
        Manager = JoinToken.Create(cluster.Root.CertificateDer.AsSpan(), cluster.JoinSecrets.Manager).Reveal(),
        ManagerAddress = advertiseAddress,
    };

    private static GetUnlockKeyResponse UnlockKeyOf(ClusterRecord cluster) => cluster.Lock.IsLocked
        ? new GetUnlockKeyResponse { UnlockKey = UnlockKeyText.Format(cluster.Lock.UnlockKey.AsSpan()) }
        : throw ClusterCommands.NotLocked.ToRpcException();

    /// <summary>Parses a required id.</summary>
    internal static UInt128 ReadId(string text, string field) =>
        Base36.TryParse(text, out UInt128 id) && id != UInt128.Zero
            ? id
            : throw Replies.Refused(ErrorKind.Invalid, $"{field}: '{text}' is not an id (25 base-36 digits)");

    /// <summary>Parses an optional id, such as the start of a page. An empty string means none.</summary>
    private static UInt128 ReadOptionalId(string text, string field) =>
        Base36.TryParse(text, out UInt128 id) || text.Length == 0
            ? id
            : throw Replies.Refused(ErrorKind.Invalid, $"{field}: '{text}' is not an id");

    private static ClusterRecord ClusterOf(StoreSnapshot view) =>
        view.Cluster ?? throw Replies.Refused(ErrorKind.FailedPrecondition, "the cluster is not initialized yet");

    private string ActorOf(ServerCallContext context) => authorizer.CallerOf(context).Actor;

    internal static RequestId ReadRequestId(string text) =>
        RequestId.TryParse(text, out RequestId id) && !id.IsNone
            ? id
            : throw Replies.Refused(
                ErrorKind.Invalid, "request_id: 25 base-36 digits chosen at random are needed, so that a retry has no second effect");
}
