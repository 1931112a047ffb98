namespace Cluster.Model.Volumes;

/// <summary>Data that a task must find on its node. The node never creates such a volume.</summary>
/// <param name="Identity">The id, and the oldest generation that is accepted. None accepts any existing volume.</param>
public sealed record ExpectedVolume(string Name, VolumeIdentity Identity)
{
    /// <summary>The node raises a lower generation to this before the task uses the volume.</summary>
    public long PendingGeneration { get; init; }
}
