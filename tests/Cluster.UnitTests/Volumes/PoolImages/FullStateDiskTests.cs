using Cluster.Agent.State;
using Cluster.Api.Codec;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Volumes.Pool;
using Google.Protobuf;
using Xunit;

namespace Cluster.UnitTests.Volumes.PoolImages;

[NeedsLoopDevices]
[Trait("Suite", "pools")]
public sealed class FullStateDiskTests
{
    private static readonly AgentStateIdentity Identity = new(new ClusterId(1), new NodeId(2));

    [Theory]
    [InlineData("ext4")]
    [InlineData("xfs")]
    public void A_copied_state_file_takes_changes_and_restarts_on_a_disk_that_stays_full(string fileSystem)
    {
        using SmallDisk disk = new(fileSystem);
        string original = Path.Combine(disk.Root, "original");
        string path = Path.Combine(disk.Root, "tasks");
        AgentStateFile.Open(original, Identity).Dispose();
        File.WriteAllBytes(path, File.ReadAllBytes(original));
        ByteString content = ByteString.CopyFromUtf8(new string('x', 100_000));
        UInt128 digest = 0;

        for (int start = 0; start < 3; start++)
        {
            using AgentStateFile file = AgentStateFile.Open(path, Identity);
            Assert.Null(file.Damage);
            Assert.Equal(digest, file.Loaded.Items.Select(static item => item.Digest).SingleOrDefault());
            for (int change = 0; change < 25; change++)
            {
                if (change % 8 == 0)
                {
                    TakeEveryBlock(disk);
                }

                file.Append([new AgentStateChange.PutItem(new(new(AssignmentKind.Routes, 1), ++digest, content))]);
            }
        }
    }

    private static void TakeEveryBlock(SmallDisk disk)
    {
        const string Script = """
            touch "$0"
            for size in 1G 128M 16M 2M 256K 32K 4K; do
              while fallocate -o "$(stat -c %s "$0")" -l $size "$0" 2>/dev/null; do :; done
            done
            """;
        SystemProgram.Run("sh", "-c", Script, Path.Combine(disk.Root, "filler"));
        Assert.Equal(0, disk.FreeMiB);
    }
}
