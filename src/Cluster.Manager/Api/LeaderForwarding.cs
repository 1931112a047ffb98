using Cluster.Control.EventLoop;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Model.Time;
using Cluster.Raft;
using Cluster.Rpc.Server;
using Grpc.Core;

namespace Cluster.Manager.Api;

/// <summary>
/// Forwards calls of leader-only methods (<see cref="MethodRule.IsLeaderOnly"/>) to the leader from any manager.
/// </summary>
internal sealed class LeaderForwarding(LeaderClient leader, Authorizer authorizer) : IUnaryInterceptor
{
    public Task<TResponse> AnswerAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> handler)
        where TRequest : class
        where TResponse : class
    {
        if (!MethodRule.Of(method.FullName).IsLeaderOnly) return handler(request, context);
        Caller caller = authorizer.CallerOf(context);
        CallOptions options = new(ForwardedCaller.ToHeaders(caller), cancellationToken: context.CancellationToken);
        return leader.CallAsync(
            invoker => invoker.AsyncUnaryCall(method, null, options, request),
            _ => handler(request, context),
            mayForward: !caller.IsForwarded && !Scopes.GitFollowers.IsSync(context), // another manager would take a sync for root
            context.CancellationToken);
    }
}

/// <summary>
/// Sends a call to the leader, whether that is this manager or another, and retries while leadership moves or the
/// leader is overloaded. It is only for idempotent calls (<c>leader_only</c> in access.proto). Thread-safe.
/// </summary>
internal sealed class LeaderClient(
    Observed<Leadership> leadership, Func<MemberId, string?> addressOf, ManagerChannels channels, TimeProvider timeProvider)
{
    /// <summary>Longer than an election and shorter than the callers' timeout.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(50), LongestDelay = FirstDelay * 8;

    /// <summary>Returns the reason why this manager will never find a leader, or null if it still may.</summary>
    public Func<string?> Rejection { get; init; } = static () => null;

    /// <param name="remote">Makes the call on a remote leader.</param>
    /// <param name="local">Makes the call on this manager when it leads; Unavailable means that it no longer
    /// does.</param>
    /// <param name="mayForward">False for a call that another manager has already forwarded.</param>
    public async Task<TResponse> CallAsync<TResponse>(
        Func<CallInvoker, AsyncUnaryCall<TResponse>> remote, Func<CancellationToken, Task<TResponse>> local, bool mayForward, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource giveUp = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        string failure = NoLeaderException.Text;
        try
        {
            for (TimeSpan delay = FirstDelay; ; delay = delay.DoubledUpTo(LongestDelay))
            {
                Task moved = leadership.Next;
                Leadership now = leadership.Current;
                try
                {
                    if (now.IsHere) return await local(giveUp.Token);
                    if (!mayForward) throw new RpcException(new Status(StatusCode.Unavailable, "this manager is not the leader"));
                    if (!now.Leader.IsNone && addressOf(now.Leader) is { } address)
                    {
                        using AsyncUnaryCall<TResponse> call = remote(channels.To(address).CreateCallInvoker());
                        if (await WaitWhileLeaderAsync(now.Leader, call.ResponseAsync, giveUp.Token)) return await call.ResponseAsync;
                    }
                }
                catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && mayForward)
                {
                    failure = e.Status.Detail;
                }

                await Task.WhenAny(moved, Task.Delay(delay, timeProvider, giveUp.Token));
                giveUp.Token.ThrowIfCancellationRequested();
            }
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled }
            && timeout.IsCancellationRequested && !ct.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, Rejection() ?? failure));
        }
    }

    /// <summary>Waits for a call, or until another manager leads: the connection to a lost machine breaks only seconds later.</summary>
    /// <returns>Whether the call has ended.</returns>
    private async Task<bool> WaitWhileLeaderAsync(MemberId leader, Task call, CancellationToken ct)
    {
        while (!call.IsCompleted)
        {
            Task moved = leadership.Next;
            if (leadership.Current.Leader is { IsNone: false } present && present != leader) return false;
            await Task.WhenAny(call, moved).WaitAsync(ct);
        }

        return true;
    }
}
