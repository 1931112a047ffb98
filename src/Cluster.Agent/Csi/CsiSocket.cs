using Cluster.Api.CsiWire;
using Cluster.Model.Csi;
using Cluster.Rpc;
using Grpc.Core;

namespace Cluster.Agent.Csi;

/// <summary>The socket of one driver container. It asks the driver who it is and what it can do.</summary>
/// <param name="role">The value of <see cref="CsiDriver.RoleLabel"/>, or empty for both roles.</param>
/// <param name="name">The value of <see cref="NameLabel"/>, or empty.</param>
internal sealed class CsiSocket(string path, string role, string name) : IDisposable
{
    /// <summary>
    /// The container label with the driver's name, which is then not asked for. Drivers that were built without a
    /// version refuse to tell it.
    /// </summary>
    public const string NameLabel = "cluster.csi.name";

    private static readonly Empty Nothing = new();

    private readonly RpcChannel _channel = new(new RpcChannelOptions { Address = RpcAddress.Unix(path) });
    private volatile CsiDriver? _driver;

    /// <summary>Null while the driver does not answer, or is not ready.</summary>
    public CsiDriver? Driver => _driver;

    public Controller.ControllerClient Controller => new(_channel);

    public Api.CsiWire.Node.NodeClient Node => new(_channel);

    /// <summary>Updates <see cref="Driver"/>, and returns why it is null.</summary>
    public async Task<string?> ProbeAsync(CallOptions options)
    {
        try
        {
            Identity.IdentityClient identity = new(_channel);
            bool isReady = (await identity.ProbeAsync(Nothing, options)).Ready ?? true;
            CsiDriver? driver = isReady ? _driver ?? await DescribeAsync(identity, options) : null;

            // The managers would refuse the whole description of a node with such a driver.
            bool isValid = driver is null || (Model.Validation.TextRules.IsObjectName(driver.Name)
                && driver.Texts().Sum(static text => text.Length) <= 1024 && !driver.Texts().Any(Model.Validation.TextRules.HasControlCharacter));
            _driver = isValid ? driver : null;
            return !isValid ? "its name, node id or topology is not valid" : isReady ? null : "it is not ready";
        }
        catch (RpcException e)
        {
            _driver = null;
            return $"{e.StatusCode}: {e.Status.Detail}";
        }
    }

    public void Dispose() => _channel.Dispose();

    private async Task<CsiDriver> DescribeAsync(Identity.IdentityClient identity, CallOptions options)
    {
        PluginInfo info = name.Length > 0 ? new() { Name = name } : await identity.GetPluginInfoAsync(Nothing, options);
        var plugin = (await identity.GetPluginCapabilitiesAsync(Nothing, options)).Capabilities;
        CsiFeatures features = CsiFeatures.None;
        if (plugin.Any(static one => one.Service?.Type == (int)PluginService.AccessibilityConstraints)) features |= CsiFeatures.Topology;
        if (role != CsiDriver.NodeRole && plugin.Any(static one => one.Service?.Type == (int)PluginService.Controller))
        {
            // Kubernetes expands volumes in use unless a driver objects, so some drivers name neither kind.
            if (plugin.Any(static one => one.VolumeExpansion?.Type == (int)Expansion.Online)
                || plugin.All(static one => one.VolumeExpansion is null))
                features |= CsiFeatures.ExpandInUse;
            features |= FeaturesOf(await UnlessMissingAsync(Controller.ControllerGetCapabilitiesAsync(Nothing, options)), OfController);
        }

        CsiDriver driver = new(info.Name, info.VendorVersion, features);
        if (role == CsiDriver.ControllerRole || await UnlessMissingAsync(Node.NodeGetInfoAsync(Nothing, options)) is not { } node) return driver;
        return driver with
        {
            Features = features | FeaturesOf(await Node.NodeGetCapabilitiesAsync(Nothing, options), OfNode),
            NodeHandle = node.NodeId,
            MaxVolumes = node.MaxVolumesPerNode,
            Topology = node.AccessibleTopology is { } topology ? Labels.From(topology.Segments) : Labels.Empty,
        };
    }

    /// <summary>Returns null if the container does not have the service.</summary>
    private static async Task<T?> UnlessMissingAsync<T>(AsyncUnaryCall<T> call) where T : class
    {
        try
        {
            return await call;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }

    private static CsiFeatures FeaturesOf(RpcCapabilities? answer, Func<int, CsiFeatures> read) =>
        answer?.Capabilities.Aggregate(CsiFeatures.None, (all, one) => all | read(one.Rpc?.Type ?? 0)) ?? CsiFeatures.None;

    private static CsiFeatures OfController(int type) => (ControllerRpc)type switch
    {
        ControllerRpc.CreateDeleteVolume => CsiFeatures.Controller,
        ControllerRpc.PublishUnpublishVolume => CsiFeatures.Attach,
        ControllerRpc.PublishReadonly => CsiFeatures.AttachReadOnly,
        ControllerRpc.GetCapacity => CsiFeatures.Capacity,
        ControllerRpc.CreateDeleteSnapshot => CsiFeatures.Snapshots,
        ControllerRpc.ExpandVolume => CsiFeatures.Expand,
        _ => CsiFeatures.None,
    };

    private static CsiFeatures OfNode(int type) => (NodeRpc)type switch
    {
        NodeRpc.StageUnstageVolume => CsiFeatures.Stage,
        NodeRpc.ExpandVolume => CsiFeatures.ExpandOnNode,
        _ => CsiFeatures.None,
    };
}
