using Cluster.Agent.Runtime;

namespace Cluster.Agent.Volumes;

/// <summary>A hidden directory that is filled with a backup. Disposing it deletes it, unless it was committed.</summary>
public interface IVolumeStage : IAsyncDisposable
{
    string Id { get; }

    string Path { get; }

    /// <summary>A directory with a file that disappears when the stage is given up, so that its writer stops.</summary>
    string LeasePath { get; }

    /// <summary>Writes the files to disk as they arrive, until cancelled.</summary>
    /// <exception cref="RuntimeException">The disk is almost full.</exception>
    Task WatchAsync(CancellationToken ct);
}
