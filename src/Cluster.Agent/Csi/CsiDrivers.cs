using System.Collections.Concurrent;
using Cluster.Model.Csi;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Csi;

/// <summary>
/// Knows which drivers answer on this node, by probing the socket of each driver task. A node without such tasks does
/// no work. Thread-safe.
/// </summary>
internal sealed partial class CsiDrivers(CsiFiles files, TimeProvider timeProvider, ILogger logger) : IAsyncDisposable
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FirstPeriod = TimeSpan.FromMilliseconds(100), Period = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<TaskId, Watched> _watched = new();

    public event Action? Changed;

    /// <summary>The drivers by name. A controller and a node service in two containers are one driver.</summary>
    public ValueList<CsiDriver> All =>
    [
        .. Sockets().Select(static socket => socket.Driver).OfType<CsiDriver>()
            .GroupBy(static driver => driver.Name, StringComparer.Ordinal).OrderBy(static parts => parts.Key, StringComparer.Ordinal)
            .Select(static parts => (parts.FirstOrDefault(static part => part.NodeHandle.Length > 0) ?? parts.First()) with
            {
                Features = parts.Aggregate(CsiFeatures.None, static (all, part) => all | part.Features),
            })
            .Take(CsiDriver.MaxOnNode),
    ];

    /// <summary>Returns the socket with the driver's node service or controller, or null if none answers.</summary>
    public (CsiSocket Socket, CsiDriver Driver)? Find(string name, bool isOfNode)
    {
        foreach (CsiSocket socket in Sockets())
        {
            if (socket.Driver is { } driver && driver.Name == name && (isOfNode ? driver.NodeHandle.Length > 0 : driver.Has(CsiFeatures.Controller)))
                return (socket, driver);
        }

        return null;
    }

    /// <summary>Begins to probe the socket of a task for which <see cref="CsiFiles.AddDriver"/> was called.</summary>
    public void Watch(TaskId task)
    {
        if (_watched.ContainsKey(task) || files.OpenDriver(task) is not { } socket) return;
        CancellationTokenSource ending = new();
        _watched[task] = new(socket, ending, Task.Run(() => ProbeAsync(task, socket, ending.Token), CancellationToken.None));
    }

    public async Task ForgetAsync(TaskId task)
    {
        if (!_watched.TryRemove(task, out Watched? watched)) return;
        await watched.Ending.CancelAsync();
        await Task.WhenAny(watched.Probing);
        watched.Socket.Dispose();
        watched.Ending.Dispose();
        Changed?.Invoke();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TaskId task in _watched.Keys) await ForgetAsync(task);
    }

    private IEnumerable<CsiSocket> Sockets() => _watched.ToArray().OrderBy(static one => one.Key).Select(static one => one.Value.Socket);

    private async Task ProbeAsync(TaskId task, CsiSocket socket, CancellationToken ct)
    {
        const int Patience = 10;
        for (int failures = 0; ;)
        {
            CsiDriver? before = socket.Driver;
            string? problem = await socket.ProbeAsync(
                new CallOptions(deadline: timeProvider.GetUtcNow().UtcDateTime + ProbeTimeout, cancellationToken: ct));
            ct.ThrowIfCancellationRequested();
            failures = problem is null ? 0 : Math.Min(failures, Patience) + 1;
            if (problem is not null && (before is not null || failures == Patience)) LogSilent(logger, task, problem);
            if (socket.Driver is { } found && before is null) LogFound(logger, found.Name, found.Version, task);
            if (socket.Driver != before) Changed?.Invoke();
            await Task.Delay(problem is null ? Period : BackOff.After(failures, FirstPeriod, Period), timeProvider, ct);
        }
    }

    private sealed record Watched(CsiSocket Socket, CancellationTokenSource Ending, Task Probing);

    [LoggerMessage(Level = LogLevel.Information, Message = "the CSI driver {Driver} {Version} is running in task {TaskId}")]
    private static partial void LogFound(ILogger logger, string driver, string version, TaskId taskId);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the CSI driver in task {TaskId} cannot be used: {Reason}")]
    private static partial void LogSilent(ILogger logger, TaskId taskId, string reason);
}
