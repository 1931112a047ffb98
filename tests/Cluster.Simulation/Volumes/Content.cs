using Cluster.Model.Volumes;

namespace Cluster.Simulation.Volumes;

/// <summary>The state of a volume after one write. Two volumes with the same origin are copies of each other.</summary>
/// <param name="parent">The state before the write, or null for a new volume.</param>
/// <param name="writtenAs">The identity that the volume had at that time.</param>
internal sealed class Content(Content? parent, VolumeIdentity writtenAs)
{
    private readonly Content? _origin = parent?.Origin;

    /// <summary>The first state of the volume, which was empty.</summary>
    public Content Origin => _origin ?? this;

    public Content? Parent { get; } = parent;

    public int Writes { get; } = parent?.Writes + 1 ?? 0;

    /// <summary>Tells when the managers learned of this write's generation. It never decides which data is newer.</summary>
    public VolumeIdentity WrittenAs => writtenAs;

    /// <summary>Whether this state has all writes of the other one.</summary>
    public bool Includes(Content other)
    {
        if (Origin != other.Origin)
        {
            return false;
        }

        Content state = this;
        while (state.Writes > other.Writes)
        {
            state = state.Parent!;
        }

        return state == other;
    }

    public override string ToString() => $"write {Writes} of generation {WrittenAs.Generation}";
}
