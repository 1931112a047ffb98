using Cluster.Rpc;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Rpc;

public sealed class RpcFailureTests
{
    [Theory]
    [InlineData("no leader")]
    [InlineData("10.0.0.1:2377: no leader")]
    public void Names_the_address_once(string detail) =>
        Assert.Equal("10.0.0.1:2377: no leader", new RpcException(new Status(StatusCode.Unavailable, detail)).At("10.0.0.1:2377"));
}
