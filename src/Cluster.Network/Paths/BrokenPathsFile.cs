using System.Net;
using Cluster.Agent.Paths;
using Cluster.Model.Addresses;
using Cluster.Model.Paths;

namespace Cluster.Network.Paths;

/// <summary>
/// Passes the broken paths on to the daemon's next process, which would otherwise use them until it has probed them. A
/// line has the peer's address, whether the path is that of encrypted networks, and the verdict. The file is only a hint.
/// </summary>
internal sealed class BrokenPathsFile(string path)
{
    public Dictionary<PathKey, PathState> Read()
    {
        Dictionary<PathKey, PathState> broken = [];
        foreach (string line in File.Exists(path) ? File.ReadAllLines(path) : [])
        {
            if (
                line.Split(' ') is [string address, string encrypted, string verdict]
                && IPAddress.TryParse(address, out IPAddress? peer)
                && Enum.TryParse(verdict, out PathState state)
            )
            {
                broken[new PathKey(NetworkAddress.From(peer), encrypted == bool.TrueString)] = state;
            }
        }

        return broken;
    }

    public void Write(IEnumerable<PeerPath> peers)
    {
        string[] lines =
        [
            .. from peer in peers
            where peer.IsBroken
            select $"{peer.Address} {peer.IsOfEncryptedNetworks} {peer.State}",
        ];
        try
        {
            if (lines.Length == 0)
                File.Delete(path);
            else
                File.WriteAllLines(path, lines);
        }
        catch (IOException)
        {
            // A full disk must not stop the probes.
        }
    }
}
