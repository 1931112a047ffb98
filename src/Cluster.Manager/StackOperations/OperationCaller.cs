using Cluster.Api.Errors;
using Cluster.Manager.Scopes;
using Grpc.Core;

namespace Cluster.Manager.StackOperations;

/// <summary>Who has asked for an operation. It outlives their call, and the leader does nothing that they could not.</summary>
/// <param name="Actor">Named as in the log.</param>
/// <param name="Scope">Null for a caller without a scope.</param>
internal sealed record OperationCaller(string Actor, ScopedCall? Scope = null)
{
    public bool SeesAll => Scope is null;

    public static OperationCaller Of(ServerCallContext context, string actor) =>
        new(actor, context.UserState.Values.OfType<ScopedCall>().FirstOrDefault());

    /// <exception cref="RpcException">A volume is outside the caller's scope.</exception>
    public void RequireAccess(IEnumerable<StackVolume> volumes)
    {
        if (Scope?.Denied(volumes.FirstError(volume => Check(Scope.View, volume))) is { } denied)
        {
            throw denied.ToRpcException();
        }
    }

    /// <exception cref="RpcException">The transaction has written something outside the caller's scope, or exceeds a quota.</exception>
    public void RequireAccess(Store.WorkingTransaction trial)
    {
        if ((Scope?.CheckChanges(trial) ?? Control.Teams.TeamQuotas.Check(trial)) is { } denied)
        {
            throw denied.ToRpcException();
        }
    }

    private static ClusterError? Check(ScopedView view, StackVolume volume)
    {
        bool isForeign = volume.Listed is { } listed && !VolumeLabelCheck.IsOwn(view, listed);
        return isForeign
            ? Denial.Of($"volume {volume.Name} does not belong to these stacks")
            : view.CheckVolume(volume.Name);
    }
}
