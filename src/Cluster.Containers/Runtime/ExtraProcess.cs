using System.Text.Json;
using Cluster.Containers.Containerd;
using Cluster.Containers.Spec;
using Cluster.Containers.Wire.Containers;
using Cluster.Containers.Wire.Tasks;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace Cluster.Containers.Runtime;

/// <summary>
/// An additional process in a container, identified by a name that is unique there. Connection errors pass through as
/// RpcException.
/// </summary>
internal sealed class ExtraProcess(ContainerdClient client, TaskCalls tasks, Cgroups cgroups, TimeProvider timeProvider, TaskId taskId, string name)
{
    private const string SpecType = "types.containerd.io/opencontainers/runtime-spec/1/Process";

    /// <summary>The shim waits up to 10 s for other processes that hold the output open.</summary>
    private static readonly TimeSpan EndingTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(250);

    private readonly string _containerId = taskId.ToString();

    /// <summary>
    /// Returns the spec of the container's first process, and the groups added to every user. Null if there is no
    /// container.
    /// </summary>
    public async Task<(OciProcess Process, IReadOnlyList<string> Groups)?> FirstAsync(CancellationToken ct)
    {
        try
        {
            Container container = (await client.Containers.GetAsync(new GetContainerRequest { Id = _containerId }, cancellationToken: ct)).Container;
            using JsonDocument spec = JsonDocument.Parse(container.Spec.Value.Memory);
            return (
                spec.RootElement.GetProperty("process").Deserialize(OciSpecContext.Default.OciProcess)!,
                [.. container.Labels.Keys.Where(static label => label.StartsWith(ContainerLabels.Group, StringComparison.Ordinal))
                    .Select(static label => label[ContainerLabels.Group.Length..])]);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            return null;
        }
    }

    /// <summary>
    /// Starts the process and returns its pid. A process of the same name left by a killed agent is terminated first.
    /// </summary>
    /// <param name="process">The process's spec.</param>
    /// <param name="stdin">A file or pipe, like the other streams. Empty if there is none.</param>
    /// <param name="stdout">Standard output; with a terminal, all output.</param>
    /// <param name="stderr">Standard error, if there is no terminal.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task<int> StartAsync(OciProcess process, string stdin, string stdout, string stderr, CancellationToken ct)
    {
        ExecProcessRequest request = new()
        {
            ContainerId = _containerId, ExecId = name, Stdin = stdin, Stdout = stdout, Stderr = stderr, Terminal = process.Terminal,
            Spec = new Any { TypeUrl = SpecType, Value = UnsafeByteOperations.UnsafeWrap(process.ToJson()) },
        };
        using GraceCancellation lingering = new(timeProvider, ct);
        try
        {
            await client.Tasks.ExecAsync(request, cancellationToken: lingering.Token);
        }
        catch (RpcException e) when (ContainerdFailure.IsAlreadyThere(e))
        {
            await EndAsync(mayRun: true);
            await client.Tasks.ExecAsync(request, cancellationToken: lingering.Token);
        }

        StartRequest start = new() { ContainerId = _containerId, ExecId = name };
        return (int)(await cgroups.Gate.StartAsync(
            _containerId, () => client.Tasks.StartAsync(start, cancellationToken: lingering.Token).ResponseAsync,
            lingering.Token)).Pid;
    }

    /// <summary>Waits for the process to exit, also across a restart of containerd, and returns its exit code.</summary>
    public async Task<int> WaitAsync(CancellationToken ct)
    {
        WaitRequest request = new() { ContainerId = _containerId, ExecId = name };
        while (true)
        {
            try
            {
                return (int)(await client.Tasks.WaitAsync(request, cancellationToken: ct)).ExitStatus;
            }
            catch (RpcException e) when (!ct.IsCancellationRequested && ContainerdFailure.IsUnavailable(e))
            {
                await Task.Delay(RetryPeriod, timeProvider, ct);
            }
        }
    }

    public async Task ResizeAsync(TerminalSize size, CancellationToken ct)
    {
        ResizePtyRequest request = new() { ContainerId = _containerId, ExecId = name, Width = (uint)size.Columns, Height = (uint)size.Rows };
        await client.Tasks.ResizePtyAsync(request, cancellationToken: ct);
    }

    /// <summary>The shim keeps the process's input open until this is called.</summary>
    public async Task CloseInputAsync(CancellationToken ct) =>
        await client.Tasks.CloseIOAsync(new CloseIORequest { ContainerId = _containerId, ExecId = name, Stdin = true }, cancellationToken: ct);

    /// <summary>
    /// Signals the process and its children, as it leads its own process group. Does so only if the pid is in the
    /// task's cgroup, since a containerd in another pid namespace reports different pids.
    /// </summary>
    public void SignalFamily(int pid, uint signal)
    {
        if (pid > 1 && cgroups.Holds(taskId, pid)) Interop.Kill(-pid, (int)signal);
    }

    /// <summary>
    /// Terminates the process and deletes it from containerd. Returns false if containerd does not answer.
    /// </summary>
    public async Task<bool> EndAsync(bool mayRun)
    {
        using CancellationTokenSource timeout = new(EndingTimeout, timeProvider);
        try
        {
            KillRequest kill = new() { ContainerId = _containerId, ExecId = name, Signal = TaskCalls.KillSignal };
            if (mayRun && await tasks.KillAsync(kill, timeout.Token)) await WaitAsync(timeout.Token);
            await client.Tasks.DeleteProcessAsync(
                new DeleteProcessRequest { ContainerId = _containerId, ExecId = name }, cancellationToken: timeout.Token);
            return true;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            return e is RpcException gone && ContainerdFailure.IsNotFound(gone);
        }
    }
}
