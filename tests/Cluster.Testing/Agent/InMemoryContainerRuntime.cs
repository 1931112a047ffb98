using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Cluster.Agent.Runtime;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Testing.Agent;

/// <summary>
/// <see cref="ILocalRuntime"/> on a <see cref="SimulatedMachine"/>, for tests of asynchronous shells. A container whose command is
/// <c>exit N</c> ends at once with that code; <c>print TEXT</c> logs the text and goes on; <c>shout</c> prints in capitals what people type, and the
/// size of their terminal, until they have typed all; every other one runs until it is stopped. Only <c>shout</c> runs beside others.
/// Safe for any thread.
/// </summary>
public sealed class InMemoryContainerRuntime(SimulatedMachine machine, TimeProvider timeProvider) : ILocalRuntime
{
    private const string Shout = "shout";

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<TaskId, ConcurrentDictionary<string, byte[]>> _archives = new();
    private TaskCompletionSource _changed = New();

    /// <summary>Called before every operation with its name and task; what it throws, the operation throws, and while it waits, it waits.</summary>
    public Func<string, TaskId, CancellationToken, Task>? Interfere { get; set; }

    /// <summary>After every change, under the lock.</summary>
    public event Action? Changed;

    public async Task<HealthCheckConfig?> PrepareAsync(ContainerPlan plan, CancellationToken ct)
    {
        await BeginAsync("prepare", plan.TaskId, ct);
        HealthCheckConfig? health = null;
        Change(() => health = machine.Prepare(plan));
        return health;
    }

    public async Task<int> StartAsync(TaskId taskId, CancellationToken ct)
    {
        await BeginAsync("start", taskId, ct);
        int pid = 0;
        Change(() =>
        {
            bool isFirst = machine.Containers.TryGetValue(taskId, out SimulatedContainer? container) && container.State == RuntimeTaskState.Created;
            pid = machine.Start(taskId);
            if (isFirst) Run(container!);
        });
        return pid;
    }

    public async Task<ContainerExit> WaitAsync(TaskId taskId, CancellationToken ct)
    {
        await BeginAsync("wait", taskId, ct);
        while (true)
        {
            Task changed;
            lock (_lock)
            {
                if (machine.ExitOf(taskId) is { } exit) return exit;
                changed = _changed.Task;
            }

            await changed.WaitAsync(ct);
        }
    }

    /// <summary>Answers as the container's <see cref="SimulatedContainer.Condition"/> says.</summary>
    public async Task<HealthResult> CheckHealthAsync(TaskId taskId, HealthCheckConfig plan, CancellationToken ct)
    {
        await BeginAsync("check", taskId, ct);
        HealthResult result = HealthResult.Healthy;
        Change(() => result = machine.CheckHealth(taskId));
        return result;
    }

    public async Task<int> ExecAsync(TaskId taskId, ExecPlan plan, IExecClient client, CancellationToken ct)
    {
        if (plan.Command is not [Shout]) throw new RuntimeException("no command runs in a simulated container", IsTemporary: false);
        await ShoutAsync(client, ct);
        return 0;
    }

    public async Task CarryAsync(TaskId taskId, IExecClient people, CancellationToken ct)
    {
        SimulatedContainer container;
        lock (_lock) container = machine.Containers[taskId];
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task<ContainerExit> ended = WaitAsync(taskId, ct);
        if (container.Plan.Container.Command is ["print", var text])
            await people.WriteAsync(ContainerStream.Stdout, System.Text.Encoding.UTF8.GetBytes(text + "\n"), ct);
        if (container.Plan.Container.Command is [Shout] && await Task.WhenAny(ShoutAsync(people, ending.Token), ended) != ended)
            Change(() => machine.End(taskId, new ContainerExit(0, timeProvider.GetUtcNow(), OutOfMemory: false)));
        await ended;
        await ending.CancelAsync();
    }

