using Cluster.Model.Members;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

internal static class SlotAddressRows
{
    public static readonly KeyIndex<PairKey<NameKey, SlotAddressKey>, SlotAddress> ByNetwork = new(static row =>
        new(new(row.Key.Network), row.Key)
    );

    public static readonly RowKind<SlotAddressKey, SlotAddress> Kind = new(Table.SlotAddresses, static row => row.Key)
    {
        Indexes = [ByNetwork],
    };
}
