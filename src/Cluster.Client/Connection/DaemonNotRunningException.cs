namespace Cluster.Client.Connection;

/// <summary>clusterd is installed on this machine, but nothing listens at its socket.</summary>
internal sealed class DaemonNotRunningException(string socket)
    : CliException(
        $"{Describe(socket)}; start it with 'systemctl start clusterd', or name another socket with --socket"
    )
{
    /// <summary>The message without its advice.</summary>
    public string Problem { get; } = Describe(socket);

    private static string Describe(string socket) =>
        $"clusterd is not running on this machine: nothing listens at {socket}";
}
