using System.Runtime.ExceptionServices;

namespace Cluster.Volumes.Snapshots;

/// <summary>One tree of a <see cref="GroupCapture"/>, and what has become of it.</summary>
/// <param name="place">As <see cref="IPlaceUsers"/> takes it.</param>
/// <param name="capture">Reads the tree. The caller disposes it.</param>
internal sealed class GroupMember(string place, TreeCapture capture)
{
    public string Place => place;

    public TreeCapture Capture => capture;

    /// <summary>The freezer files of its running containers.</summary>
    public IReadOnlyList<string> Users { get; set; } = [];

    public TimeSpan LastPass { get; set; }

    /// <summary>False if the tree changes too much for a pause, and so was read without one.</summary>
    public bool IsConsistent { get; set; } = true;

    public Exception? Failure { get; set; }

    /// <summary>Whether the tree can still get an exact picture.</summary>
    public bool IsActive => IsConsistent && Failure is null;

    public void ThrowIfFailed()
    {
        if (Failure is not null)
        {
            ExceptionDispatchInfo.Throw(Failure);
        }
    }

    /// <summary>Returns the result of the last pass, without checksums.</summary>
    public Manifest ToManifest(DateTimeOffset at, Labels labels)
    {
        ManifestHead head = new(Manifest.NewId(), at, capture.Entries.Sum(static entry => entry.Size), IsConsistent);
        return new Manifest(head, labels, capture.Entries);
    }
}
