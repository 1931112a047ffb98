using Cluster.Api.Codec;
using Cluster.Model.Certificates;
using Cluster.Rpc;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Session;

/// <summary>
/// Opens sessions over the cluster's own RPC. Cycles through the managers, follows the manager lists that they send,
/// and gives up only when all of them reject this node as unknown. One thread at a time uses it; list updates come from
/// the session's reader.
/// </summary>
public sealed partial class DispatcherClient(DispatcherClientOptions options) : IDispatcherClient
{
    private readonly Lock _lock = new();
    private readonly ManagerRemotes _remotes = new(options.Managers, options.Random);
    private long? _openedAt;
    private volatile string? _lastFailure;

    /// <summary>The manager that was tried last, and why that failed. Null once a session has opened.</summary>
    public string? LastFailure => _lastFailure;

    /// <summary>The managers that would be tried now.</summary>
    public ValueList<string> Managers => Ask(ring => ring.Addresses);

    /// <summary>Opens a session for a node whose description does not change.</summary>
    public Task<IDispatcherSession> OpenAsync(SessionHello hello, CancellationToken ct) => OpenAsync(_ => Task.FromResult(hello), ct);

    public async Task<IDispatcherSession> OpenAsync(Func<CancellationToken, Task<SessionHello>> helloAsync, CancellationToken ct)
    {
        TimeSpan delay = _openedAt is { } openedAt ? Ask(ring => ring.Ended(options.TimeProvider.GetElapsedTime(openedAt))) : TimeSpan.Zero;
        _openedAt = null;
        string? refusing = null;
        while (true)
        {
            await Task.Delay(delay, options.TimeProvider, ct);
            string manager = Ask(ring => ring.Current);
            SessionHello hello = await helloAsync(ct);
            try
            {
                IDispatcherSession session = await TryOpenAsync(manager, hello, ct);
                _openedAt = options.TimeProvider.GetTimestamp();
                _lastFailure = null;
                return session;
            }
            catch (RpcException e) when (!ct.IsCancellationRequested)
            {
                // Only PermissionDenied is final. Other rejections may be due to the manager's clock, which can be
                // corrected.
                bool isGone = e.StatusCode == StatusCode.PermissionDenied;
                delay = Ask(ring => isGone ? ring.Refused() : ring.Failed()) ?? throw Refused(manager, e);
                if (e.StatusCode == StatusCode.FailedPrecondition) options.RenewalWanted?.Invoke();

                // The manager's advice is not logged: it counts only when all managers agree.
                NoteFailure(manager, isGone ? RefusalOf(manager) : e.At(manager));
                if (isGone) refusing = manager;
            }
            catch (Exception e) when (e is SessionLostException or CodecException or IOException or InvalidOperationException
                && !ct.IsCancellationRequested)
            {
                delay = Ask(ring => ring.Failed());
                NoteFailure(manager, $"{manager}: {e.Message}");
            }
        }

        // A refusal explains more than the silence of other managers, which a restore may have removed.
        void NoteFailure(string manager, string failure)
        {
            LogAttemptFailed(options.Logger, failure);
            if (refusing == manager) refusing = null;
            _lastFailure = refusing is null ? failure : $"{RefusalOf(refusing)}; {failure}";
        }
    }

    private static string RefusalOf(string manager) => $"{manager}: it does not know this node";

    private async Task<IDispatcherSession> TryOpenAsync(string manager, SessionHello hello, CancellationToken ct)
    {
        ChannelBase channel = options.OpenChannel(manager);
        CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        DispatcherSession session = new(
            manager, options.NodeId, channel, ending, FollowManagers, identity => options.IdentityWanted?.Invoke(identity), options.TimeProvider);
        try
        {
            await session.OpenAsync(hello, ManagerRemotes.WelcomeTimeout);
            options.FeatureLevelReported?.Invoke(session.FeatureLevel);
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
        return new NodeRefusedException($"every manager refuses this node: {cause.Status.Detail}", cause);
    }

    private void FollowManagers(ValueList<string> addresses)
    {
        if (Ask(ring => ring.Update(addresses))) options.ManagersChanged?.Invoke(addresses);
    }

    private T Ask<T>(Func<ManagerRemotes, T> question)
    {
        lock (_lock) return question(_remotes);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "the agent cannot connect to manager {Failure}")]
    private static partial void LogAttemptFailed(ILogger logger, string failure);

    [LoggerMessage(
        Level = LogLevel.Critical,
        Message = "the certificate of node {NodeId} was refused by manager {Manager} and all others: {Reason}; containers keep running, "
            + "but the cluster does not manage them")]
    private static partial void LogRefused(ILogger logger, NodeId nodeId, string manager, string reason);
}

public sealed record DispatcherClientOptions
{
    public required NodeId NodeId { get; init; }

    /// <summary>The initial manager addresses; at least one.</summary>
    public required ValueList<string> Managers { get; init; }

    /// <summary>
    /// Opens a channel to a manager's address, with this node's certificate. The channel is disposed with its session.
    /// It should accept messages as large as a complete assignment set (about 1 KiB per task).
    /// </summary>
    public required Func<string, ChannelBase> OpenChannel { get; init; }

    /// <summary>
    /// Called on the session's thread when a manager sends a different manager list, so that the list can be stored.
    /// </summary>
    public Action<ValueList<string>>? ManagersChanged { get; init; }

    /// <summary>
    /// Called on the session's thread with this node's desired identity, at the start of each session and on every
    /// change.
    /// </summary>
    public Action<DesiredIdentity>? IdentityWanted { get; init; }

    /// <summary>
    /// Called on the session's thread when a manager requires this node to renew its certificate before it opens a
    /// session.
    /// </summary>
    public Action? RenewalWanted { get; init; }

    /// <summary>Gets the cluster's feature level with each new session, or 0 if the manager is too old to say.</summary>
    public Action<int>? FeatureLevelReported { get; init; }

    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>The source of jitter for delays.</summary>
    public required Random Random { get; init; }

    public required ILogger Logger { get; init; }
}
