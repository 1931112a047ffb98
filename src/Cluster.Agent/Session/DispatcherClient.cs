using Cluster.Api.Codec;
using Grpc.Core;

namespace Cluster.Agent.Sessions;

/// <summary>
/// Sessions over the cluster's own RPC. Cycles through the managers, follows the lists of managers that they send, and gives up only
/// when all of them say that this node is not theirs. One thread at a time uses it; list updates come from the session's reader.
/// </summary>
public sealed partial class DispatcherClient(DispatcherClientOptions options) : IDispatcherClient
{
    private readonly Lock _lock = new();
    private readonly ManagerRing _ring = new(options.Managers, options.Random);
    private long? _openedAt;

    /// <summary>The managers that would be tried now.</summary>
    public ValueList<string> Managers => Ask(ring => ring.Addresses);

    public async Task<IDispatcherSession> OpenAsync(SessionHello hello, CancellationToken ct)
    {
        TimeSpan delay = _openedAt is { } openedAt ? Ask(ring => ring.Ended(options.TimeProvider.GetElapsedTime(openedAt))) : TimeSpan.Zero;
        _openedAt = null;
        while (true)
        {
            await Task.Delay(delay, options.TimeProvider, ct);
            string manager = Ask(ring => ring.Current);
            try
            {
                IDispatcherSession session = await TryOpenAsync(manager, hello, ct);
                _openedAt = options.TimeProvider.GetTimestamp();
                return session;
            }
            catch (RpcException e) when (!ct.IsCancellationRequested)
            {
                // What a manager cannot tell from the certificate alone may be due to its clock, which somebody sets right.
                bool isGone = e.StatusCode == StatusCode.PermissionDenied;
                delay = Ask(ring => isGone ? ring.Refused() : ring.Failed()) ?? throw Refused(manager, e);
                if (e.StatusCode == StatusCode.FailedPrecondition) options.RenewalWanted?.Invoke();
                LogAttemptFailed(options.Logger, manager, $"{e.StatusCode}: {e.Status.Detail}");
            }
            catch (Exception e) when (e is SessionLostException or CodecException or IOException or InvalidOperationException
                && !ct.IsCancellationRequested)
            {
                delay = Ask(ring => ring.Failed());
                LogAttemptFailed(options.Logger, manager, e.Message);
            }
        }
    }

    private async Task<IDispatcherSession> TryOpenAsync(string manager, SessionHello hello, CancellationToken ct)
    {
        ChannelBase channel = options.OpenChannel(manager);
        CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        DispatcherSession session = new(
            manager, options.NodeId, channel, ending, FollowManagers, identity => options.IdentityWanted?.Invoke(identity), options.TimeProvider);
        try
        {
            await session.OpenAsync(hello, ManagerRing.WelcomePatience);
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            ct.ThrowIfCancellationRequested();
            throw;
        }
    }

    private NodeRefusedException Refused(string manager, RpcException cause)
    {
        LogRefused(options.Logger, options.NodeId, manager, cause.Status.Detail);
        return new NodeRefusedException(
            $"every manager refuses this node ({options.NodeId}): {cause.Status.Detail}. It was removed from the cluster: "
                + "run 'cluster node leave' here and join again", cause);
    }

    private void FollowManagers(ValueList<string> addresses)
    {
        if (Ask(ring => ring.Update(addresses))) options.ManagersChanged?.Invoke(addresses);
        }

    private T Ask<T>(Func<ManagerRing, T> question)
    {
        lock (_lock) return question(_ring);
    }
}
