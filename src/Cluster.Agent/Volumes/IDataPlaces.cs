using Cluster.Agent.Runtime;

namespace Cluster.Agent.Volumes;

/// <summary>
/// The places where this node's containers keep data: volumes by the names that users see, also anonymous ones, and
/// absolute paths. Failures are <see cref="RuntimeException"/>s.
/// </summary>
public interface IDataPlaces
{
    /// <summary>
    /// Copies the places as they are at one instant, with one pause of all their containers. A path below another one gets
    /// no view of its own, and the other one fails unless it has the files of both.
    /// </summary>
    Task<IPlaceViews> ViewAsync(IReadOnlyList<string> places, ISharedPause shared, CancellationToken ct);

    /// <summary>Returns the size of the files of each place that has files on this node.</summary>
    Task<IReadOnlyDictionary<string, long>> MeasureAsync(IReadOnlyList<string> places, CancellationToken ct);

    /// <summary>Returns those of the absolute paths that exist, also sockets and devices. It reads no directory.</summary>
    Task<string[]> FindPathsAsync(IReadOnlyList<string> paths);

    /// <summary>Gives a path that no running container has mounted the files of a stage, and uses the stage up.</summary>
    /// <param name="stage">The id of an <see cref="IVolumeStage"/>.</param>
    /// <param name="path">An absolute path.</param>
    /// <param name="isFile">The path gets the stage's file <see cref="PlaceView.FileName"/>.</param>
    /// <param name="keepAs">The suffix for what the path has now.</param>
    /// <param name="ct">Cancels the operation.</param>
    /// <returns>Where the former files are, or null if there were none.</returns>
    Task<string?> DeliverAsync(string stage, string path, bool isFile, string keepAs, CancellationToken ct);
}

/// <summary>The views of some places, in their order. Disposing it deletes them.</summary>
public interface IPlaceViews : IAsyncDisposable
{
    IReadOnlyList<PlaceView> Views { get; }
}

/// <summary>A directory with the files that a place had, or the reason why there is none.</summary>
public sealed record PlaceView(string Place)
{
    /// <summary>The name under which the directory has a place that is a regular file.</summary>
    public const string FileName = "file";

    public string Path { get; init; } = "";

    public IReadOnlyList<string> Tags { get; init; } = [];

    public string Error { get; init; } = "";

    public bool IsFile { get; init; }

    /// <summary>The number of names below the root.</summary>
    public long Entries { get; init; }
}
