using Cluster.Control.Api;
using Cluster.Control.Membership;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Membership;

/// <summary>Runs the <see cref="MembershipLoop"/> periodically while this manager leads and the group is not settled.</summary>
internal sealed partial class MembershipReconciler(
    RaftHost raft, ManagerEventLoop control, TimeProvider timeProvider, ILogger<MembershipReconciler> logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(200);

    private MembershipStep? _lastStep;

    public async Task RunAsync(CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(Period, timeProvider, ct);
            Task moved = control.Leadership.Next, changed = control.Committed.Next;
            if (!control.IsLeading)
            {
                await moved.WaitAsync(ct);
                continue;
            }

            if (MembershipPlan.IsSettled(control.Committed.Current, raft.Membership))
            {
                await Task.WhenAny(moved, changed).WaitAsync(ct);
                continue;
            }

            MembershipStep? step = await raft.AskAsync(core => MembershipLoop.Run(core, control.Leadership.Current, control.Committed.Current), ct);
            if (step is null) continue;
            if (step != _lastStep) LogStep(logger, step);
            _lastStep = step;
            if (step is MembershipStep.Release release)
                await control.PostAsync(() => control.Core.Submit("members", tx => ManagerCommands.Release(tx, release.Node, release.Member)), ct);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Raft membership change: {Step}")]
    private static partial void LogStep(ILogger logger, MembershipStep step);
}
