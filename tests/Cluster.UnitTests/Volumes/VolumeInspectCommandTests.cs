using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Volumes;

public sealed class VolumeInspectCommandTests
{
    [Fact]
    public async Task Says_what_happens_to_a_volume_whose_primary_was_removed()
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync(VolumeData.BindService(new EmptyNodes()));
        Assert.EndsWith(
            "No such volume on any node: data\n",
            await daemon.FailAsync("volume", "inspect", "data"),
            StringComparison.Ordinal
        );

        ManagedVolume volume = new() { Name = "data", NodeName = "w2" };
        daemon.Control.VolumeStates.Enqueue(new() { Volume = volume, Progress = "cannot fail over from w2" });

        Assert.EndsWith(
            "volume data is not available on its primary, w2: it cannot fail over from w2\n",
            await daemon.FailAsync("volume", "inspect", "data"),
            StringComparison.Ordinal
        );
    }

    private sealed class EmptyNodes : VolumeData.VolumeDataBase
    {
        public override async Task ListNodeVolumes(
            ListNodeVolumesRequest request,
            IServerStreamWriter<NodeVolumes> responseStream,
            ServerCallContext context
        )
        {
            NodeVolumes manager = new() { NodeId = Records.M1, NodeName = "m1" };
            NodeVolumes worker = new() { NodeId = Records.W1, NodeName = "w1" };
            await responseStream.WriteAsync(manager, context.CancellationToken);
            await responseStream.WriteAsync(worker, context.CancellationToken);
        }
    }
}
