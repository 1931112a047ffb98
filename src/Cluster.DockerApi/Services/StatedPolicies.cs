using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.DockerApi.Services;

/// <summary>
/// Finds out whether a client has asked for <c>stop-first</c> or <c>pause</c>. An inspected service always shows both
/// fields, so a value that comes back unchanged says nothing new.
/// </summary>
internal static class StatedPolicies
{
    /// <param name="spec">What was read from the body.</param>
    /// <param name="present">The spec that an update replaces, or null.</param>
    public static ServiceSpec Mark(ServiceSpec spec, JsonObject body, ServiceSpec? present) =>
        spec with
        {
            Update = Mark(spec.Update, new JsonFields(body).Object("UpdateConfig"), present?.Update),
            Rollback = Mark(spec.Rollback, new JsonFields(body).Object("RollbackConfig"), present?.Rollback),
        };

    private static UpdatePolicy Mark(UpdatePolicy policy, JsonFields json, UpdatePolicy? present)
    {
        bool namesStopFirst = json.Text("Order").Length > 0 && policy.Order == UpdateOrder.StopFirst;
        bool namesPause = json.Text("FailureAction").Length > 0 && policy.FailureAction == UpdateFailureAction.Pause;
        return policy with
        {
            IsStopFirstStated =
                namesStopFirst && present is not { Order: UpdateOrder.StopFirst, IsStopFirstStated: false },
            IsPauseStated =
                namesPause && present is not { FailureAction: UpdateFailureAction.Pause, IsPauseStated: false },
        };
    }
}
