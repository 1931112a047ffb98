using System.Collections.Concurrent;
using Cluster.Agent.Csi;
using Cluster.Api.CsiWire;
using Cluster.Rpc.Server;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.UnitTests.Csi;

/// <summary>
/// The project's own CSI driver: it serves a <see cref="FakeStorage"/> on a socket, for one node, and fails on demand.
/// It mounts nothing, so it needs no root, and also stands for the kernel's table of mounts.
/// </summary>
internal sealed class TestDriver(FakeStorage storage, string node) : ICsiMounts, IAsyncDisposable
{
    public const string Name = "test.csi";

    private readonly ConcurrentDictionary<string, bool> _mounted = new(StringComparer.Ordinal);
    private RpcServer? _server;

    public ConcurrentQueue<IMessage> Requests { get; } = new();

    /// <summary>Runs before a request has its effect. It may throw or hang.</summary>
    public Func<IMessage, CancellationToken, Task> Before { get; set; } = static (_, _) => Task.CompletedTask;

    /// <summary>Whether the driver answers NodePublishVolume without a mount that the node sees.</summary>
    public bool ForgetsToMount { get; set; }

    public async Task StartAsync(string socket)
    {
        _server = new RpcServer(new RpcServerOptions
        {
            Endpoints = [RpcEndpoint.Unix(socket)],
            Services =
            [
                Identity.BindService(new IdentityService()), Controller.BindService(new ControllerService(this, storage)),
                Cluster.Api.CsiWire.Node.BindService(new NodeService(this, storage, node)),
            ],
            Authorize = static (_, _) => Status.DefaultSuccess,
            StopGrace = TimeSpan.FromMilliseconds(10),
        });
        await _server.StartAsync(CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _server, null) is { } server) await server.DisposeAsync();
    }

    public void Share(string directory) => _mounted[directory] = true;

    public bool IsMountPoint(string path) => _mounted.ContainsKey(path);

    private async Task<T> ServeAsync<T>(IMessage request, ServerCallContext context, Action effect, T answer)
    {
        Requests.Enqueue(request);
        await Before(request, context.CancellationToken);
        effect();
        return answer;
    }

    private Task<Empty> ServeAsync(IMessage request, ServerCallContext context, Action effect) => ServeAsync(request, context, effect, new Empty());

    private static Task<RpcCapabilities> Capabilities(params int[] types) =>
        Task.FromResult(new RpcCapabilities { Capabilities = { types.Select(static type => new RpcCapability { Rpc = new() { Type = type } }) } });

    private sealed class IdentityService : Identity.IdentityBase
    {
        public override Task<ProbeResponse> Probe(Empty request, ServerCallContext context) => Task.FromResult(new ProbeResponse());

        public override Task<PluginInfo> GetPluginInfo(Empty request, ServerCallContext context) =>
            Task.FromResult(new PluginInfo { Name = Name, VendorVersion = "1" });

        public override Task<PluginCapabilities> GetPluginCapabilities(Empty request, ServerCallContext context) =>
            Task.FromResult(new PluginCapabilities
            {
                Capabilities = { new PluginCapability { Service = new() { Type = 1 } }, new PluginCapability { Service = new() { Type = 2 } } },
            });
    }

    private sealed class ControllerService(TestDriver driver, FakeStorage storage) : Controller.ControllerBase
    {
        public override Task<RpcCapabilities> ControllerGetCapabilities(Empty request, ServerCallContext context) => Capabilities(1, 2, 4, 5, 9);

        public override Task<CreateVolumeResponse> CreateVolume(CreateVolumeRequest request, ServerCallContext context) => driver.ServeAsync(
            request, context,
            () => storage.Create(
                request.Name, request.CapacityRange?.RequiredBytes ?? 0, request.VolumeCapabilities[0].AccessMode.Mode == Mode.SingleNodeWriter,
                request.VolumeContentSource?.Snapshot.SnapshotId ?? ""),
            new CreateVolumeResponse { Volume = new() { VolumeId = request.Name, VolumeContext = { ["pool"] = "p" } } });

        public override Task<Empty> DeleteVolume(DeleteVolumeRequest request, ServerCallContext context) =>
            driver.ServeAsync(request, context, () => storage.Delete(request.VolumeId));

        public override Task<ControllerPublishResponse> ControllerPublishVolume(ControllerPublishRequest request, ServerCallContext context) =>
            driver.ServeAsync(
                request, context, () => storage.Attach(request.VolumeId, request.NodeId),
                new ControllerPublishResponse { PublishContext = { ["device"] = "/dev/sdb" } });

        public override Task<Empty> ControllerUnpublishVolume(ControllerUnpublishRequest request, ServerCallContext context) =>
            driver.ServeAsync(request, context, () => storage.Detach(request.VolumeId, request.NodeId));

        public override Task<ControllerExpandResponse> ControllerExpandVolume(ControllerExpandRequest request, ServerCallContext context) =>
            driver.ServeAsync(
                request, context, () => storage.Get(request.VolumeId).Bytes = request.CapacityRange.RequiredBytes,
                new ControllerExpandResponse { CapacityBytes = request.CapacityRange.RequiredBytes, NodeExpansionRequired = true });

        public override Task<GetCapacityResponse> GetCapacity(GetCapacityRequest request, ServerCallContext context) =>
            Task.FromResult(new GetCapacityResponse { AvailableCapacity = 5L << 30 });

        public override Task<CreateSnapshotResponse> CreateSnapshot(CreateSnapshotRequest request, ServerCallContext context) => driver.ServeAsync(
            request, context, () => storage.Snapshots[request.Name] = request.SourceVolumeId,
            new CreateSnapshotResponse { Snapshot = new() { SnapshotId = request.Name, ReadyToUse = true } });

        public override Task<Empty> DeleteSnapshot(DeleteSnapshotRequest request, ServerCallContext context) =>
            driver.ServeAsync(request, context, () => storage.Snapshots.Remove(request.SnapshotId));
    }

    private sealed class NodeService(TestDriver driver, FakeStorage storage, string node) : Cluster.Api.CsiWire.Node.NodeBase
    {
        public override Task<RpcCapabilities> NodeGetCapabilities(Empty request, ServerCallContext context) => Capabilities(1, 3);

        public override Task<NodeInfo> NodeGetInfo(Empty request, ServerCallContext context) =>
            Task.FromResult(new NodeInfo { NodeId = node, MaxVolumesPerNode = 7, AccessibleTopology = new() { Segments = { ["zone"] = "a" } } });

        public override Task<Empty> NodeStageVolume(NodeStageRequest request, ServerCallContext context) =>
            driver.ServeAsync(request, context, () => storage.Stage(request.VolumeId, node));

        public override Task<Empty> NodeUnstageVolume(NodeUnstageRequest request, ServerCallContext context) =>
            driver.ServeAsync(request, context, () => storage.Unstage(request.VolumeId, node));

        public override Task<Empty> NodePublishVolume(NodePublishRequest request, ServerCallContext context) =>
            driver.ServeAsync(request, context, () =>
        {
            storage.Publish(request.VolumeId, node);
            Directory.CreateDirectory(request.TargetPath);
            if (!driver.ForgetsToMount) driver._mounted[request.TargetPath] = true;
        });

        public override Task<Empty> NodeUnpublishVolume(NodeUnpublishRequest request, ServerCallContext context) =>
            driver.ServeAsync(request, context, () =>
            {
                storage.Unpublish(request.VolumeId, node);
                driver._mounted.TryRemove(request.TargetPath, out _);
            });

        public override Task<Empty> NodeExpandVolume(NodeExpandRequest request, ServerCallContext context) =>
            driver.ServeAsync(request, context, () => storage.Get(request.VolumeId).NodeBytes = request.CapacityRange.RequiredBytes);
    }
}
