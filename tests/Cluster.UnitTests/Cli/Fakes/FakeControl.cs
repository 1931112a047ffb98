using Cluster.Api.Codec;
using Cluster.Api.V1;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

/// <summary>The control service over plain lists; remembers the changes that it was asked for.</summary>
internal sealed partial class FakeControl : Cluster.Api.V1.Control.ControlBase
{
    private readonly Queue<StatusCode> _failures = new();
    private int _nodeLists;

    public List<Cluster.Api.V1.Node> Nodes { get; } = [];

    public List<Service> Services { get; } = [];

    public List<ServiceCounts> Counts { get; } = [];

    public List<Cluster.Api.V1.Task> Tasks { get; } = [];

    public TaskTemplate? Template { get; set; }

    /// <summary>Tasks go as soon as they are listed.</summary>
    public bool IsReaping { get; set; }

    public List<object> Changes { get; } = [];

    public List<string> SettingEffects { get; } = [];

    public int PageSize { get; set; } = 1000;

    /// <summary>Runs when a service was created or updated.</summary>
    public Action<Service>? OnService { get; set; }

    /// <summary>The next changes fail with these.</summary>
    public void FailNext(params StatusCode[] codes)
    {
        foreach (StatusCode code in codes) _failures.Enqueue(code);
    }

    public override Task<GetJoinTokensResponse> GetJoinTokens(GetJoinTokensRequest request, ServerCallContext context) =>
        Task.FromResult(new GetJoinTokensResponse { Worker = "WORKER-TOKEN", Manager = "MANAGER-TOKEN", ManagerAddress = "192.0.2.1:2377" });

    public ClusterInfo Cluster { get; } = new()
    {
        Meta = new Meta { Version = 3 },
        Spec = new ClusterSpec
        {
            TaskHistoryLimit = 5,
            HeartbeatPeriodTicks = TimeSpan.FromSeconds(5).Ticks,
            CertificateExpiryTicks = TimeSpan.FromDays(90).Ticks,
            OrphanAfterTicks = TimeSpan.FromDays(1).Ticks,
        },
    };

    public override Task<GetClusterResponse> GetCluster(GetClusterRequest request, ServerCallContext context) =>
        Task.FromResult(new GetClusterResponse { Cluster = Cluster.Clone() });

    public override Task<UpdateClusterResponse> UpdateCluster(UpdateClusterRequest request, ServerCallContext context) =>
        Change(request, new UpdateClusterResponse { Cluster = Cluster, Effects = { SettingEffects } });

    /// <summary>Done at once.</summary>
    public override Task<RotateRootResponse> RotateRoot(RotateRootRequest request, ServerCallContext context)
    {
        Cluster.RootCertificateDer = request.CertificateDer;
        return Change(request, new RotateRootResponse { CertificateDer = request.CertificateDer });
    }

    public override Task<DescribeAuthorityResponse> DescribeAuthority(DescribeAuthorityRequest request, ServerCallContext context) =>
        Task.FromResult(new DescribeAuthorityResponse { RootCertificateDer = Cluster.RootCertificateDer });

    public override Task<GetUnlockKeyResponse> GetUnlockKey(GetUnlockKeyRequest request, ServerCallContext context) =>
        Task.FromResult(new GetUnlockKeyResponse { UnlockKey = "SWMKEY-1-KEY1" });

    public override Task<GetUnlockKeyResponse> RotateUnlockKey(RotateUnlockKeyRequest request, ServerCallContext context) =>
        Change(request, new GetUnlockKeyResponse { UnlockKey = "SWMKEY-1-KEY2" });

    /// <summary>Runs before the nodes are listed, with how often they were.</summary>
    public Action<int>? OnListNodes { get; set; }

    public override Task<ListNodesResponse> ListNodes(ListNodesRequest request, ServerCallContext context)
    {
        OnListNodes?.Invoke(_nodeLists++);
        return Task.FromResult(new ListNodesResponse { Nodes = { Nodes } });
    }

    /// <summary>Runs before each answer to <see cref="GetNode"/>.</summary>
    public Action? GettingNode { get; set; }

