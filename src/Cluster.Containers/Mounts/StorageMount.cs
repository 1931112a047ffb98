using System.Net;
using System.Net.Sockets;
using Cluster.Containers.Spec;
using Cluster.Model.Volumes;

namespace Cluster.Containers.Mounts;

/// <summary>
/// Builds the mount for a volume that is not one of the node's own directories. The runtime mounts it only inside the
/// container, and it ends with the container: nothing is left behind, and no other container waits for an unreachable
/// server.
/// </summary>
internal static class StorageMount
{
    private const string Address = "addr=", OtherAddress = "ip=";

    public static OciMount Of(VolumeStorage storage, string target, bool isReadOnly)
    {
        List<string> options = [.. storage.OptionList];
        if (isReadOnly) options.Add("ro");
        if (storage.IsDirectory) return new OciMount(target, "bind", storage.Device, [.. options, "rprivate"]);

        // The kernel cannot resolve names, and needs the address as a separate option.
        if (ServerIn(storage) is { Length: > 0 } server && !options.Exists(static option => IsAddress(option))) options.Add(Address + server);
        for (int i = 0; i < options.Count; i++)
            if (options[i].StartsWith(Address, StringComparison.Ordinal)) options[i] = Address + Find(options[i][Address.Length..]);
        return new OciMount(target, storage.FileSystem, storage.Device, options);
    }

    private static bool IsAddress(string option) =>
        option.StartsWith(Address, StringComparison.Ordinal) || option.StartsWith(OtherAddress, StringComparison.Ordinal);

    /// <summary>
    /// Returns the server in a device such as <c>//server/share</c> or <c>server:/path</c>. Null if there is none.
    /// </summary>
    private static string? ServerIn(VolumeStorage storage) => storage.FileSystem switch
    {
        "cifs" or "smb3" => storage.Device.TrimStart('/').Split('/')[0],
        "nfs" or "nfs4" when storage.Device.IndexOf(":/", StringComparison.Ordinal) is > 0 and int end => storage.Device[..end].Trim('[', ']'),
        _ => null,
    };

    private static IPAddress Find(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host).FirstOrDefault()
                ?? throw new RuntimeException($"the volume's server '{host}' has no address", IsTemporary: true);
        }
        catch (SocketException e)
        {
            throw new RuntimeException($"the volume's server '{host}' cannot be resolved on this node: {e.Message}", IsTemporary: true, e);
        }
    }
}
