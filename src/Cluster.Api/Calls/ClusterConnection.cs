using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Naming;
using Grpc.Core;
using ServiceSummary = Cluster.Model.Objects.ServiceSummary;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Api.Calls;

/// <summary>
/// A client for the public API, connected to any manager with the caller's rights. A failed read fails at once. A
/// failed change is retried with the same request id, so that it happens only once.
/// </summary>
/// <param name="time">The clock for deadlines and delays.</param>
/// <param name="ids">The source of request ids.</param>
public abstract class ClusterConnection(TimeProvider time, IIdSource ids) : IDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    public TimeProvider Clock => time;

    public RouteControl.RouteControlClient Routes => new(Channel);

    public Logins.LoginsClient Logins => new(Channel);

    public VolumeData.VolumeDataClient VolumeData => new(Channel);

    public Control.ControlClient Control => new(Channel);

    public Logs.LogsClient Logs => new(Channel);

    public Watch.WatchClient Watch => new(Channel);

    public CsiVolumeCalls Csi => new(this, new CsiVolumes.CsiVolumesClient(Channel));

    public AlertCalls Alerts => new(this, new Alerting.AlertingClient(Channel));

    public GitStacks.GitStacksClient Git => new(Channel);

    public Clones.ClonesClient Clones => new(Channel);

    public Managers.ManagersClient Managers => new(Channel);

    public Exec.ExecClient Exec => new(Channel);

    public Insight.InsightClient Insight => new(Channel);

    public Doctor.DoctorClient Doctor => new(Channel);

    public ClusterStatus.ClusterStatusClient ClusterStatus => new(Channel);

    public Forecasts.ForecastsClient Forecasts => new(Channel);

    public DataPaths.DataPathsClient DataPaths => new(Channel);

    public V1.Identities.IdentitiesClient Identities => new(Channel);

    public V1.Audit.AuditClient Audit => new(Channel);

    protected abstract ChannelBase Channel { get; }

    /// <summary>Generates a name for an object that the user has not named.</summary>
    public string NewName() => new RequestId(ids.Next()).ToString();

    /// <summary>Generates a name for a service that the user has not named.</summary>
    public string NewServiceName(string image) => GeneratedName.Of(image, ids.Next(), "service");

    /// <summary>Returns the call options, with a deadline, for a short call.</summary>
    public CallOptions Soon(CancellationToken ct) => new(deadline: time.GetUtcNow().UtcDateTime + CallTimeout, cancellationToken: ct);

    /// <summary>Makes a call without retries, for calls that change nothing or cannot be repeated.</summary>
    public virtual async Task<T> CallAsync<T>(Func<AsyncUnaryCall<T>> call)
    {
        using AsyncUnaryCall<T> pending = call();
        return await pending;
    }

    /// <summary>Refuses a setting that the managers of an earlier release would silently drop.</summary>
    /// <param name="what">See <see cref="Model.FeatureLevels.TooLow"/>.</param>
    public async Task RequireFeatureLevelAsync(int level, string what, CancellationToken ct)
    {
        GetClusterResponse response = await CallAsync(() => Control.GetClusterAsync(new(), Soon(ct)));
        if (response.Cluster.FeatureLevel < level) throw Errors.ErrorStatus.ToRpcException(Model.FeatureLevels.TooLow(what));
    }

    /// <summary>Makes a change, with one request id for all attempts.</summary>
    public Task<T> ChangeAsync<T>(Func<string, AsyncUnaryCall<T>> call, CancellationToken ct) =>
        RepeatedChange.RunAsync(new RequestId(ids.Next()), id => CallAsync(() => call(id)), time, ct);

    /// <summary>Makes a change that the leader works on for long, by repeating the request until it has a result.</summary>
    public async Task<T> ChangeAsync<T>(Func<string, AsyncUnaryCall<T>> call, Func<T, bool> isInProgress, CancellationToken ct)
    {
        RequestId request = new(ids.Next());
        while (true)
        {
            T response = await RepeatedChange.RunAsync(request, id => CallAsync(() => call(id)), time, ct);
            if (!isInProgress(response)) return response;
        }
    }

    /// <summary>Deploys a stack, or makes a dry run.</summary>
    public async Task<DeployStackResponse> DeployAsync(DeployStackRequest request, CancellationToken ct)
    {
        // Older managers would ignore the field, and deploy without a snapshot.
        if (request.TakeSnapshot && !(await SendAsync(new(request) { DryRun = true, TakeSnapshot = false })).TakesSnapshots)
            throw Errors.ErrorStatus.ToRpcException(Model.FeatureLevels.TooLow("--snapshot cannot be used"));
        return await SendAsync(request);

        Task<DeployStackResponse> SendAsync(DeployStackRequest sent) =>
            ChangeAsync(
                id => Control.DeployStackAsync(new(sent) { RequestId = id, AsksAgain = true }, Soon(ct)), static response => response.InProgress, ct);
    }

    /// <summary>Shows the user what the managers have remarked on a change, if this connection has a terminal.</summary>
    public virtual System.Threading.Tasks.Task RemarkAsync(IEnumerable<string> warnings, IEnumerable<string> notes) =>
        System.Threading.Tasks.Task.CompletedTask;

    /// <summary>Explains why no server answered, for streams, whose failures show only later.</summary>
    public virtual Exception Explain(RpcException e) => e;

    /// <summary>Reads all pages of the list.</summary>
    public Task<List<Node>> ListNodesAsync(CancellationToken ct) => Pages.ReadAllAsync(
        after => CallAsync(() => Control.ListNodesAsync(new ListNodesRequest { AfterNodeId = after }, Soon(ct))),
        page => (page.Nodes, page.NextAfterNodeId));

    /// <summary>Reads all pages of the list, in id order.</summary>
    public Task<List<(Service Service, ServiceCounts Counts)>> ListServicesAsync(CancellationToken ct) => Pages.ReadAllAsync(
        after => CallAsync(() => Control.ListServicesAsync(new ListServicesRequest { AfterServiceId = after }, Soon(ct))),
        page => (page.Services.Zip(page.Counts), page.NextAfterServiceId));

    /// <summary>The same with less of each service. An older manager sends whole ones.</summary>
    public Task<List<(ServiceSummary Service, ServiceCounts Counts)>> ListServiceSummariesAsync(CancellationToken ct) => Pages.ReadAllAsync(
        after => CallAsync(() => Control.ListServicesAsync(new ListServicesRequest { AfterServiceId = after, Summaries = true }, Soon(ct))),
        page => (
            page.Summaries.Select(ServiceCodec.ToModel).Concat(page.Services.Select(whole => ServiceSummary.Of(whole.ToModel()))).Zip(page.Counts),
            page.NextAfterServiceId));

    /// <summary>Reads all pages of the tasks of a service or a node.</summary>
    public Task<List<TaskRecord>> ListTasksAsync(string serviceId, string nodeId, CancellationToken ct) => Pages.ReadAllAsync(
        after => CallAsync(() => Control.ListTasksAsync(
            new ListTasksRequest { ServiceId = serviceId, NodeId = nodeId, AfterTaskId = after }, Soon(ct))),
        page => (page.Tasks.Select(task => task.ToModel()), page.NextAfterTaskId));

    /// <summary>Reads all pages of the list.</summary>
    public Task<List<StackSummary>> ListStacksAsync(CancellationToken ct) => Pages.ReadAllAsync(
        after => CallAsync(() => Control.ListStacksAsync(new ListStacksRequest { AfterStackId = after }, Soon(ct))),
        page => (page.Stacks, page.NextAfterStackId));

    /// <summary>Reads all pages of the list, in id order.</summary>
    public Task<List<NetworkRecord>> ListNetworksAsync(CancellationToken ct) => Pages.ReadAllAsync(
        after => CallAsync(() => Control.ListNetworksAsync(new ListNetworksRequest { AfterNetworkId = after }, Soon(ct))),
        page => (page.Networks.Select(network => network.ToModel()), page.NextAfterNetworkId));

    /// <summary>Reads all pages of the secrets or configs, in id order and without their contents.</summary>
    public Task<List<SecretRecord>> ListSecretsAsync(Model.States.SecretKind kind, CancellationToken ct) => Pages.ReadAllAsync(
        after => CallAsync(() => Control.ListFilesAsync(new ListFilesRequest { Kind = kind.ToProto(), AfterFileId = after }, Soon(ct))),
        page => (page.Files.Select(file => file.ToModel()), page.NextAfterFileId));

    /// <summary>Reads one secret or config. A config is returned with its content.</summary>
    public async Task<SecretRecord> GetFileAsync(Model.States.SecretKind kind, string file, CancellationToken ct) =>
        (await CallAsync(() => Control.GetFileAsync(new GetFileRequest { Kind = kind.ToProto(), File = file }, Soon(ct)))).File.ToModel();

    /// <param name="service">The service's name, id or id prefix.</param>
    /// <param name="ct">Cancels the operation.</param>
    public Task<GetServiceResponse> GetServiceAsync(string service, CancellationToken ct) =>
        CallAsync(() => Control.GetServiceAsync(new GetServiceRequest { Service = service }, Soon(ct)));

    public void Dispose()
    {
        Close();
        GC.SuppressFinalize(this);
    }

    protected abstract void Close();
}

