using System.Text.Json;
using Cluster.Containers.Containerd;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Finds the shims of this node's containers in /proc: containerd does not report their pids, and does not know all of
/// them.
/// </summary>
internal sealed class ShimProcesses(ContainerdPaths paths, string containerNamespace)
{
    private const int KillSignal = 9;

    public List<(TaskId TaskId, int Pid)> List()
    {
        List<(TaskId, int)> shims = [];
        foreach ((int pid, string commandLine) in CommandLines.Read())
            if (TaskOf(commandLine, containerNamespace, paths.Socket) is { } taskId) shims.Add((taskId, pid));
        return shims;
    }

    /// <summary>Kills the task's shim. containerd then treats the container as exited, and cleans up.</summary>
    public void Kill(TaskId taskId)
    {
        foreach ((_, int pid) in List().Where(shim => shim.TaskId == taskId)) Interop.Kill(pid, KillSignal);
    }

    /// <summary>
    /// Returns the pipe that the shim gave the container as this descriptor, in the form "pipe:[123]", or null if it
    /// gave something else. runc records it. The container's own descriptors do not tell: a program can redirect them.
    /// </summary>
    /// <exception cref="IOException">The container is gone.</exception>
    public string? PipeOf(TaskId taskId, int descriptor)
    {
        using JsonDocument state = JsonDocument.Parse(
            File.ReadAllBytes(Path.Combine(paths.RuncRoot, containerNamespace, taskId.ToString(), "state.json")));
        if (!state.RootElement.TryGetProperty("external_descriptors", out JsonElement given)) return null;
        return given[descriptor].GetString() is { } file && file.StartsWith("pipe:", StringComparison.Ordinal) ? file : null;
    }

    /// <summary>
    /// Returns the task of one of this node's shims, given its command line from /proc. Null for any other process.
    /// </summary>
    internal static TaskId? TaskOf(string commandLine, string containerNamespace, string socket)
    {
        string[] arguments = commandLine.Split('\0');
        if (!Path.GetFileName(arguments[0]).StartsWith("containerd-shim", StringComparison.Ordinal)) return null;
        string ValueOf(string option) =>
            arguments.SkipWhile(argument => !argument.Equals(option, StringComparison.Ordinal)).ElementAtOrDefault(1) ?? "";
        bool isOurs = ValueOf("-namespace").Equals(containerNamespace, StringComparison.Ordinal)
            && ValueOf("-address").Equals(socket, StringComparison.Ordinal);
        return isOurs && TaskId.TryParse(ValueOf("-id"), out TaskId taskId) && !taskId.IsNone ? taskId : null;
    }
}
