using Cluster.Api.Errors;
using Cluster.Control.StackOperations;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.StackOperations;

/// <summary>Runs the leader's work on a locked stack.</summary>
internal static class LockedWork
{
    /// <summary>Reads a state in which a stack can be locked.</summary>
    public static async Task<StoreSnapshot> ReadForOperationAsync(
        this ManagerEventLoop control,
        string refusal,
        CancellationToken ct
    )
    {
        StoreSnapshot view = await control.ReadForUserAsync(ct);
        return view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth }
            ? view
            : throw FeatureLevels.TooLow(refusal).ToRpcException();
    }

    /// <summary>Cancels the work as soon as the stack is removed, or the lock is lost.</summary>
    /// <exception cref="RpcException">That has happened.</exception>
    public static async Task WhileLockedAsync(
        this ManagerEventLoop control,
        StackRecord locked,
        Func<CancellationToken, Task> work,
        CancellationToken ct
    )
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        ClusterError? lost = null;
        Task watching = control.Committed.WhenAsync(
            view => view.Version >= locked.Meta.Version && (lost = StackLocks.Check(view, locked)) is not null,
            ending.Token
        );
        Task working = work(ending.Token);
        await Task.WhenAny(watching, working);
        await ending.CancelAsync();
        await Task.WhenAll(watching, working).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (lost is null ? working : throw lost.ToRpcException());
    }

    /// <summary>Whether nothing was stored. After a change of leader that is unknown, and the client's retry goes on.</summary>
    public static bool IsRefusal(this RpcException e) =>
        e.StatusCode is not (StatusCode.Unavailable or StatusCode.ResourceExhausted);

    /// <summary>See <see cref="StackLocks.Fail"/>.</summary>
    public static Task GiveUpAsync(
        this ManagerEventLoop control,
        StackRecord locked,
        RpcException cause,
        CancellationToken ct
    ) => control.SubmitAsync(locked.Lock!.Owner, tx => StackLocks.Fail(tx, locked, cause.Status.Detail), ct);
}
