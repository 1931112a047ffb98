using Cluster.Containers.Wire.Containers;
using Cluster.Containers.Wire.Snapshots;
using Cluster.Containers.Wire.Tasks;
using Cluster.Rpc;
using Grpc.Core;
using Grpc.Core.Interceptors;
using ContainersClient = Cluster.Containers.Wire.Containers.Containers.ContainersClient;
using ContentClient = Cluster.Containers.Wire.Content.Content.ContentClient;
using DiffClient = Cluster.Containers.Wire.Diff.Diff.DiffClient;
using EventsClient = Cluster.Containers.Wire.Events.Events.EventsClient;
using ImagesClient = Cluster.Containers.Wire.Images.Images.ImagesClient;
using LeasesClient = Cluster.Containers.Wire.Leases.Leases.LeasesClient;
using NamespacesClient = Cluster.Containers.Wire.Namespaces.Namespaces.NamespacesClient;
using SnapshotsClient = Cluster.Containers.Wire.Snapshots.Snapshots.SnapshotsClient;
using Status = Cluster.Containers.Wire.Tasks.Status;
using TasksClient = Cluster.Containers.Wire.Tasks.Tasks.TasksClient;
using VersionClient = Cluster.Containers.Wire.Version.Version.VersionClient;

namespace Cluster.Containers.Containerd;

/// <summary>The clients for containerd's services, in one namespace. Thread-safe.</summary>
internal sealed class ContainerdClient : IDisposable
{
    private readonly RpcChannel _channel, _probes;

    public ContainerdClient(string socketPath, string containerNamespace)
    {
        Namespace = containerNamespace;
        RpcChannelOptions options = new()
        {
            Address = RpcAddress.Unix(socketPath),
            DefaultMetadata = new Metadata { { "containerd-namespace", containerNamespace } },
            MaxReceiveMessageBytes = 64 << 20,
        };
        _channel = new RpcChannel(options with { ServerStart = () => Start });
        _probes = new RpcChannel(options);
        CallInvoker calls = _channel.CreateCallInvoker().Intercept(Pending);
        Containers = new ContainersClient(calls);
        Content = new ContentClient(calls);
        Diff = new DiffClient(calls);
        Events = new EventsClient(calls);
        Images = new ImagesClient(calls);
        Leases = new LeasesClient(calls);
        Namespaces = new NamespacesClient(calls);
        Snapshots = new SnapshotsClient(calls);
        Tasks = new TasksClient(calls);
        Version = new VersionClient(_probes);
    }

    /// <summary>Snapshots of images and containers are overlays.</summary>
    public const string Snapshotter = "overlayfs";

    public string Namespace { get; }

    /// <summary>All calls but those of <see cref="Version"/> wait until this task has completed. It must not fail.</summary>
    public Task Start { private get; set; } = Task.CompletedTask;

    public PendingCalls Pending { get; } = new();

    public ContainersClient Containers { get; }

    public ContentClient Content { get; }

    public DiffClient Diff { get; }

    public EventsClient Events { get; }

    public ImagesClient Images { get; }

    public LeasesClient Leases { get; }

    public NamespacesClient Namespaces { get; }

    public SnapshotsClient Snapshots { get; }

    public TasksClient Tasks { get; }

    public VersionClient Version { get; }

    /// <summary>Returns a header that keeps everything a call creates until the lease is deleted.</summary>
    public static Metadata UnderLease(string leaseId) => new() { { "containerd-lease", leaseId } };

    /// <summary>Lists all containers in the namespace.</summary>
    public async Task<IReadOnlyList<Container>> ListContainersAsync(CancellationToken ct)
    {
        List<Container> containers = [];
        using AsyncServerStreamingCall<ListContainerMessage> call = Containers.ListStream(new ListContainersRequest(), cancellationToken: ct);
        while (await call.ResponseStream.MoveNext(ct)) containers.Add(call.ResponseStream.Current.Container);
        return containers;
    }

    /// <summary>
    /// Omits exited containers, which are about to be removed, so that a caller that has waited for the exit need not
    /// wait longer.
    /// </summary>
    public async Task<IReadOnlyList<Container>> ListRemainingContainersAsync(CancellationToken ct)
    {
        IReadOnlyList<Container> containers = await ListContainersAsync(ct);
        ListTasksResponse tasks = await Tasks.ListAsync(new ListTasksRequest(), cancellationToken: ct);
        HashSet<string> alive = [.. tasks.Tasks.Where(static task => task.Status != Status.Stopped).Select(static task => task.Id)];
        return [.. containers.Where(container => alive.Contains(container.Id))];
    }

    public async Task<IReadOnlyList<Info>> ListSnapshotsAsync(CancellationToken ct)
    {
        List<Info> snapshots = [];
        using AsyncServerStreamingCall<ListSnapshotsResponse> call =
            Snapshots.List(new ListSnapshotsRequest { Snapshotter = Snapshotter }, cancellationToken: ct);
        while (await call.ResponseStream.MoveNext(ct)) snapshots.AddRange(call.ResponseStream.Current.Info);
        return snapshots;
    }

    public void Dispose()
    {
        _channel.Dispose();
        _probes.Dispose();
    }
}
