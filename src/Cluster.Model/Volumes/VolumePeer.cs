using System.Buffers.Binary;
using Cluster.Model.Addresses;
using Cluster.Model.Hashing;
using Cluster.Model.Ids;
using Cluster.Model.Objects;

namespace Cluster.Model.Volumes;

/// <summary>A node with which an agent exchanges promises about one volume while no leader responds.</summary>
/// <param name="Key">Authenticates the datagrams of this pair. Agents keep it only in memory. Never printed.</param>
public sealed record VolumePeer(NodeId NodeId, NetworkAddress Address, int UdpPort, UInt128 Key)
{
    /// <summary>Every leader derives the same key, from a secret that workers do not have.</summary>
    public static UInt128 KeyOf(ClusterRecord cluster, VolumeRecord volume, NodeId holder)
    {
        using CanonicalHash hash = new("cluster.volume.promise-key");
        hash.Add(cluster.JoinSecrets.Manager);
        hash.Add(volume.Id.Value);
        hash.Add(volume.NodeId.Value);
        hash.Add(holder.Value);
        return BinaryPrimitives.ReadUInt128BigEndian(hash.Finish());
    }

    public override string ToString() => $"{NodeId} at {Address}";
}
