using Cluster.Model.Doctor;
using Cluster.Model.Validation;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Doctor;

/// <summary>Watches whether this host can start tasks, for the node's description. Thread-safe.</summary>
public sealed partial class TaskObstacleMonitor(IReadOnlyList<IHostChecks> parts, TimeProvider time, ILogger logger)
{
    private const int MaxTextLength = 300;

    private static readonly TimeSpan UsualPeriod = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UnsettledPeriod = TimeSpan.FromSeconds(5);

    private volatile Finding? _obstacle;

    public event Action? Changed;

    /// <summary>Why the node cannot start tasks, in a form that managers accept. Empty if it can.</summary>
    public string Text =>
        _obstacle is { } found
            ? TextRules.Truncate(TextRules.Printable(found.Problem.ReplaceLineEndings(" ")), MaxTextLength)
            : "";

    /// <summary>Whether calls of containerd are likely to fail or hang.</summary>
    public bool IsContainerdAtFault => _obstacle?.Check == Checks.Containerd;

    public async Task RunAsync(CancellationToken ct)
    {
        TaskObstacleState state = new();
        while (true)
        {
            await Task.Delay(state.IsUnsettled ? UnsettledPeriod : UsualPeriod, time, ct);
            try
            {
                state.Add(await SampleAsync(ct));
            }
            catch (Exception e) when (!ct.IsCancellationRequested)
            {
                // The outermost edge: a check that fails is no evidence, and must not end the daemon.
                LogNotChecked(logger, e.Message);
            }

            Publish(state.Obstacle);
        }
    }

    private async Task<Finding?> SampleAsync(CancellationToken ct)
    {
        foreach (IHostChecks part in parts)
        {
            if (await part.FindTaskObstacleAsync(ct) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    private void Publish(Finding? obstacle)
    {
        if (obstacle == _obstacle)
        {
            return;
        }

        _obstacle = obstacle;
        if (obstacle is null)
        {
            LogCleared(logger);
        }
        else
        {
            LogRaised(logger, obstacle.Problem, obstacle.Fix);
        }

        Changed?.Invoke();
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "this node cannot start tasks: {Problem}; to fix it: {Fix}")]
    private static partial void LogRaised(ILogger logger, string problem, string fix);

    [LoggerMessage(Level = LogLevel.Information, Message = "this node can start tasks again")]
    private static partial void LogCleared(ILogger logger);

    [LoggerMessage(Level = LogLevel.Warning, Message = "cannot check whether this node can start tasks: {Reason}")]
    private static partial void LogNotChecked(ILogger logger, string reason);
}