/// <summary>Retries a change while the cluster is briefly unavailable.</summary>
public static class RepeatedChange
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <param name="id">The request id of all attempts, so that the change happens only once.</param>
    /// <param name="call">Sends the request with the id.</param>
    /// <param name="time">The clock for the delays.</param>
    /// <param name="ct">Cancels the retries; the change may already have happened.</param>
    public static async Task<T> RunAsync<T>(RequestId id, Func<string, Task<T>> call, TimeProvider time, CancellationToken ct)
    {
        string text = id.ToString();
        long started = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await call(text);
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && time.GetElapsedTime(started) < Timeout)
            {
                await Task.Delay(Delay, time, ct);
            }
        }
    }
}

/// <summary>Reads lists that the API returns in pages, in id order.</summary>
public static class Pages
{
    /// <param name="ask">Requests the page after an id; an empty id requests the first page.</param>
    /// <param name="read">Returns a page's items and the id after which the next page starts, which is empty on the
    /// last page.</param>
    public static async Task<List<T>> ReadAllAsync<T, TPage>(Func<string, Task<TPage>> ask, Func<TPage, (IEnumerable<T> Items, string Next)> read)
    {
        List<T> all = [];
        string after = "";
        do
        {
            (IEnumerable<T> items, after) = read(await ask(after));
            all.AddRange(items);
        }
        while (after.Length > 0);
        return all;
    }
}
