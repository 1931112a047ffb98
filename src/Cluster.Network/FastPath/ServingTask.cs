using System.Text;
using Cluster.Network.Bridge;
using Cluster.Network.Namespaces;
using Cluster.Network.Rules;

namespace Cluster.Network.FastPath;

/// <summary>
/// The rule in a task's namespace that translates packets of the fast path, which arrive as the client addressed them.
/// There the kernel knows all connections of the task, so it separates those that one client port opens through several nodes.
/// </summary>
internal sealed class ServingTask(NamespaceStore namespaces, TaskDevice device) : IDisposable
{
    private const string Table = "cluster_fast";

    private ValueList<PortSpec> _ports = [];
    private NetfilterSocket? _kernel;
    private uint _version;

    public async Task ServeAsync(ValueList<PortSpec> ports)
    {
        if (_ports == ports) return;
        await namespaces.RunAsync(device.TaskId.ToString(), () =>
        {
            Nftables.Apply(Render(ports));
            ConnectionTimeouts.Keep();
            _version = (_kernel ??= new NetfilterSocket()).Version;
        });
        _ports = ports;
    }

    /// <summary>Notices when a container with network privileges has removed the rule.</summary>
    public async Task CheckAsync()
    {
        if (_kernel?.Version is not { } version || version == _version) return;
        if (!await namespaces.RunAsync(device.TaskId.ToString(), static () => Nftables.Tables().Contains($"ip {Table}"))) _ports = [];
        _version = version;
    }

    public void Dispose() => _kernel?.Dispose();

    private string Render(ValueList<PortSpec> ports)
    {
        StringBuilder text = new(IpVersion.V4.Begin(Table));
        NftText.Elements(text, "map", "cl_ports", "inet_service : ipv4_addr . inet_service", [
            .. ports.Select(port => $"{port.PublishedPort} : {device.Address} . {port.TargetPort}")]);
        NftText.Chain(text, "cl_arrive", "type nat hook prerouting priority dstnat + 1; policy accept;", [
            $"iifname \"{TaskDevice.PeerName}\" ip daddr != {device.Address} dnat ip to tcp dport map @cl_ports"]);
        return text.Append("}\n").ToString();
    }
}
