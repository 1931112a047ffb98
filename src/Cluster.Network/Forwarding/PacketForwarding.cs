using System.Text.RegularExpressions;
using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// Enables IP forwarding, which containers need. If forwarding was off, the devices that existed then are recorded in a
/// file next to the namespaces; like the setting, the file does not survive a reboot. Packets from those devices are
/// forwarded only to containers (see <see cref="BridgeRuleset"/>), or the node would become an open router. Devices
/// created later, and Docker's bridges, belong to programs that want forwarding.
/// </summary>
internal sealed partial class PacketForwarding(string runDirectory, IpVersion ip, RouteSocket routes)
{
    private readonly string _path = Path.Combine(runDirectory, ip == IpVersion.V4 ? "forwarding" : "forwarding-ipv6");

    /// <summary>
    /// Returns the devices that had no forwarding before. Empty if another program enabled forwarding.
    /// </summary>
    /// <param name="isOurs">Whether this network driver created the device with that name.</param>
    public IReadOnlyList<OutsideDevice> Prepare(Predicate<string> isOurs)
    {
        if (!File.Exists(_path))
        {
            if (DeviceSettings.IsForwarding(ip)) return [];
            Directory.CreateDirectory(runDirectory);
            File.WriteAllLines(_path, Others(isOurs).Where(static name => !DockerBridge().IsMatch(name)));
        }

        HashSet<string> bridges =
            [.. routes.Links().Where(link => link.Kind.Equals(Link.Bridge, StringComparison.Ordinal)).Select(link => link.Name)];
        return [.. File.ReadLines(_path).Select(name => new OutsideDevice(name, bridges.Contains(name)))];
    }

    /// <summary>Enables forwarding. Call it once the rules are in place.</summary>
    public void SwitchOn() => DeviceSettings.SetForwarding(ip, true);

    /// <summary>
    /// Disables forwarding again, unless it was enabled before or another program may need it by now.
    /// </summary>
    public void GoBack(Predicate<string> isOurs)
    {
        if (!File.Exists(_path)) return;
        if (!Others(isOurs).Except(File.ReadLines(_path), StringComparer.Ordinal).Any()) DeviceSettings.SetForwarding(ip, false);
        File.Delete(_path);
    }

    private IEnumerable<string> Others(Predicate<string> isOurs) =>
        routes.Links().Select(link => link.Name).Where(name => !name.Equals("lo", StringComparison.Ordinal) && !isOurs(name));

    [GeneratedRegex("^(docker0|docker_gwbridge|br-[0-9a-f]{12})$")]
    private static partial Regex DockerBridge();
}
