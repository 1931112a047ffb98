using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Cluster.Model.Addresses;

namespace Cluster.Network.Bridge;

/// <summary>
/// The node's end of a task's veth pair. Its name is derived from the task id. Its alias stores the task and the
/// address of the other end, so that the kernel itself records the allocations. Pure.
/// </summary>
internal sealed record TaskDevice(TaskId TaskId, IPAddress Address)
{
    public const string NamePrefix = "cl";

    /// <summary>The name of the other end, in the container.</summary>
    public const string PeerName = "eth0";

    private const string AliasPrefix = "cluster task ";
    private const int NameDigits = 13; // the kernel allows 15 characters

    public string Alias => $"{AliasPrefix}{TaskId} {Address}";

    public static string NameOf(TaskId taskId) => NamePrefix + taskId.ToString()[^NameDigits..];

    /// <summary>
    /// Returns the name of the task's interface on one of its networks. An existing interface keeps its name when the
    /// task joins or leaves other networks.
    /// </summary>
    /// <param name="address">The task's address on the network.</param>
    /// <param name="links">The task's existing interfaces.</param>
    public static string NameInside(NetworkAddress address, IReadOnlyList<Link> links)
    {
        string hardware = Convert.ToHexString(Ipv4Subnet.HardwareAddress(address.ToIPAddress()));
        return links.FirstOrDefault(link => link.HardwareAddress == hardware)?.Name ?? Enumerable.Range(1, links.Count + 1)
            .Select(static number => string.Create(CultureInfo.InvariantCulture, $"eth{number}"))
            .First(name => links.All(link => link.Name != name));
    }

    public static bool IsName(string name) => name.Length == NamePrefix.Length + NameDigits && name.StartsWith(NamePrefix, StringComparison.Ordinal);

    public static bool TryParse(Link link, [NotNullWhen(true)] out TaskDevice? device)
    {
        device = null;
        if (!IsName(link.Name) || !link.Alias.StartsWith(AliasPrefix, StringComparison.Ordinal)) return false;
        string[] words = link.Alias[AliasPrefix.Length..].Split(' ');
        if (words.Length != 2 || !TaskId.TryParse(words[0], out TaskId taskId) || !IPAddress.TryParse(words[1], out IPAddress? address)) return false;
        device = new TaskDevice(taskId, address);
        return true;
    }
}
