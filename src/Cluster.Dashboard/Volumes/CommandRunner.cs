namespace Cluster.Dashboard.Volumes;

/// <summary>Runs a command of <c>cluster</c> with the viewer's permissions, and returns its exit code.</summary>
/// <param name="arguments">The arguments, without flags that select a connection.</param>
/// <param name="output">Receives standard output.</param>
/// <param name="errors">Receives standard error, possibly on another thread.</param>
/// <param name="ct">Interrupts the command as Ctrl-C does. The call returns when the command has cleaned up.</param>
public delegate Task<int> CommandRunner(
    IReadOnlyList<string> arguments,
    TextWriter output,
    TextWriter errors,
    CancellationToken ct
);
