using Cluster.Client.Stacks;

namespace Cluster.Cli.Connection;

/// <summary>
/// Explains that an unknown container name may be a service or a task, since Docker users think of all of them as
/// containers.
/// </summary>
internal static class NotAContainerHint
{
    private const string Missing = "No such container: ";

    /// <summary>Whether the error is the daemon's "no such container".</summary>
    public static bool IsAbout(string error) => error.StartsWith(Missing, StringComparison.Ordinal);

    /// <summary>Adds the intended command to the daemon's "no such container" error.</summary>
    /// <param name="daemon">Null if no connection was made.</param>
    /// <param name="verb">The verb that was typed.</param>
    /// <param name="error">Any error. Other errors are returned unchanged.</param>
    /// <param name="ct">Cancels the call.</param>
    public static async Task<string> ExplainAsync(DaemonConnection? daemon, string verb, string error, CancellationToken ct)
    {
        if (daemon is null || !IsAbout(error)) return error;
        string name = error[Missing.Length..];
        if (await daemon.IsWorkerAsync(daemon.Briefly(ct)))
            return $"{error} (this node is a worker: for a service or its tasks, run the command on a manager)";
        if (await daemon.FindServiceAsync(name, daemon.Briefly(ct)) is { } service)
            return $"{name} is a service: {OfService(verb, service.Spec.Name)}";
        return await daemon.FindTaskAsync(name, daemon.Briefly(ct)) is { } task
            && await daemon.FindServiceAsync(task.ServiceId, daemon.Briefly(ct)) is { } owner
            ? $"{name} is a task: {OfTask(verb, name, owner.Spec.Name)}"
            : await daemon.SuggestServicesAsync(name, ct) ?? error;
    }

    private static string OfService(string verb, string name) => verb switch
    {
        "rm" => $"'cluster service rm {name}' removes it",
        "stop" or "kill" => $"'cluster service scale {name}=0' stops its tasks",
        "restart" => $"'cluster service update --force {name}' restarts its tasks",
        "inspect" => $"'cluster service inspect {name}' shows it",
        "attach" => $"'cluster service logs -f {name}' shows its logs",
        "stats" => $"'cluster service stats {name}' shows the resource usage of its tasks",
        "port" => $"'cluster service inspect --pretty {name}' shows its ports",
        _ => $"'cluster service ps {name}' shows its tasks",
    };

    private static string OfTask(string verb, string name, string service) => verb switch
    {
        "rm" or "stop" or "kill" =>
            $"'cluster task kill {name}' kills it, and its service starts another one; "
            + $"'cluster service scale {service}=NUMBER' changes how many there are",
        "restart" => $"'cluster service update --force {service}' restarts the tasks of its service",
        "attach" => $"'cluster service logs -f {name}' shows its logs",
        "stats" => $"'cluster service stats {service}' shows its resource usage",
        "cp" => $"'cluster task exec {name} tar -c PATH' exports its files as an archive",
        _ => $"'cluster task inspect {name}' shows it",
    };
}
