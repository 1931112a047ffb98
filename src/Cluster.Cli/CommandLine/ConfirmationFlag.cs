namespace Cluster.Cli.CommandLine;

/// <summary>The flag that skips the prompt of a <see cref="Confirmation"/>.</summary>
internal static class ConfirmationFlag
{
    /// <summary>For the <c>prune</c> commands, which keep Docker's spelling and accept <c>--yes</c> like all others.</summary>
    public static Option<bool> OfDocker() =>
        new("--force", "-f", "--yes", "-y") { Description = "Do not prompt for confirmation, like --yes" };
}
