using Cluster.Control.Api;
using Cluster.Control.Orchestrator;
using Cluster.Control.Releases;

namespace Cluster.Control.Production;

/// <summary>Decides which deployments save the stack's volumes without being asked to. Pure.</summary>
public static class MigrationSnapshots
{
    /// <summary>Whether the deployment would run a migration on the data of an earlier release, in a production cluster.</summary>
    public static bool IsNeeded(StoreSnapshot view, DeployOrder order, IIdSource ids)
    {
        if (!ProductionDefaults.AreOn(view) || order.Snapshot is not null)
        {
            return false;
        }

        StackSpec stack = order.Spec;
        string[] migrations =
        [
            .. stack.Services.Where(one => Migrations.IsOne(stack, one)).Select(static one => one.Name),
        ];
        if (migrations.Length == 0 || view.FindStackByName(stack.Name) is not { CloneInfo: null } present)
        {
            return false;
        }

        // A client that asks again finds its own lock, or its own release.
        bool isUnderWay =
            present.Lock?.Request == order.Request || ReleaseRequests.Find(view, present, order.Request) is not null;
        if (isUnderWay && !order.Request.IsNone)
        {
            return true;
        }

        WorkingTransaction trial = new(view, view.Time);
        Result<StackDeployment> planned = order.Apply(trial, ids);
        if (!planned.IsOk || present.AwaitsFirstDeployment)
        {
            return false;
        }

        return planned.Value.Changes.Count > 0 && migrations.Any(name => WillRun(trial, name));
    }

    private static bool WillRun(StoreView planned, string name) =>
        planned.FindServiceByName(name) is { } migration && !Migrations.HasCompleted(planned, migration);
}
