using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Control.Exposure;
using Cluster.Control.Production;
using Cluster.Control.Releases;
using Cluster.Control.Scheduler;
using Cluster.Manager.StackOperations;
using Cluster.Model.Members;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    public override Task<GetServiceResponse> GetService(GetServiceRequest request, ServerCallContext context) => ReadAsync(context, view =>
    {
        ServiceRecord service = Lookup.Service(view, request.Service).OrThrow();
        GetServiceResponse response = new() { Service = service.ToProto(), Counts = Count(view, service) };
        if (!ProductionDefaults.AreOn(view)) return response;
        response.UpdateInEffect = ProductionDefaults.UpdatePolicyOf(view, service.Spec).ToProto();
        response.RollbackInEffect = ProductionDefaults.RollbackPolicyOf(view, service.Spec).ToProto();
        return response;
    });

    public override Task<ListServicesResponse> ListServices(ListServicesRequest request, ServerCallContext context) => ReadAsync(context, view =>
    {
        ServiceId after = new(ReadOptionalId(request.AfterServiceId, "after_service_id"));
        ListServicesResponse response = new();
        if (request.Summaries) response.Summaries.Add(Page(static service => Model.Objects.ServiceSummary.Of(service).ToProto()));
        else response.Services.Add(Page(ServiceCodec.ToProto));
        return response;

        IReadOnlyList<T> Page<T>(Func<ServiceRecord, T> toProto)
            where T : Google.Protobuf.IMessage
        {
            ListPage<ServiceRecord, T> page = ListPage.Of(
                view.Services.SkipWhile(service => service.Id.CompareTo(after) <= 0 && !after.IsNone), request.Limit, MaxListedServices, toProto);
            response.Counts.Add(page.Rows.Select(service => Count(view, service)));
            response.NextAfterServiceId = page.HasMore ? page.Rows[^1].Id.ToString() : "";
            return page.Items;
        }
    });

    public override Task<CreateServiceResponse> CreateService(CreateServiceRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.Spec is null) throw Replies.Refused(ErrorKind.Invalid, "spec: missing");
        RequestId requestId = ReadRequestId(request.RequestId);
        Model.Specs.ServiceSpec spec =
            await ImagePorts.CompleteAsync(control.Committed.Current, request.Spec.ToModel(), isDryRun: false, context.CancellationToken);
        ServiceRecord service = (await control.SubmitAsync(
            ActorOf(context), requestId, ServiceCommands.CreateRequest,
            Create, context.CancellationToken))
            .OrThrow();
        DeployRemarks remarks = RemarksOf(context, before: null, spec, service);
        return new CreateServiceResponse { Service = service.ToProto(), Warnings = { remarks.Warnings }, Notes = { remarks.Notes } };

        Result<ServiceRecord> Create(WorkingTransaction transaction)
        {
            Result<Model.Specs.ServiceSpec> complete = Control.Teams.TeamBackups.WithRepository(transaction, spec);
            ServiceOrders orders = new(transaction, NotesOf(request.ClientNotes), ids) { IsImport = request.IsImport };
            return complete.IsOk ? orders.Create(complete.Value) : complete.Error!;
        }
    });

    public override Task<DescribeTeamBackupsResponse> DescribeTeamBackups(DescribeTeamBackupsRequest request, ServerCallContext context) =>
        ReadAsync(context, view =>
            authorizer.CallerOf(context).Scope is { } scope
                ? Scopes.BackupJobRights.Describe(new(view, scope), request.Volume).OrThrow()
                : new DescribeTeamBackupsResponse());

    public override Task<UpdateServiceResponse> UpdateService(UpdateServiceRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.Spec is null) throw Replies.Refused(ErrorKind.Invalid, "spec: missing");
        ServiceId id = new(ReadId(request.ServiceId, "service_id"));
        RequestId requestId = ReadRequestId(request.RequestId);
        Model.Specs.ServiceSpec spec = request.Spec.ToModel();
        Model.Specs.ServiceSpec? before = control.Committed.Current.GetService(id)?.Spec;
        if (before?.Container.Readiness is { } readiness && spec.Container.Readiness is null && !request.RemoveReadiness)
            spec = spec with { Container = spec.Container with { Readiness = readiness } };
        if (before is not null && !request.RemoveMemberSettings) spec = spec.KeepingMemberSettings(before);
        if (before is not null && !request.KnowsPortRestrictions) spec = ListenChecks.KeepRestrictions(spec, before);
        spec = await ImagePorts.CompleteAsync(control.Committed.Current, spec, isDryRun: false, context.CancellationToken);
        ServiceRecord service = (await control.SubmitAsync(
            ActorOf(context), requestId, ServiceCommands.UpdateRequest,
            tx => new ServiceOrders(tx, NotesOf(request.ClientNotes), ids).Update(id, request.Version, spec, request.ReleaseVolumes),
            context.CancellationToken)).OrThrow();
        DeployRemarks remarks = RemarksOf(context, before, spec, service);
        return new UpdateServiceResponse { Service = service.ToProto(), Warnings = { remarks.Warnings }, Notes = { remarks.Notes } };
    });

    private DeployRemarks RemarksOf(ServerCallContext context, Model.Specs.ServiceSpec? before, Model.Specs.ServiceSpec sent, ServiceRecord after)
    {
        OperationCaller caller = OperationCaller.Of(context, ActorOf(context));
        return DeployRemarks.Of(control.Committed.Current, before, sent, after.Spec, caller.SeesAll);
    }

    private static Model.Specs.Labels? NotesOf(ClientNotes? notes) => notes is null ? null : Model.Specs.Labels.From(notes.Notes);

    public override Task<RebalanceResponse> Rebalance(RebalanceRequest request, ServerCallContext context) =>
        request.DryRun
            ? ReadAsync(context, view => new RebalanceResponse
            {
                Moves =
                {
                    RebalancePlan.Of(view, FindServices(view, request), RebalanceCommands.MostMoves, view.Time,
                        withData: true).Select(ToProto),
                },
            })
            : Replies.Of(async () =>
            {
                RequestId requestId = ReadRequestId(request.RequestId);
                HashSet<ServiceId>? services = FindServices(await control.ReadForUserAsync(context.CancellationToken), request);
                (await control.SubmitAsync(
                    ActorOf(context), requestId, RebalanceCommands.Request, tx => RebalanceCommands.Begin(tx, services),
                    context.CancellationToken)).OrThrow();
                return new RebalanceResponse();
            });

    private static HashSet<ServiceId>? FindServices(StoreView view, RebalanceRequest request) =>
        request.Services.Count == 0 ? null : [.. request.Services.Select(name => Lookup.Service(view, name).OrThrow().Id)];

    private static V1.TaskMove ToProto(Control.Scheduler.TaskMove move) => new()
    {
        TaskId = move.Task.Id.ToString(),
        ServiceId = move.Task.ServiceId.ToString(),
        Service = move.Service,
        Slot = move.Task.Slot,
        FromNode = move.From.Spec.Name,
        ToNode = move.To.Spec.Name,
        Reason = move.Reason,
        Volumes = { move.Volumes },
    };

    public override Task<ListVolumeClaimsResponse> ListVolumeClaims(ListVolumeClaimsRequest request, ServerCallContext context) =>
        ReadAsync(context, view =>
        {
            if (request.Node.Length > 0 == request.Service.Length > 0)
                throw Replies.Refused(ErrorKind.Invalid, "node or service: give one of them");
            IEnumerable<Model.Volumes.VolumeClaim> claims = request.Node.Length > 0
                ? view.VolumeClaimsOfNode(Lookup.Node(view, request.Node, self).OrThrow().Id)
                : view.VolumeClaimsOfService(request.Service);
            return new ListVolumeClaimsResponse { Claims = { claims.Select(claim => Describe(view, claim)) } };
        });

    internal static V1.VolumeClaim Describe(StoreView view, Model.Volumes.VolumeClaim claim) => new()
    {
        Service = claim.Key.Service,
        Slot = claim.Key.Slot,
        Volume = claim.Key.Volume,
        NodeId = claim.NodeId.ToString(),
        Node = view.GetNode(claim.NodeId)?.Spec.Name ?? "",
        SinceTicks = claim.Since.Ticks,
        FormerNode = claim.FormerNode,
        VolumeId = claim.Identity.IdText,
        Problem = Cluster.Control.Volumes.VolumeProblems.Of(view, claim),
        IsServiceThere = Cluster.Control.Volumes.VolumeProblems.IsNeeded(view, claim),
    };

    public override Task<CheckNodeMembersResponse> CheckNodeMembers(CheckNodeMembersRequest request, ServerCallContext context) =>
        ReadAsync(context, view =>
        {
            Control.Members.NodeMembers members = new(view, Lookup.Node(view, request.Node, self).OrThrow());
            return new CheckNodeMembersResponse
            {
                Obstacle = members.FindRestartObstacle(request.KeepsTasks) ?? "",
                DrainWarnings = { members.DescribeDrain() },
            };
        });

    public override Task<ExplainPlacementResponse> ExplainPlacement(ExplainPlacementRequest request, ServerCallContext context) =>
        ReadAsync(context, view => new ExplainPlacementResponse
        {
            Nodes = { PlacementReport.Of(view, Lookup.Service(view, request.Service).OrThrow()).Select(ToProto) },
        });

    private static V1.NodeFit ToProto(Control.Scheduler.NodeFit fit) => new()
    {
        NodeId = fit.Node.Id.ToString(),
        Name = fit.Node.Spec.Name,
        Active = fit.Active,
        Volume = fit.Volume,
        Obstacles =
        {
            fit.Reasons.Select(static reason =>
                new PlacementObstacle { Filter = reason.Filter, Detail = reason.Detail, Remedy = reason.Remedy }),
        },
    };

    public override Task<RollbackServiceResponse> RollbackService(RollbackServiceRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        ServiceId id = new(ReadId(request.ServiceId, "service_id"));
        RequestId requestId = ReadRequestId(request.RequestId);
        ServiceRecord? before = control.Committed.Current.GetService(id);
        ServiceRecord service = (await control.SubmitAsync(ActorOf(context), requestId, ServiceCommands.RollbackRequest, tx =>
            ServiceCommands.Rollback(tx, id, request.Version, request.Revision), context.CancellationToken)).OrThrow();
        return new RollbackServiceResponse { Service = service.ToProto(), Warnings = { WarningsOfRollback(before, service) } };
    });

    private IEnumerable<string> WarningsOfRollback(ServiceRecord? before, ServiceRecord after) =>
        before is null ? [] : Opening.OfRollback(Opening.Find(control.Committed.Current, [before.Spec], [after.Spec]));

    public override Task<SteerUpdateResponse> SteerUpdate(SteerUpdateRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            ServiceId id = new(ReadId(request.ServiceId, "service_id"));
            ServiceRecord? before = control.Committed.Current.GetService(id);
            ServiceRecord service = (await control.SubmitAsync(
                ActorOf(context), ReadRequestId(request.RequestId), UpdateCommands.Request,
                tx => request.Action switch
                {
                    UpdateAction.Pause => UpdateCommands.Pause(tx, id),
                    UpdateAction.Continue => UpdateCommands.Continue(tx, id),
                    UpdateAction.Abort => UpdateCommands.Abort(tx, id),
                    _ => Model.ClusterError.Invalid("action: you can use pause, continue and abort"),
                },
                context.CancellationToken)).OrThrow();
            return new SteerUpdateResponse { Service = service.ToProto(), Warnings = { WarningsOfRollback(before, service) } };
        });

    public override Task<RemoveServiceResponse> RemoveService(RemoveServiceRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        ServiceId id = new(ReadId(request.ServiceId, "service_id"));
        RequestId requestId = ReadRequestId(request.RequestId);
        StoreSnapshot before = control.Committed.Current;
        (await control.SubmitAsync(
            ActorOf(context), requestId, ServiceCommands.RemoveRequest, tx => new ServiceOrders(tx, NotesOf(request.ClientNotes), ids).Remove(id),
            context.CancellationToken)).OrThrow();
        return new RemoveServiceResponse { Warnings = { Opening.OfRemoval(before, before.GetService(id) is { } service ? [service] : []) } };
    });

    private V1.ServiceCounts Count(StoreSnapshot view, ServiceRecord service)
    {
        Control.Api.ServiceCounts counts = serviceCounts.Of(view, service);
        return new V1.ServiceCounts { Desired = counts.Desired, Running = counts.Running, Completed = counts.Completed };
    }

    private const int MaxResolvedImages = 1_000;

    public override Task<ResolveImagesResponse> ResolveImages(ResolveImagesRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.References.Count > MaxResolvedImages)
            throw Replies.Refused(ErrorKind.Invalid, $"references: {request.References.Count} are too many, at most {MaxResolvedImages} at once");
        StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
        UseLogins(request.Logins.Select(RegistryCodec.ToModel));
        ResolvedImage[] images = await Task.WhenAll(request.References.Select(
            reference => resolver.ResolveAsync(view, reference, request.PreferKnown, context.CancellationToken)));
        return new ResolveImagesResponse { Images = { images } };
    });
}