    public override Task<GetNodeResponse> GetNode(GetNodeRequest request, ServerCallContext context)
    {
        GettingNode?.Invoke();
        return Task.FromResult(new GetNodeResponse
        {
            Node = Nodes.Find(n => n.Id == request.Node || n.Spec.Name == request.Node) ?? throw NotFound($"no node '{request.Node}'"),
        });
    }

    public List<string> NodeWarnings { get; } = [];

    public override async Task<UpdateNodeResponse> UpdateNode(UpdateNodeRequest request, ServerCallContext context)
    {
        UpdateNodeResponse response = await Change(request, new UpdateNodeResponse { Warnings = { NodeWarnings } });
        Nodes.Find(node => node.Id == request.NodeId)?.Spec = request.Spec;
        return response;
    }

    public override Task<RemoveNodeResponse> RemoveNode(RemoveNodeRequest request, ServerCallContext context) =>
        Change(request, new RemoveNodeResponse());

    public override Task<GetJoinTokensResponse> RotateJoinToken(RotateJoinTokenRequest request, ServerCallContext context) =>
        Change(request, new GetJoinTokensResponse { Worker = "NEW-TOKEN", Manager = "MANAGER-TOKEN", ManagerAddress = "192.0.2.1:2377" });

    public byte[] Backup { get; set; } = [];

    public override async Task CreateBackup(
        CreateBackupRequest request, IServerStreamWriter<CreateBackupResponse> responseStream, ServerCallContext context)
    {
        foreach (byte[] part in Backup.Chunk(7))
            await responseStream.WriteAsync(new CreateBackupResponse { Data = Google.Protobuf.ByteString.CopyFrom(part) });
    }

    /// <summary>Released managers do not.</summary>
    public bool KnowsSummaries { get; set; } = true;

    public override Task<ListServicesResponse> ListServices(ListServicesRequest request, ServerCallContext context) => Task.FromResult(
        request.Summaries && KnowsSummaries
            ? new ListServicesResponse
            {
                Summaries = { Services.Select(service => global::Cluster.Model.Objects.ServiceSummary.Of(service.ToModel()).ToProto()) },
                Counts = { Counts },
            }
            : new ListServicesResponse { Services = { Services }, Counts = { Counts } });

    /// <summary>How often a removed service is still found; null: for ever.</summary>
    public int? ServiceLingers { get; set; }

    public override Task<GetServiceResponse> GetService(GetServiceRequest request, ServerCallContext context)
    {
        Service service = Services.Find(s => s.Id == request.Service || s.Spec.Name == request.Service)
            ?? throw NotFound($"no service '{request.Service}'");
        if (service.Removing && ServiceLingers-- == 0) Services.Remove(service);
        return Task.FromResult(new GetServiceResponse { Service = service, Counts = Counts.FirstOrDefault() });
    }

    /// <summary>What registries have, by name.</summary>
    public Dictionary<string, ResolvedImage> Images { get; } = [];

    public override Task<ResolveImagesResponse> ResolveImages(ResolveImagesRequest request, ServerCallContext context) =>
        Task.FromResult(new ResolveImagesResponse
        {
            Images = { request.References.Select(name => Images.GetValueOrDefault(name, new ResolvedImage { Reference = name })) },
        });

    public List<Registry> Registries { get; } = [];

    public override Task<ListRegistriesResponse> ListRegistries(ListRegistriesRequest request, ServerCallContext context) =>
        Task.FromResult(new ListRegistriesResponse { Registries = { Registries } });

    public override Task<SetRegistryResponse> SetRegistry(SetRegistryRequest request, ServerCallContext context) =>
        Change(request, new SetRegistryResponse());

    public override Task<RemoveRegistryResponse> RemoveRegistry(RemoveRegistryRequest request, ServerCallContext context) =>
        Change(request, new RemoveRegistryResponse());

