using System.Text;

namespace Cluster.Containers.Files;

/// <summary>Renders a container's /etc/hosts.</summary>
internal static class HostsFile
{
    private const string Basis =
        "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\nfe00::0\tip6-localnet\nff00::0\tip6-mcastprefix\nff02::1\tip6-allnodes\n"
            + "ff02::2\tip6-allrouters\n";

    /// <param name="hostsOwn">The host's file, for containers on the host network; otherwise null.</param>
    /// <param name="extra">Extra entries as <c>name:address</c>.</param>
    /// <param name="node">The address that replaces <c>host-gateway</c>.</param>
    public static string Render(string hostname, IEnumerable<string> addresses, IEnumerable<string> extra, string node, string? hostsOwn)
    {
        StringBuilder text = new(hostsOwn ?? Basis);
        if (text.Length > 0 && text[^1] != '\n') text.Append('\n');
        foreach (string line in extra)
        {
            int colon = line.IndexOf(':', StringComparison.Ordinal);
            if (colon <= 0) continue;
            string address = line[(colon + 1)..];
            text.Append(address == ContainerSpec.HostGateway ? node : address).Append('\t').Append(line.AsSpan(0, colon)).Append('\n');
        }

        foreach (string address in addresses) text.Append(AddressOnly(address)).Append('\t').Append(hostname).Append('\n');
        return text.ToString();
    }

    private static string AddressOnly(string address)
    {
        int slash = address.IndexOf('/', StringComparison.Ordinal);
        return slash < 0 ? address : address[..slash];
    }
}
