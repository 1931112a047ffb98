using Cluster.Agent.Networking;
using Cluster.Model.Encryption;
using Cluster.Model.Ids;
using Cluster.Model.Specs;

namespace Cluster.LabTests.Network.Hosts;

/// <summary>Plays the managers' part in traffic encryption for a <see cref="TestCluster"/>.</summary>
internal static class EncryptionStages
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    public static Task EnterAsync(this TestCluster cluster, EncryptionStage stage)
    {
        cluster.Encryption = stage;
        return cluster.TellAsync();
    }

    public static NetworkTable InStage(this NetworkTable table, EncryptionStage stage) =>
        table with
        {
            Nodes = table.Nodes.Select(node => node with { Encryption = stage }).ToValueList(),
        };

    /// <summary>Waits until a node reports exactly these nodes as unreachable.</summary>
    public static async Task MissesAsync(this TestNode node, params NodeId[] others)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            NodeEncryption report = node.Plane.Encryption;
            if (report.Obstacle.Length == 0 && report.Unreachable.SequenceEqual(others))
                return;
            if (TimeProvider.System.GetElapsedTime(start) > Patience)
                throw new TimeoutException(
                    $"{node.Name} misses [{string.Join(", ", report.Unreachable)}] {report.Obstacle}"
                );
            await Task.Delay(Pause, TimeProvider.System);
            await node.MaintainAsync();
        }
    }

    /// <summary>Goes through all stages.</summary>
    public static async Task EncryptAsync(this TestCluster cluster)
    {
        await cluster.EnterAsync(EncryptionStage.Accepting);
        foreach (TestNode node in cluster.Nodes)
            await node.MissesAsync();
        await cluster.EnterAsync(EncryptionStage.Sending);
        await cluster.EnterAsync(EncryptionStage.Required);
    }
}
