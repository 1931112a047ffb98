using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Controls one standalone container: runs the steps that <see cref="ContainerStateMachine"/> returns, one at a time,
/// and cancels a step when a different one is due. Every change is on disk before it becomes visible.
/// </summary>
internal sealed partial class ContainerController(
    StandaloneContainer container, StandaloneOptions options, StandaloneContainerStore files, SharedNetworks networks, LocalEvents events)
{
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _networkLock = new(1, 1);
    private StandaloneContainer _container = container;
    private StopOptions? _stopping;
    private TaskCompletionSource _changed = New();
    private int _readers;
    private AttachedClients _people = new(), _leaving = new(), _hearing = new();
    private Task? _carrying;

    public StandaloneContainer Container
    {
        get
        {
            lock (_lock) return _container;
        }
    }

    /// <summary>
    /// The clients attached until the container exits without a restart. They can attach before it starts.
    /// </summary>
    public AttachedClients People
    {
        get
        {
            lock (_lock) return _people;
        }
    }

    /// <summary>How often the container has exited without a restart since this process started.</summary>
    public int Ends { get; private set; }

    /// <summary>How often the container has exited since this process started, with or without a restart.</summary>
    public int Exits { get; private set; }

    /// <summary>The container has been removed completely.</summary>
    public bool IsGone { get; private set; }

    private ClusterTime Now => ClusterTime.FromUtc(options.TimeProvider.GetUtcNow());

    /// <summary>Runs until the container has been removed.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        while (!IsGone)
        {
            LocalStep step = Next().Step;
            using CancellationTokenSource turn = CancellationTokenSource.CreateLinkedTokenSource(ct);
            if (step is LocalStep.Watch or LocalStep.Stop && Container.Spec.HasPipes) _carrying ??= CarryAsync(ct);
            Task working = PerformAsync(step, turn.Token);
            while (!working.IsCompleted)
            {
                (LocalStep next, Task changed) = Next();
                if (next != step) break;
                await Task.WhenAny(working, changed);
            }

            await turn.CancelAsync();
            await working;
            ct.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Applies a requested change to the container.</summary>
    /// <param name="change">Maps the current state to the new one.</param>
    /// <param name="stopping">The stop options, which also apply to a stop in progress. Null keeps the previous
    /// ones.</param>
    /// <exception cref="RuntimeException">The change cannot be stored; nothing has changed.</exception>
    public void Change(Func<StandaloneContainer, StandaloneContainer> change, StopOptions? stopping = null)
    {
        try
        {
            lock (_lock)
            {
                Become(change(_container));
                if (stopping is null || stopping == _stopping) return;
                _stopping = stopping;
                Tell();
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeException($"the desired state of container {Container.Name} cannot be stored: {e.Message}", IsTemporary: true, e);
        }
    }

    /// <summary>
    /// Runs an operation that asks the managers for networks. A container has one such request at a time, so a second
    /// operation would replace the request that the first is waiting for.
    /// </summary>
    public Task<T> WithNetworkLockAsync<T>(Func<StandaloneContainer, Task<T>> operation, CancellationToken ct) =>
        _networkLock.RunAsync(() => operation(Container), ct);

    /// <summary>Renames the container without interrupting the current step.</summary>
    public void Rename(string name) => Change(container => container with { Spec = container.Spec with { Name = name } });

    /// <summary>Completes when the condition holds or the container has been removed.</summary>
    public async Task<StandaloneContainer> UntilAsync(Func<StandaloneContainer, bool> isSo, CancellationToken ct)
    {
        while (true)
        {
            StandaloneContainer container;
            Task changed;
            lock (_lock) (container, changed) = (_container, _changed.Task);
            if (IsGone || isSo(container)) return container;
            await changed.WaitAsync(ct);
        }
    }

    /// <summary>Keeps the container's log until the result is disposed.</summary>
    public IDisposable Read()
    {
        lock (_lock) _readers++;
        return new Reading(this);
    }

    private (LocalStep Step, Task Changed) Next()
    {
        lock (_lock) return (_container.Next(_stopping, Now), _changed.Task);
    }

    /// <summary>The caller must hold the lock.</summary>
    private void Become(StandaloneContainer next)
    {
        if (IsGone || next == _container) return;
        if (next.Lasting != _container.Lasting) Store(next);
        if (_container.IsAlive && !next.IsAlive)
        {
            Ends++;
            (_leaving, _people) = (_people, new AttachedClients());
        }

        if (_container.Status.State == LocalState.Running && next.Status.State != LocalState.Running) Exits++;
        foreach (LocalAction action in ContainerStateMachine.Between(_container, next)) events.Tell(action, next);
        _container = next;
        Tell();
    }

    private void Store(StandaloneContainer next)
    {
        try
        {
            files.Write(next);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException
            && next.Status is { IsStopped: true } or { State: LocalState.Removing })
        {
            // Stop or remove the container anyway: it may be what fills the disk.
        }
    }

    private void Tell()
    {
        _changed.TrySetResult();
        _changed = New();
    }

    /// <summary>Never throws. The result of a cancelled step is discovered again later.</summary>
    private async Task PerformAsync(LocalStep step, CancellationToken ct)
    {
        try
        {
            await DoAsync(step, ct);
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            // A different step is due.
        }
        catch (Exception e) // the edge: a container must not end the others
        {
            LogFailed(options.Logger, step.GetType().Name, Container.Name, Container.Id, e.Message);
            if (e is not RuntimeException) LogBroken(options.Logger, e, Container.Name);
            await PauseAsync(ct);
        }
    }

    private Task PauseAsync(CancellationToken ct) => Task.Delay(RetryPeriod, options.TimeProvider, ct).ContinueWith(
        static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    private async Task DoAsync(LocalStep step, CancellationToken ct)
    {
        TaskId id = _container.Id;
        switch (step)
        {
            case LocalStep.Start:
                await StartAsync(ct);
                break;
            case LocalStep.Watch:
                await WatchAsync(ct);
                break;
            case LocalStep.Stop stop:
                await options.Runtime.StopAsync(id, stop.Options, ct);
                await NoteEndAsync(ct);
                break;
            case LocalStep.Clear clear:
                using (CancellationTokenSource timeout = new(clear.Timeout, options.TimeProvider)) await FinishAsync(timeout.Token, ct);
                await networks.DetachLocalAsync(id, isRemoved: false, ct);
                lock (_lock) Become(_container.Cleared());
                break;
            case LocalStep.Remove remove:
                await RemoveAsync(remove.Timeout, ct);
                break;
            case LocalStep.Pause pause:
                TimeSpan left = pause.Until - Now;
                if (left > TimeSpan.Zero) await Task.Delay(left, options.TimeProvider, ct);
                break;
            default:
                await Task.Delay(Timeout.InfiniteTimeSpan, options.TimeProvider, ct);
                break;
        }
    }

    private async Task StartAsync(CancellationToken ct)
    {
        await _files.WaitAsync(ct);
        StandaloneContainer container = Container;
        try
        {
            NetworkSandbox network = await networks.AttachLocalAsync(container, ct);
            Health = await options.Runtime.PrepareAsync(container.PlanIn(network), ct);
            int pid = await options.Runtime.StartAsync(container.Id, ct);
            lock (_lock)
            {
                Become(_container.Started(pid, network.Addresses, Now, isChecked: Health is not null)
                    .Attached(container.Places, network.Addresses));
            }
        }
        catch (Exception e) when (e is RuntimeException or IOException or UnauthorizedAccessException)
        {
            lock (_lock) Become(_container.StartFailed(e.Message, Now));
        }
        finally
        {
            _files.Release();
        }
    }

    /// <summary>
    /// Forwards the input and output of a run, concurrently with its steps, until the output ends. Never throws.
    /// </summary>
    private async Task CarryAsync(CancellationToken ct)
    {
        try
        {
            await options.Runtime.CarryAsync(_container.Id, _hearing = People, ct);
        }
        catch (Exception e) when (e is RuntimeException or OperationCanceledException)
        {
            if (!ct.IsCancellationRequested) LogNotCarried(options.Logger, Container.Name, Container.Id, e.Message);
        }
    }

    /// <summary>Finishes the run and disconnects its clients, unless the container restarts automatically.</summary>
    /// <param name="timeout">Disconnects clients that do not read their output; the run cannot finish until they
    /// have.</param>
    /// <param name="ct">Cancels the operation.</param>
    private async Task FinishAsync(CancellationToken timeout, CancellationToken ct)
    {
        await using (timeout.Register(_hearing.End)) await options.Runtime.FinishAsync(_container.Id, ct);
        _carrying = null;
        _hearing.EndRun();
        _leaving.End();
    }

    private async Task NoteEndAsync(CancellationToken ct)
    {
        ContainerExit exit = await options.Runtime.WaitAsync(_container.Id, ct);
        lock (_lock) Become(_container.Exited(exit.ExitCode, exit.OutOfMemory, ClusterTime.FromUtc(exit.At), exit.Eviction));
    }

    /// <summary>Finishes the run first, so that log followers reach the end of the log.</summary>
    private async Task RemoveAsync(TimeSpan forReaders, CancellationToken ct)
    {
        TaskId id = _container.Id;
        using CancellationTokenSource timeout = new(forReaders, options.TimeProvider);
        await FinishAsync(timeout.Token, ct);
        _people.End();
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            await UntilAsync(_ => _readers == 0, either.Token);
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            // The readers took too long; the log is removed anyway.
        }

        await options.Runtime.RemoveAsync(id, ct);
        if (!Container.RemovesVolumes) await options.Runtime.KeepVolumesAsync(id, ct);
        await options.Runtime.RemoveLogsAsync(id, ct);
        if (Container.RemovesVolumes) await RemoveVolumesAsync(ct);
        await networks.DetachLocalAsync(id, isRemoved: true, ct);
        lock (_lock)
        {
            files.Delete(id);
            IsGone = true;
            events.Tell(LocalAction.Destroy, _container);
            Tell();
        }
    }

    /// <summary>Volumes that another container uses are kept.</summary>
    private async Task RemoveVolumesAsync(CancellationToken ct)
    {
        foreach (string name in Container.AnonymousVolumes)
        {
            try
            {
                await options.Volumes.RemoveAsync(name, ct);
                events.Tell(ObjectEvent.OfVolume("destroy", name, Labels.Empty));
            }
            catch (RuntimeException e) when (!e.IsTemporary)
            {
                // Another container uses the volume, or this one never ran.
            }
        }
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private sealed class Reading(ContainerController controller) : IDisposable
    {
        public void Dispose()
        {
            lock (controller._lock)
            {
                controller._readers--;
                controller.Tell();
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Step} of container {Name} ({TaskId}) failed; clusterd will retry: {Reason}")]
    private static partial void LogFailed(ILogger logger, string step, string name, TaskId taskId, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "clusterd stopped forwarding the output of container {Name} ({TaskId}): {Reason}")]
    private static partial void LogNotCarried(ILogger logger, string name, TaskId taskId, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "an operation on container {Name} failed unexpectedly")]
    private static partial void LogBroken(ILogger logger, Exception exception, string name);
}
