using Cluster.Model.Addresses;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

internal static class NetworkRows
{
    public static readonly KeyIndex<NameKey, NetworkRecord> ByName = new(static row => new(row.Spec.Name), isUnique: true);

    public static readonly KeyIndex<int, NetworkRecord> ByVni = new(static row => row.Vni, isUnique: true);

    /// <summary>The index rejects equal subnets; commands check that other subnets do not overlap.</summary>
    public static readonly KeyIndex<Subnet, NetworkRecord> BySubnet = new(static row => row.Subnet, isUnique: true);

    public static readonly RowKind<NetworkId, NetworkRecord> Kind = new(Table.Networks, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByName, ByVni, BySubnet],
    };
}

internal static class AddressClaimRows
{
    public static readonly RowKind<AttachedAddress, AddressClaim> Kind =
        new(Table.AddressClaims, static row => row.Key) { OwnerOf = static row => row.Owner };
}

internal static class PublishedPortRows
{
    public static readonly RowKind<PublishedPortKey, PublishedPort> Kind = new(Table.PublishedPorts, static row => row.Key)
    {
        OwnerOf = static row => row.ServiceId.Value,
    };
}
