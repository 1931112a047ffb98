using System.Collections.Concurrent;
using Cluster.Containers.Containerd;
using Cluster.Containers.Files;
using Cluster.Containers.Logs;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Carries input and output between attached clients and containers' first processes, through pipes. Before a client
/// sees output, it is appended to the files that <see cref="LogCollector"/> collects, as shims do for other containers.
/// The pipes outlive this process; a writing container blocks until the process is back.
/// </summary>
internal sealed class ContainerStreams(
    ContainerdClient client, TaskCalls tasks, EtcFiles files, LogCollector logs, Cgroups cgroups, TimeProvider timeProvider) : IDisposable
{
    private const string Name = "attached";
    private const int PartBytes = 32 * 1024;

    private readonly ConcurrentDictionary<TaskId, Run> _runs = new();

    /// <summary>Creates the pipes for a container whose task has not been created yet.</summary>
    public ProcessPipes Open(ContainerPlan plan)
    {
        if (_runs.TryRemove(plan.TaskId, out Run? earlier)) earlier.Pipes.Dispose();
        ProcessPipes pipes = new(files.Pipes(plan.TaskId, Name), plan.IsInteractive, hasErrors: !plan.Container.Tty);
        _runs[plan.TaskId] = new Run(pipes);
        return pipes;
    }

    /// <summary>Returns whether the container's output goes through pipes.</summary>
    public bool IsOpen(TaskId taskId) => File.Exists(files.Pipes(taskId, Name) + EtcFiles.OutputPipe);

    /// <summary>Called once the container runs. From now on its output streams end when it exits.</summary>
    public void Started(TaskId taskId)
    {
        if (_runs.TryGetValue(taskId, out Run? run)) run.Pipes.Connected();
    }

    /// <summary>Forwards until the output ends. May be called again after a cancellation.</summary>
    public async Task CarryAsync(TaskId taskId, IExecClient people, CancellationToken ct)
    {
        Run run = _runs.GetOrAdd(taskId, OpenAgain);
        TaskCompletionSource carrying = run.Carrying = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task typed = run.Pipes.TypeAsync(new ExtraProcess(client, tasks, cgroups, timeProvider, taskId, name: ""), people, ending.Token);
        try
        {
            await Task.WhenAll(
                CopyAsync(run.Pipes.Stdout, logs.Files(taskId).Stdout, ContainerStream.Stdout, people, ct),
                run.Pipes.Stderr is { } errors
                    ? CopyAsync(errors, logs.Files(taskId).Stderr, ContainerStream.Stderr, people, ct)
                    : Task.CompletedTask);
        }
        finally
        {
            await ending.CancelAsync();
            await typed;
            carrying.TrySetResult();
        }
    }

    /// <summary>Waits for the last output of a container whose task is gone.</summary>
    public async Task EndAsync(TaskId taskId, CancellationToken ct)
    {
        if (_runs.TryGetValue(taskId, out Run? run))
        {
            run.Pipes.Connected();
            if (run.Carrying is { } carrying) await carrying.Task.WaitAsync(ct);
            run.Pipes.Dispose();
            _runs.TryRemove(taskId, out _);
        }

        if (!Directory.Exists(files.PathOf(taskId))) return;
        foreach (string pipe in Directory.GetFiles(files.PathOf(taskId), Name + ".*")) File.Delete(pipe);
    }

    public void Dispose()
    {
        foreach (Run run in _runs.Values) run.Pipes.Dispose();
    }

    private Run OpenAgain(TaskId taskId)
    {
        Run run = new(ProcessPipes.OpenAgain(files.Pipes(taskId, Name)));
        run.Pipes.Connected();
        return run;
    }

    internal static async Task CopyAsync(Stream from, string log, ContainerStream stream, IExecClient people, CancellationToken ct)
    {
        // The file does not exist if the container has no log.
        await using FileStream? stored =
            File.Exists(log) ? new FileStream(log, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0) : null;
        byte[] part = new byte[PartBytes];
        for (int count; (count = await from.ReadAsync(part, ct)) > 0;)
        {
            try
            {
                if (stored is not null) await stored.WriteAsync(part.AsMemory(0, count), CancellationToken.None); // what was taken is not to be lost
            }
            catch (IOException)
            {
                // For example a full disk, which the log collector reports. The log lacks this part, and the program
                // continues.
            }

            await people.WriteAsync(stream, part.AsMemory(0, count), ct);
        }
    }

    private sealed class Run(ProcessPipes pipes)
    {
        public ProcessPipes Pipes => pipes;

        /// <summary>Completes with the latest forwarding call. Null if there has been none.</summary>
        public TaskCompletionSource? Carrying { get; set; }
    }
}