    public async Task ReloadSecretsAsync(TaskId taskId, ValueList<ContainerSecret> files, CancellationToken ct)
    {
        await BeginAsync("refresh files", taskId, ct);
        Change(() => machine.RefreshFiles(taskId, files));
    }

    public async Task StopAsync(TaskId taskId, StopOptions options, CancellationToken ct)
    {
        await BeginAsync("stop", taskId, ct);
        Change(() => machine.End(taskId, new ContainerExit(143, timeProvider.GetUtcNow(), OutOfMemory: false)));
    }

    /// <summary>Whatever the signal is, the process ends of it.</summary>
    public async Task SignalAsync(TaskId taskId, string signal, CancellationToken ct)
    {
        await BeginAsync("signal", taskId, ct);
        Change(() => machine.End(taskId, new ContainerExit(137, timeProvider.GetUtcNow(), OutOfMemory: false)));
    }

    public async Task FinishAsync(TaskId taskId, CancellationToken ct)
    {
        await BeginAsync("finish", taskId, ct);
        Change(() => machine.Finish(taskId, timeProvider.GetUtcNow()));
    }

    public async Task RemoveAsync(TaskId taskId, CancellationToken ct)
    {
        await BeginAsync("remove", taskId, ct);
        Change(() => machine.Remove(taskId, timeProvider.GetUtcNow()));
    }

    public async Task RemoveLogsAsync(TaskId taskId, CancellationToken ct)
    {
        await BeginAsync("remove logs", taskId, ct);
        Change(() => machine.RemoveLogs(taskId));
    }

    public Task PauseAsync(TaskId taskId, CancellationToken ct) => BeginAsync("pause", taskId, ct);

    public Task ResumeAsync(TaskId taskId, CancellationToken ct) => BeginAsync("resume", taskId, ct);

    public Task LimitAsync(TaskId taskId, ResourceRequirements resources, CancellationToken ct) =>
        BeginAsync("limit", taskId, ct);

    /// <summary>That of every image.</summary>
    public Task<ValueList<string>> ReadPortsAsync(string image, CancellationToken ct) => Task.FromResult<ValueList<string>>(["80/tcp"]);

    /// <summary>An image runs <c>serve</c>.</summary>
    public Task<ContainerSize> MeasureFilesAsync(TaskId taskId, CancellationToken ct) => Task.FromResult(new ContainerSize(2_000, 4_000_000));

    public Task<ValueList<string>> ReadProcessAsync(ContainerSpec container, CancellationToken ct) =>
        Task.FromResult<ValueList<string>>([.. container.Command.IsEmpty ? ["serve"] : container.Command, .. container.Args]);

    public Task<ValueList<Mount>> ReadMountsAsync(ContainerPlan plan, CancellationToken ct) => Task.FromResult(plan.Container.Mounts
        .Select(mount => mount.Source.Length > 0 ? mount : mount with { Source = $".anonymous-{plan.TaskId}" })
        .Concat(plan.SharedMounts).ToValueList());

    public Task<ValueList<Mount>> NameVolumesAsync(ContainerPlan plan, CancellationToken ct) => Task.FromResult(plan.Container.Mounts
        .Where(static mount => mount is { Type: MountType.Volume, Source: "", Storage: null })
        .Select(mount => mount with { Source = AnonymousVolume.NameOf(plan.TaskId + mount.Target), VolumeLabels = AnonymousVolume.Labels })
        .ToValueList());

    public Task KeepVolumesAsync(TaskId taskId, CancellationToken ct) => BeginAsync("keep volumes", taskId, ct);

    public Task RefreshNetworkAsync(ContainerPlan plan, CancellationToken ct) => BeginAsync("refresh network", plan.TaskId, ct);

