using Cluster.Backups.Volumes;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Backups.Scheduling;

/// <summary>Prints each line of a job's task once, also if its log has to be read again.</summary>
internal sealed class RunOutput(DaemonConnection daemon, CliContext context, TaskRecord task)
{
    private const string ErrorPrefix = "cluster: ";

    /// <summary>The task's node may be down for good.</summary>
    private static readonly TimeSpan CatchUpTime = TimeSpan.FromSeconds(15);

    private int _outputLines;
    private int _errorLines;
    private bool _wasInterrupted;

    /// <summary>The task's error message, which is not printed.</summary>
    public string? Error { get; private set; }

    /// <summary>Also gets each line of standard output.</summary>
    public Action<string>? OnOutput { get; init; }

    /// <summary>Returns when the task has ended, or the connection is lost.</summary>
    public async Task FollowAsync(CancellationToken ct)
    {
        try
        {
            await ReadAsync(ct);
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            _wasInterrupted = true;
        }
    }

    /// <summary>Prints what an interruption has left out. Call it after the task has ended.</summary>
    public async Task CatchUpAsync(CancellationToken ct)
    {
        if (!_wasInterrupted)
        {
            return;
        }

        using CancellationTokenSource timeout = new(CatchUpTime, context.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            await ReadAsync(either.Token);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            // The job's history tells the result.
        }
    }

    private Task ReadAsync(CancellationToken ct)
    {
        int outputRead = 0;
        int errorsRead = 0;
        return new JobRunner(daemon, context).ReadLogAsync(task, tail: -1, TakeOutput, TakeError, ct);

        void TakeOutput(string line)
        {
            if (++outputRead > _outputLines)
            {
                _outputLines = outputRead;
                context.Output.WriteLine(line);
                OnOutput?.Invoke(line);
            }
        }

        void TakeError(string line)
        {
            if (line.StartsWith(ErrorPrefix, StringComparison.Ordinal))
            {
                Error = line[ErrorPrefix.Length..];
            }
            else if (++errorsRead > _errorLines)
            {
                _errorLines = errorsRead;
                context.Error.WriteLine(line);
            }
        }
    }
}
