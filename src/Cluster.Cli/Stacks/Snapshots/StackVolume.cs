using Cluster.Api.V1;
using Cluster.Client.Volumes;

namespace Cluster.Cli.Stacks.Snapshots;

/// <summary>A local volume that a stack mounts, on a node that has its live data.</summary>
/// <param name="Name">The name on the node, with placeholders filled in.</param>
/// <param name="Node">A volume of a global service has an entry for each node.</param>
/// <param name="Services">The services of the stack that mount it.</param>
/// <param name="OtherServices">The services outside the stack that mount it.</param>
internal sealed record StackVolume(
    string Name,
    VolumeNode Node,
    IReadOnlyList<string> Services,
    IReadOnlyList<string> OtherServices
)
{
    /// <summary>Whether no service of the stack can write to it.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>The id of the data, which moves and restores keep. Empty if the node runs an older version.</summary>
    public string DataId => Node.Find(Name)?.Identity?.Id ?? "";

    /// <summary>Whether the volume is outside the pool, so that a snapshot copies all its files.</summary>
    public bool NeedsFullCopy => Node.Found.Unprepared.Contains(Name);

    /// <summary>Returns the snapshot, if the volume had it when its node was queried.</summary>
    public NodeSnapshot? Find(string snapshot) => Node.SnapshotsOf(Name).FirstOrDefault(one => one.Name == snapshot);

    public Task TakeAsync(string snapshot, CancellationToken ct) => AskAsync(VolumeAction.Take, snapshot, ct);

    /// <summary>Does nothing if there is no such snapshot.</summary>
    public Task RemoveAsync(string snapshot, CancellationToken ct) =>
        AskAsync(VolumeAction.RemoveSnapshot, snapshot, ct);

    /// <summary>Replaces the files without keeping them. The node refuses this while a container uses the volume.</summary>
    public Task RestoreAsync(string snapshot, CancellationToken ct) => AskAsync(VolumeAction.Restore, snapshot, ct);

    /// <summary>Returns null if there is no such snapshot.</summary>
    public async Task<SnapshotVerdict?> VerifyAsync(string snapshot, CancellationToken ct)
    {
        byte[] response = await AskAsync(VolumeAction.Verify, snapshot, ct);
        return SnapshotVerdicts.Parser.ParseFrom(response).Verdicts.FirstOrDefault(one => one.Snapshot == snapshot);
    }

    public override string ToString() => $"volume {Name} on {Node.Name}";

    private Task<byte[]> AskAsync(VolumeAction action, string snapshot, CancellationToken ct) =>
        Node.AskAsync(
            new VolumeRequest
            {
                Action = action,
                Volume = Name,
                Snapshot = snapshot,
            },
            ct
        );
}

/// <summary>A mount whose files no snapshot of a local volume contains.</summary>
/// <param name="Service">The name of the service.</param>
/// <param name="Mount">The mount.</param>
/// <param name="Kind">What it is instead, such as "a bind mount".</param>
internal sealed record SkippedMount(string Service, Model.Specs.Mount Mount, string Kind)
{
    public override string ToString() => $"{Mount.Target} of service {Service} is {Kind}";
}
