using Cluster.Agent.Tasks;
using Cluster.Agent.Volumes;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Hosting;

/// <summary>Lets the daemon wait for the agent's <see cref="FinalSync"/>, and logs how it went. Thread-safe.</summary>
internal sealed partial class FinalSyncRunner(AgentHostOptions options)
{
    /// <summary>The core keeps the time limit itself, unless its event loop is blocked.</summary>
    private static readonly TimeSpan Timeout = FinalSyncLimits.Total + TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource<IReadOnlyList<FinalSyncResult>> _results = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    private volatile bool _isNeeded;

    /// <summary>Whether this node is the primary of a replicated volume. Other nodes shut down without delay.</summary>
    public bool IsNeeded
    {
        get => _isNeeded;
        set => _isNeeded = value;
    }

    public void Ended(IReadOnlyList<FinalSyncResult> results) => _results.TrySetResult(results);

    public async Task RunAsync(Func<AgentEvent, CancellationToken, Task> post, CancellationToken ct)
    {
        if (!IsNeeded)
        {
            return;
        }

        LogBegun(options.Logger);
        using CancellationTokenSource timeout = new(Timeout, options.TimeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        ValueList<string> standaloneVolumes = [.. (options.Others?.Needs ?? []).SelectMany(need => need.Volumes)];
        try
        {
            await post(new AgentEvent.MachineStopping { StandaloneVolumes = standaloneVolumes }, either.Token);
            foreach (FinalSyncResult result in await _results.Task.WaitAsync(either.Token))
            {
                Log(result);
            }
        }
        catch (OperationCanceledException)
        {
            LogAbandoned(options.Logger);
        }
    }

    private void Log(FinalSyncResult result)
    {
        if (result.Outcome == FinalSyncOutcome.Replicated)
        {
            LogReplicated(options.Logger, result.Volume);
            return;
        }

        string reason = result.Outcome switch
        {
            FinalSyncOutcome.StillInUse => "a standalone container or a task that did not stop can still write to it",
            FinalSyncOutcome.NoSnapshot => "this node cannot take a snapshot of it",
            FinalSyncOutcome.NoReplica => "the nodes of all its replicas are down",
            FinalSyncOutcome.NoManagers => "no majority of the managers has responded",
            _ => "no replica has received the snapshot within the time limit",
        };
        LogIncomplete(options.Logger, result.Volume, reason);
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "the machine is shutting down: stopping the tasks with replicated volumes for a final sync"
    )]
    private static partial void LogBegun(ILogger logger);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "volume {Volume}: the final sync is complete, and a replica has all writes"
    )]
    private static partial void LogReplicated(ILogger logger, string volume);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "volume {Volume}: the final sync is incomplete, because {Reason}; "
            + "the data stays on this node, but a failover may lack the latest writes"
    )]
    private static partial void LogIncomplete(ILogger logger, string volume, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "the agent has not finished the final sync of the replicated volumes; "
            + "the data stays on this node, but a failover may lack the latest writes"
    )]
    private static partial void LogAbandoned(ILogger logger);
}
