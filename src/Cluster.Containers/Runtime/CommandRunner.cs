using System.Security.Cryptography;
using System.Text;
using Cluster.Containers.Containerd;
using Cluster.Containers.Files;
using Cluster.Containers.Mounts;
using Cluster.Containers.Spec;
using Cluster.Containers.Wire.Tasks;
using Cluster.Model.States;
using Grpc.Core;
using Microsoft.Win32.SafeHandles;
using Status = Cluster.Containers.Wire.Tasks.Status;

namespace Cluster.Containers.Runtime;

/// <summary>Runs users' exec commands in running containers.</summary>
internal sealed class CommandRunner(
    ContainerdClient client, TaskCalls tasks, EtcFiles files, Cgroups cgroups, AppArmor appArmor, TimeProvider timeProvider)
{
    private const uint HangUp = 1;
    private const int PartBytes = 32 * 1024;

    /// <summary>How long a cancelled command has to exit after it was signalled.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    /// <summary>How long to wait after the command's exit for further output from processes that it started.</summary>
    private static readonly TimeSpan LastWords = TimeSpan.FromSeconds(1);

    public async Task<int> RunAsync(TaskId taskId, ExecPlan plan, IExecClient person, CancellationToken ct)
    {
        string name = EtcFiles.CommandPrefix + RandomNumberGenerator.GetHexString(16, lowercase: true);
        ExtraProcess process = new(client, tasks, cgroups, timeProvider, taskId, name);
        if (await tasks.GetAsync(taskId.ToString(), ct) is not { Status: Status.Running } container || await process.FirstAsync(ct) is not { } first)
            throw new RuntimeException($"the container of task {taskId} is not running", IsTemporary: true);

        if (plan.ListsProcesses)
        {
            string table = plan.Command.IsEmpty
                ? ProcessTable.Read(cgroups.Processes(taskId))
                : await ProcessTable.ReadByPsAsync(plan.Command, cgroups.Processes(taskId), ct);
            foreach (byte[] part in Encoding.UTF8.GetBytes(table).Chunk(PartBytes))
                await person.WriteAsync(ContainerStream.Stdout, part, ct);
            return 0;
        }

        OciProcess command = CommandOf(plan, first.Process, first.Groups, (int)container.Pid);
        await appArmor.RestoreAsync(command.ApparmorProfile, ct);
        using ProcessPipes pipes = new(files.Pipes(taskId, name), plan.IsInteractive, hasErrors: plan.Terminal is null);
        int pid;
        try
        {
            pid = await process.StartAsync(command, pipes.StdinPath, pipes.StdoutPath, pipes.StderrPath, ct);
        }
        catch (RpcException e) when (!ct.IsCancellationRequested && !ContainerdFailure.IsUnavailable(e))
        {
            if (await process.EndAsync(mayRun: true)) pipes.Delete();
            string reason = ContainerdFailure.Essence(e.Status.Detail);
            await person.WriteAsync(ContainerStream.Stderr, Encoding.UTF8.GetBytes(reason + "\n"), ct);
            return ProgramExit.OfFailedProgram(reason);
        }

        pipes.Connected();
        int? exitCode = null;
        try
        {
            return (exitCode = await ServeAsync(process, pipes, plan, person, ct)).Value;
        }
        finally
        {
            _ = LeaveAsync(process, pipes, pid, mayRun: exitCode is null); // deals with every failure itself; nobody has to wait for it
        }
    }

    /// <summary>
    /// Terminates the exec commands left by an agent that was killed; no client can reach them any more.
    /// </summary>
    public async Task EndLeftAsync(TaskId taskId)
    {
        foreach (string name in files.CommandsWithPipes(taskId))
        {
            if (!await new ExtraProcess(client, tasks, cgroups, timeProvider, taskId, name).EndAsync(mayRun: true)) continue;
            foreach (string pipe in Directory.GetFiles(files.PathOf(taskId), name + ".*")) File.Delete(pipe);
        }
    }

    private static OciProcess CommandOf(ExecPlan plan, OciProcess first, IReadOnlyList<string> groups, int pid)
    {
        OciProcess command = first with
        {
            Args = plan.Command,
            Terminal = plan.Terminal is not null,
            Cwd = plan.WorkingDirectory.Length > 0 ? plan.WorkingDirectory : first.Cwd,
            Env = ProcessEnvironment.Add(first.Env, plan.Terminal is not null ? ["TERM=xterm", .. plan.Env] : plan.Env),
        };
        if (plan.User.Length == 0) return command;
        using SafeFileHandle root = Interop.OpenDirectoryPath($"/proc/{pid}/root");
        ResolvedUser user = UserLookup.ReadFrom(root).Resolve(plan.User, groups);
        return command with
        {
            User = OciUser.Of(user),
            Capabilities = OciCapabilities.Of(user.Uid, first.Capabilities.Bounding),
        };
    }

    /// <summary>Serves the command until it has exited and all its output is delivered.</summary>
    private async Task<int> ServeAsync(ExtraProcess process, ProcessPipes pipes, ExecPlan plan, IExecClient person, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Printing printing = new(person);
        Task typed = pipes.TypeAsync(process, person, ending.Token);
        Task printed = Task.WhenAll(
            printing.CopyAsync(pipes.Stdout, ContainerStream.Stdout, ending.Token),
            pipes.Stderr is { } errors ? printing.CopyAsync(errors, ContainerStream.Stderr, ending.Token) : Task.CompletedTask);
        try
        {
            if (plan.Terminal is { } size) await ResizeAsync(process, size, ct);
            Task<int> ended = process.WaitAsync(ending.Token);
            if (await Task.WhenAny(ended, printed) == printed) await printed; // whoever took the output has gone, if that failed
            int exitCode = await ended;
            while (!printed.IsCompleted && printing.HasMore()) await Task.WhenAny(printed, Task.Delay(LastWords, timeProvider, ct));
            if (printed.IsCompleted) await printed;
            return exitCode;
        }
        finally
        {
            await ending.CancelAsync();
            await Task.WhenAll(typed, printed).ContinueWith(
                static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        }
    }

    /// <summary>
    /// Ignores failure: a short command may already have exited, and its output and exit code are still valid.
    /// </summary>
    private static async Task ResizeAsync(ExtraProcess process, TerminalSize size, CancellationToken ct)
    {
        try
        {
            await process.ResizeAsync(size, ct);
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            // If containerd is down, waiting for the command reports that.
        }
    }

    private async Task LeaveAsync(ExtraProcess process, ProcessPipes pipes, int pid, bool mayRun)
    {
        if (mayRun)
        {
            process.SignalFamily(pid, HangUp);
            using CancellationTokenSource timeout = new(Grace, timeProvider);
            try
            {
                await process.WaitAsync(timeout.Token);
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
            {
                process.SignalFamily(pid, TaskCalls.KillSignal);
            }
        }

        if (await process.EndAsync(mayRun)) pipes.Delete();
    }

    /// <summary>Copies output, and tracks whether any was written recently or is still in transit.</summary>
    private sealed class Printing(IExecClient person)
    {
        private int _busy, _parts, _seen = -1;

        public async Task CopyAsync(Stream from, ContainerStream stream, CancellationToken ct)
        {
            byte[] part = new byte[PartBytes];
            for (int count; (count = await from.ReadAsync(part, ct)) > 0;)
            {
                Interlocked.Increment(ref _busy);
                await person.WriteAsync(stream, part.AsMemory(0, count), ct);
                Interlocked.Increment(ref _parts);
                Interlocked.Decrement(ref _busy);
            }
        }

        /// <summary>Returns whether there has been output since the last call.</summary>
        public bool HasMore()
        {
            int parts = Volatile.Read(ref _parts);
            bool hasMore = Volatile.Read(ref _busy) > 0 || parts != _seen;
            _seen = parts;
            return hasMore;
        }
    }
}
