using Cluster.Network;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class OpenConnectionsTests
{
    [Fact]
    public void Counts_what_others_have_opened_and_is_not_over()
    {
        string[] table =
        [
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
            "   0: 00000000:0050 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1 1 0 100 0 0 10 0",
            "   1: 0500000A:0050 640200C0:8D02 01 00000000:00000000 00:00000000 00000000     0        0 2 1 0 20 4 30 10 -1",
            "   2: 0500000A:0050 640200C0:8D03 04 00000010:00000000 01:00000014 00000000     0        0 0 1 0 20 4 30 10 -1", // not all has arrived
            "   3: 0500000A:0050 640200C0:8D04 06 00000000:00000000 03:00001770 00000000     0        0 0 3 0", // over
            "   4: 0500000A:9C40 0600000A:1538 01 00000000:00000000 00:00000000 00000000     0        0 3 1 0 20 4 30 10 -1", // its own
            "   5: 0100007F:0050 0100007F:9C41 01 00000000:00000000 00:00000000 00000000     0        0 4 1 0 20 4 30 10 -1", // with itself
            "   6: 0500000A:0050 640200C0:8D05 03 00000000:00000000 01:00000064 00000001     0        0 0 1 0", // it begins
            "   7: 0500000A:0050 640200C0:8D06 03 00000000:00000000 01:00000190 00000002     0        0 0 1 0", // its client has gone
        ];
        Assert.Equal(3, OpenConnections.List([.. SocketRow.Parse(table)], hasOverflowed: static () => false).Count);
        Assert.Equal(4, OpenConnections.List([.. SocketRow.Parse(table)], hasOverflowed: static () => true).Count);
        string[] table6 =
        [
            "  sl  local_address                         remote_address                        st tx_queue",
            "   0: 00000000000000000000000000000000:0050 00000000000000000000000000000000:0000 0A 0",
            "   1: 0000000000000000FFFF00000500000A:0050 0000000000000000FFFF0000640200C0:8D02 01 0",
            "   2: 0000000000000000FFFF00000100007F:0050 0000000000000000FFFF00000100007F:8D02 01 0",
            "   3: 00000000000000000000000001000000:0050 00000000000000000000000001000000:8D02 01 0",
        ];
        Assert.Single(OpenConnections.List([.. SocketRow.Parse(table6)], hasOverflowed: static () => false));
    }
}
