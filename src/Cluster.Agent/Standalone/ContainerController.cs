using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Local;

/// <summary>
/// Has one container of this machine: does what <see cref="ContainerLife"/> says, one step at a time, and cuts a step off when something else is
/// to be done. Every change is on the disk before anybody sees it.
/// </summary>
internal sealed partial class ContainerKeeper(
    LocalContainer container, LocalContainerOptions options, LocalContainerFiles files, SharedNetworks networks, LocalEvents events)
{
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private LocalContainer _container = container;
    private StopOptions? _stopping;
    private TaskCompletionSource _changed = New();
    private int _readers;
    private AttachedPeople _people = new(), _leaving = new(), _hearing = new();
    private Task? _carrying;

    public LocalContainer Container
    {
        get
        {
            lock (_lock) return _container;
        }
    }

    /// <summary>Who is with it until it has ended and stays so. They are there before it is started, too.</summary>
    public AttachedPeople People
    {
        get
        {
            lock (_lock) return _people;
        }
    }

    /// <summary>How often it has ended and stayed so, since this process has it.</summary>
    public int Ends { get; private set; }

    /// <summary>Nothing of it is left.</summary>
    public bool IsGone { get; private set; }

    private ClusterTime Now => ClusterTime.FromUtc(options.TimeProvider.GetUtcNow());

    /// <summary>Until it is gone.</summary>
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

    /// <summary>What somebody wants of it.</summary>
    /// <param name="change">Of what it is now.</param>
    /// <param name="stopping">How it is to be stopped, also when that is under way; null: as was said before.</param>
    /// <exception cref="RuntimeException">The change cannot be stored: all is as before.</exception>
    public void Change(Func<LocalContainer, LocalContainer> change, StopOptions? stopping = null)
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
            throw new RuntimeException($"what is to become of container {Container.Name} cannot be stored: {e.Message}", IsTemporary: true, e);
        }
    }

    /// <summary>Whatever happens to it goes on.</summary>
    public void Rename(string name) => Change(container => container with { Spec = container.Spec with { Name = name } });

    /// <summary>Completes when it is so, or nothing of it is left.</summary>
    public async Task<LocalContainer> UntilAsync(Func<LocalContainer, bool> isSo, CancellationToken ct)
    {
        while (true)
        {
            LocalContainer container;
            Task changed;
            lock (_lock) (container, changed) = (_container, _changed.Task);
            if (IsGone || isSo(container)) return container;
            await changed.WaitAsync(ct);
        }
    }

    /// <summary>Its log stays until this is disposed of.</summary>
    public IDisposable Read()
    {
        lock (_lock) _readers++;
        return new Reading(this);
    }

    private (LocalStep Step, Task Changed) Next()
    {
        lock (_lock) return (_container.Next(_stopping, Now), _changed.Task);
    }

    /// <summary>Under the lock.</summary>
    private void Become(LocalContainer next)
    {
        if (IsGone || next == _container) return;
        if (next.Lasting != _container.Lasting) Store(next);
        if (_container.IsAlive && !next.IsAlive)
        {
            Ends++;
            (_leaving, _people) = (_people, new AttachedPeople());
        }

        foreach (LocalAction action in ContainerLife.Between(_container, next)) events.Tell(action, next);
        _container = next;
        Tell();
    }

    private void Store(LocalContainer next)
    {
        try
        {
            files.Write(next);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException
            && next.Status is { IsStopped: true } or { State: LocalState.Removing })
        {
            // It ends all the same: it may be what fills the disk.
        }
    }

    private void Tell()
    {
        _changed.TrySetResult();
        _changed = New();
    }

    /// <summary>Never throws. What was cut off is found out again.</summary>
    private async Task PerformAsync(LocalStep step, CancellationToken ct)
    {
        try
        {
            await DoAsync(step, ct);
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            // Something else is to be done.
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
                using (CancellationTokenSource patience = new(clear.Patience, options.TimeProvider)) await FinishAsync(patience.Token, ct);
                await networks.DetachLocalAsync(id, isRemoved: false, ct);
                lock (_lock) Become(_container.Cleared());
                break;
            case LocalStep.Remove remove:
                await RemoveAsync(remove.Patience, ct);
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
        LocalContainer container = Container;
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

    /// <summary>Beside the steps of a run, to its last word. Never throws.</summary>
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

    /// <summary>The run is over, and so it is for people, unless it goes on with the next by itself.</summary>
    /// <param name="patience">Ends for who does not take what was printed: the run is not over before they have.</param>
    /// <param name="ct">Cuts it off.</param>
    private async Task FinishAsync(CancellationToken patience, CancellationToken ct)
    {
        await using (patience.Register(_hearing.End)) await options.Runtime.FinishAsync(_container.Id, ct);
        _carrying = null;
        _leaving.End();
    }

    private async Task NoteEndAsync(CancellationToken ct)
    {
        ContainerExit exit = await options.Runtime.WaitAsync(_container.Id, ct);
        lock (_lock) Become(_container.Exited(exit.ExitCode, exit.OutOfMemory, ClusterTime.FromUtc(exit.At)));
    }

    /// <summary>Who follows its log has come to the end when the run is finished.</summary>
    private async Task RemoveAsync(TimeSpan forReaders, CancellationToken ct)
    {
        TaskId id = _container.Id;
        using CancellationTokenSource patience = new(forReaders, options.TimeProvider);
        await FinishAsync(patience.Token, ct);
        _people.End();
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, ct);
        try
        {
            await UntilAsync(_ => _readers == 0, either.Token);
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            // They were told to go on reading what is gone.
        }

        await options.Runtime.RemoveAsync(id, ct);
        await options.Runtime.RemoveLogsAsync(id, ct);
        await networks.DetachLocalAsync(id, isRemoved: true, ct);
        lock (_lock)
        {
            files.Delete(id);
            IsGone = true;
            events.Tell(LocalAction.Destroy, _container);
            Tell();
        }
    }

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private sealed class Reading(ContainerKeeper keeper) : IDisposable
    {
        public void Dispose()
        {
            lock (keeper._lock)
            {
                keeper._readers--;
                keeper.Tell();
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Step} of container {Name} ({TaskId}) failed, and is tried again: {Reason}")]
    private static partial void LogFailed(ILogger logger, string step, string name, TaskId taskId, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "what container {Name} ({TaskId}) prints reaches nobody any more: {Reason}")]
    private static partial void LogNotCarried(ILogger logger, string name, TaskId taskId, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "what is done with container {Name} failed in a way that was not foreseen")]
    private static partial void LogBroken(ILogger logger, Exception exception, string name);
}
