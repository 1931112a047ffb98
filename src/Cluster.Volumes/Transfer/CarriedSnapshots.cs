using System.Text;
using Cluster.Model.Volumes;
using Cluster.Volumes.Snapshots;

namespace Cluster.Volumes.Transfer;

/// <summary>
/// The list of the users' snapshots that follow a volume to its next primary. A node sends it in place of the snapshot
/// without a name, which an older version refuses. Each line has an id and a name.
/// </summary>
internal static class CarriedSnapshots
{
    public const string Request = "";

    private const int MaxBytes = 1 << 20;

    /// <summary>How the releases up to feature level 3 refuse the request.</summary>
    private const string OlderRefusal = "'' is not a valid name";

    /// <summary>Returns those of this node, newest first. What a failover has left behind stays where its event says.</summary>
    public static List<(Guid Id, string Name)> Of(SnapshotStore shelf) =>
        [
            .. shelf
                .List()
                .Where(static one =>
                    !one.Head.IsDamaged
                    && !VolumeSnapshots.IsTransient(one.Name)
                    && VolumeSnapshotNames.FollowsVolume(one.Name)
                )
                .Select(static one => (one.Head.Id, one.Name))
                .Reverse(),
        ];

    public static void Write(SnapshotStore shelf, Stream output) =>
        output.Write(Encoding.ASCII.GetBytes(string.Concat(Of(shelf).Select(static one => $"{one.Id} {one.Name}\n"))));

    /// <summary>Returns those of another node.</summary>
    public static async Task<List<(Guid Id, string Name)>> ReadAsync(
        ISnapshotSource source,
        NodeId from,
        string volume,
        CancellationToken ct
    )
    {
        byte[] buffer = new byte[MaxBytes];
        using MemoryStream received = new(buffer);
        try
        {
            await source.ReadAsync(from, volume, Request, [], received, ct);
        }
        catch (NotSupportedException)
        {
            throw new InvalidDataException("the other node has too many snapshots");
        }
        catch (RuntimeException e) when (e.Message.Contains(OlderRefusal, StringComparison.Ordinal))
        {
            throw new RuntimeException(
                "the other node runs an older version of clusterd, so the snapshots stay where they are",
                IsTemporary: false,
                e
            );
        }

        string[] lines = Encoding
            .ASCII.GetString(buffer, 0, (int)received.Position)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. lines.Select(Parse)];
    }

    private static (Guid Id, string Name) Parse(string line) =>
        line.Split(' ') is [var id, var name] && VolumeSnapshotNames.FollowsVolume(name)
            ? (Guid.Parse(id), name)
            : throw new InvalidDataException("the other node's list of snapshots is invalid");
}