    public async Task<IContainerFiles> OpenFilesAsync(ContainerPlan plan, CancellationToken ct)
    {
        await BeginAsync("open files", plan.TaskId, ct);
        bool isRunning;
        lock (_lock) isRunning = machine.Containers.TryGetValue(plan.TaskId, out SimulatedContainer? container)
            && container.State == RuntimeTaskState.Running;
        return new InMemoryContainerFiles(_archives.GetOrAdd(plan.TaskId, static _ => new()), isRunning);
    }

    /// <summary>Each directory that something was unpacked into.</summary>
    public async Task<IReadOnlyList<FileChange>> CompareFilesAsync(ContainerPlan plan, CancellationToken ct)
    {
        await BeginAsync("compare files", plan.TaskId, ct);
        return [.. (_archives.GetValueOrDefault(plan.TaskId)?.Keys ?? []).Select(static path => new FileChange(path, FileChangeKind.Added))];
    }

    public async Task<IReadOnlyList<RuntimeTask>> ListAsync(CancellationToken ct)
    {
        await BeginAsync("list", default, ct);
        lock (_lock) return machine.List();
    }

    public async Task<IReadOnlyList<TaskUsage>> ReadUsageAsync(CancellationToken ct) =>
    [
        .. (await ListAsync(ct)).Where(task => task.State == RuntimeTaskState.Running)
            .Select(task => new TaskUsage(task.TaskId, timeProvider.GetUtcNow()) { MemoryBytes = 1 << 20, Processes = 2 }),
    ];

    public async IAsyncEnumerable<ContainerLogLine> ReadLogsAsync(TaskId taskId, LogQuery query, [EnumeratorCancellation] CancellationToken ct)
    {
        int next = 0;
        bool isFirst = true;
        while (true)
        {
            ContainerLogLine[] lines;
            Task changed;
            bool isOver;
            lock (_lock)
            {
                IReadOnlyList<ContainerLogLine> log = [.. machine.LogOf(taskId).Where(line => !(line.At > query.Until))];
                if (isFirst && query.Tail >= 0) next = (int)Math.Max(0, log.Count - query.Tail);
                lines = [.. log.Skip(next)];
                (changed, isOver) = (_changed.Task, !query.Follow || !machine.HasContainer(taskId));
            }

            (next, isFirst) = (next + lines.Length, false);
            foreach (ContainerLogLine line in lines)
            {
                if (query.Since is not { } since || line.At >= since) yield return line;
            }

            if (isOver) yield break;
            await changed.WaitAsync(ct);
        }
    }

    /// <summary>Looks at or changes the machine while no operation does.</summary>
    public void Change(Action change)
    {
        lock (_lock)
        {
            change();
            Changed?.Invoke();
            _changed.TrySetResult();
            _changed = New();
        }
    }

    private async Task BeginAsync(string operation, TaskId taskId, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        if (Interfere is { } interfere) await interfere(operation, taskId, ct);
    }

    private static async Task ShoutAsync(IExecClient people, CancellationToken ct)
    {
        await foreach (ExecInput input in people.ReadAsync(ct))
        {
            if (input is ExecInput.End) return;
            string text = input is ExecInput.Resized { Size: var size } ? $"{size.Columns}x{size.Rows}"
                : System.Text.Encoding.UTF8.GetString(((ExecInput.Typed)input).Data.Span).ToUpperInvariant();
            await people.WriteAsync(ContainerStream.Stdout, System.Text.Encoding.UTF8.GetBytes(text), ct);
        }
    }

    private void Run(SimulatedContainer container)
    {
        IReadOnlyList<string> command = container.Plan.Container.Command;
        if (command is ["exit", var code])
            machine.End(
                container.Plan.TaskId,
                new ContainerExit(int.Parse(code, System.Globalization.CultureInfo.InvariantCulture), timeProvider.GetUtcNow(), false));
        if (command is ["print", var text]) machine.Log(
            container.Plan.TaskId, new ContainerLogLine(timeProvider.GetUtcNow(), ContainerStream.Stdout, System.Text.Encoding.UTF8.GetBytes(text)));
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
