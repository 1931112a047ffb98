namespace Cluster.Model.States;

/// <summary>The exit codes that shells and Docker use for a program that could not be started.</summary>
public static class ProgramExit
{
    public const int NotFound = 127, NotRunnable = 126;

    /// <summary>
    /// The prefix of runc's errors about the program itself. All other errors are about the container.
    /// </summary>
    private const string OfProgram = "exec: ";

    /// <param name="reason">The container's start error. The result is null if the program was not the cause.</param>
    public static int? OfFailedStart(string reason) => reason.Contains(OfProgram, StringComparison.Ordinal) ? OfFailedProgram(reason) : null;

    /// <param name="reason">The reason why the program could not be run.</param>
    public static int OfFailedProgram(string reason) => reason.Contains("permission denied", StringComparison.Ordinal) ? NotRunnable : NotFound;
}