    public override Task<CreateServiceResponse> CreateService(CreateServiceRequest request, ServerCallContext context)
    {
        Service service = Records.Service(request.Spec);
        service.ClientNotes.Add((request.ClientNotes ?? new()).Notes);
        var (warnings, notes) = RemarksOn(before: null, request.Spec);
        Task<CreateServiceResponse> answer =
            Change(request, new CreateServiceResponse { Service = service, Warnings = { warnings }, Notes = { notes } });
        Services.Add(service);
        OnService?.Invoke(service);
        return answer;
    }

    public override Task<UpdateServiceResponse> UpdateService(UpdateServiceRequest request, ServerCallContext context)
    {
        Service service = Services.Find(s => s.Id == request.ServiceId)!;
        var (warnings, notes) = RemarksOn(service.Spec, request.Spec);
        Task<UpdateServiceResponse> answer =
            Change(request, new UpdateServiceResponse { Service = service, Warnings = { warnings }, Notes = { notes } });
        service.Spec = request.Spec;
        OnService?.Invoke(service);
        return answer;
    }

    /// <summary>Applies the managers' own rules to the nodes, and to the services that the spec depends on.</summary>
    private Cluster.Control.Releases.DeployRemarks RemarksOn(ServiceSpec? before, ServiceSpec after)
    {
        var spec = after.ToModel();
        Cluster.Store.WorkingTransaction view = new(global::Cluster.Store.StoreSnapshot.Empty, default);
        foreach (var node in Nodes.Where(static node => node.Description?.SharedVolumes.Count > 0)) view.Put(node.ToModel());
        foreach (Service other in Services.Where(other => spec.DependsOn.Any(one => one.Service == other.Spec.Name))) view.Put(other.ToModel());
        return global::Cluster.Control.Releases.DeployRemarks.Of(view, before?.ToModel(), spec, spec, seesAll: true);
    }

    public List<string> RollbackWarnings { get; } = [];

    public override Task<RollbackServiceResponse> RollbackService(RollbackServiceRequest request, ServerCallContext context)
    {
        Service service = Services.Find(s => s.Id == request.ServiceId)!;
        OnService?.Invoke(service);
        return Change(request, new RollbackServiceResponse { Service = service, Warnings = { RollbackWarnings } });
    }

    public override Task<SteerUpdateResponse> SteerUpdate(SteerUpdateRequest request, ServerCallContext context) =>
        Change(request, new SteerUpdateResponse { Service = Services.Find(s => s.Id == request.ServiceId) });

    public override Task<RemoveServiceResponse> RemoveService(RemoveServiceRequest request, ServerCallContext context)
    {
        Services.Find(service => service.Id == request.ServiceId)!.Removing = true;
        return Change(request, new RemoveServiceResponse());
    }

    public override Task<GetTaskResponse> GetTask(GetTaskRequest request, ServerCallContext context) =>
        Task.FromResult(new GetTaskResponse
        {
            Task = Tasks.Find(t => (t.Id == request.Task || NameOf(t) == request.Task) && !IsReaping) ?? throw NotFound($"no task '{request.Task}'"),
            Template = Template,
        });

    private string NameOf(Cluster.Api.V1.Task task) => $"{Services.Find(service => service.Id == task.ServiceId)?.Spec.Name}.{task.Slot}";

    public override Task<ListTasksResponse> ListTasks(ListTasksRequest request, ServerCallContext context)
    {
        List<Cluster.Api.V1.Task> rest = [.. Tasks
            .Where(t => (request.ServiceId.Length == 0 || t.ServiceId == request.ServiceId)
                && (request.NodeId.Length == 0 || t.NodeId == request.NodeId)
                && string.CompareOrdinal(t.Id, request.AfterTaskId) > 0)
            .OrderBy(t => t.Id, StringComparer.Ordinal)];
        ListTasksResponse page = new() { Tasks = { rest.Take(PageSize) } };
        if (rest.Count > PageSize) page.NextAfterTaskId = page.Tasks[^1].Id;
        return Task.FromResult(page);
    }

    private static RpcException NotFound(string text) => new(new Status(StatusCode.NotFound, text));

    private Task<T> Change<T>(object request, T response)
    {
        Changes.Add(request);
        return _failures.TryDequeue(out StatusCode code) ? throw new RpcException(new Status(code, "as planned")) : Task.FromResult(response);
    }
}
