using Cluster.Model.Alerts;

namespace Cluster.Control.Alerts;

/// <summary>
/// Turns problems into the alerts of each receiver, and deletes silences at their end. The manager sends what it has
/// committed (<see cref="AlertDeliveries"/>).
/// </summary>
internal sealed class AlertLoop : IControlLoop
{
    /// <summary>The receivers whose records are up to date, each with the time at which that ends by itself.</summary>
    private readonly SortedDictionary<ReceiverId, ClusterTime?> _planned = [];

    private ClusterTime? _nextWake;

    public void Reset()
    {
        _planned.Clear();
        _nextWake = null;
    }

    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change)
        {
            case { Table: Table.Problems or Table.AlertSilences or Table.Teams }:
                _planned.Clear();
                break;
            case { Table: Table.AlertReceivers, Row: ReceiverRecord receiver }:
                _planned.Remove(receiver.Id);
                break;
            case { Table: Table.Alerts, Row: AlertRecord record }:
                _planned.Remove(record.Key.ReceiverId);
                break;
            default:
                return;
        }

        queue.Other = true;
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (queue.Other || _nextWake <= context.Now)
        {
            bool isComplete = EndSilences(context) && PlanReceivers(context);
            queue.Other = !isComplete;
            _nextWake = _planned
                .Values.Concat(transaction.Silences.Select(static ClusterTime? (silence) => silence.EndsAt))
                .Min();
        }

        return ReconcileResult.Done with
        {
            MoreWork = queue.Other,
            NextWake = _nextWake,
        };
    }

    /// <summary>Like the other steps, it returns false if the budget of the pass has run out.</summary>
    private static bool EndSilences(ReconcileContext context)
    {
        foreach (SilenceRecord silence in context.View.Silences.Where(silence => silence.EndsAt <= context.Now))
        {
            if (!context.HasRoom(1))
            {
                return false;
            }

            context.Delete(silence);
        }

        return true;
    }

    private bool PlanReceivers(ReconcileContext context)
    {
        ProblemGroups? problems = null;
        foreach (ReceiverRecord receiver in context.View.Receivers.Where(static receiver => receiver.GetsAlerts))
        {
            bool isUpToDate =
                _planned.TryGetValue(receiver.Id, out ClusterTime? until) && (until is null || until > context.Now);
            if (isUpToDate)
            {
                continue;
            }

            _planned.Remove(receiver.Id);
            if (!context.HasRoom(1) || !DropExpired(receiver, context))
            {
                return false;
            }

            problems ??= new ProblemGroups(context.View);
            AlertPlan plan = new(context.View, receiver, problems, context.Now);
            if (!Write(plan, context))
            {
                return false;
            }

            _planned[receiver.Id] = plan.NextWake;
        }

        return true;
    }

    private static bool DropExpired(ReceiverRecord receiver, ReconcileContext context)
    {
        foreach (
            AlertRecord record in context
                .View.AlertsOf(receiver.Id)
                .Where(one => AlertTiming.ExpiresAt(one) <= context.Now)
        )
        {
            if (!context.HasRoom(2))
            {
                return false;
            }

            ReceiverRecord before = context.View.GetReceiver(receiver.Id)!;
            context.Put(
                before,
                before with
                {
                    Status = before.Status with { DroppedTotal = before.Status.DroppedTotal + 1 },
                }
            );
            context.Put(record, record with { Alert = null });
        }

        return true;
    }

    private static bool Write(AlertPlan plan, ReconcileContext context)
    {
        foreach (AlertRecord planned in plan.Records)
        {
            AlertRecord? before = context.View.GetAlert(planned.Key);
            AlertRecord? after = AlertTiming.ForgottenAt(planned) <= context.Now ? null : planned;
            if (before == after)
            {
                continue;
            }

            if (!context.HasRoom(1))
            {
                return false;
            }

            if (after is null)
            {
                context.Delete(planned);
            }
            else
            {
                context.Put(before, after);
            }
        }

        return true;
    }
}
