using Cluster.Control.Commands;
using Cluster.Control.Members;
using Cluster.Manager.Hosting;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Members;

/// <summary>Runs the <see cref="QuorumTurn"/>s of a manager that leads.</summary>
internal sealed partial class QuorumKeeper(RaftHost raft, ControlThread control, TimeProvider timeProvider, ILogger<QuorumKeeper> logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(200);

    private QuorumStep? _lastStep;

    public async Task RunAsync(CancellationToken ct)
    {
        using PeriodicTimer timer = new(Period, timeProvider);
        while (await timer.WaitForNextTickAsync(ct))
        {
            if (!control.IsLeading) continue;
            QuorumStep? step = await raft.AskAsync(core => QuorumTurn.Run(core, control.Leadership.Current, control.Committed.Current), ct);
            if (step is null) continue;
            if (step != _lastStep) LogStep(logger, step);
            _lastStep = step;
            if (step is QuorumStep.Release release)
                await control.PostAsync(() => control.Core.Submit("members", tx => ManagerCommands.Release(tx, release.Node, release.Member)), ct);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The managers' group changes: {Step}")]
    private static partial void LogStep(ILogger logger, QuorumStep step);
}
