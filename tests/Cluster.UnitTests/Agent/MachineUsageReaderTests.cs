using Cluster.Agent.Metrics;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class MachineUsageReaderTests
{
    [Fact]
    public void Counts_what_is_neither_idle_nor_waits_nor_belongs_to_others() =>
        Assert.Equal(1 + 2 + 4 + 32 + 64, MachineUsageReader.BusyTicks("cpu  1 2 4 8 16 32 64 128 1 2"));
}
