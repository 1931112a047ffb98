namespace Cluster.Model.Volumes;

/// <summary>Files that belong to one task, so that the next task of its slot starts without them.</summary>
/// <param name="Slot">0 in a global service.</param>
/// <param name="Target">The path in the container. <c>/</c> for a writable layer.</param>
/// <param name="Name">The generated name of an anonymous volume. Empty for a writable layer.</param>
public sealed record TaskData(TaskDataKind Kind, TaskId TaskId, string Service, int Slot, string Target, string Name)
{
    /// <summary>Nodes report a writable layer from this size on. An empty PostgreSQL database is larger.</summary>
    public const long LargeLayerBytes = 32L << 20;

    /// <summary>The limit for all volumes of the kind <see cref="TaskDataKind.Kept"/> on a node.</summary>
    public const long MaxKeptBytes = 10L << 30;

    public static readonly TimeSpan KeptFor = TimeSpan.FromDays(7);
}

/// <summary>The numbers are stored and sent.</summary>
public enum TaskDataKind
{
    /// <summary>An anonymous volume, from the spec or from an image's <c>VOLUME</c>.</summary>
    Volume = 0,

    /// <summary>An anonymous volume with changes, whose task is gone.</summary>
    Kept = 1,

    /// <summary>The files that a running task has written outside all mounts.</summary>
    Layer = 2,
}
