namespace Cluster.Backups.Catalog;

/// <summary>One command of restic.</summary>
/// <param name="Arguments">The command and its options.</param>
internal sealed record ResticCall(IReadOnlyList<string> Arguments)
{
    /// <summary>Writes standard input. If it fails, restic saves nothing.</summary>
    public Func<Stream, Task> WriteAsync { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Reads standard output. What it leaves is discarded.</summary>
    public Func<Stream, Task> ReadAsync { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Gets the id of restic's process.</summary>
    public Action<int>? Started { get; init; }
}
