using System.Collections.Immutable;
using System.Net.Security;
using Cluster.Api.Roles;
using Cluster.Api.V1;
using Cluster.Manager.Authorization;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.Csi;
using Cluster.Manager.Dispatcher;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Git;
using Cluster.Manager.Membership;
using Cluster.Manager.Metrics;
using Cluster.Manager.Raft;
using Cluster.Manager.Routes;
using Cluster.Metrics;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Storage;
using Cluster.Rpc.Server;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager;

/// <summary>
/// The manager role of a node: log, Raft, event loop, sessions and the services on port 2377. An instance is started
/// and stopped once.
/// </summary>
public sealed partial class ManagerRole : IAsyncDisposable
{
    private static readonly TimeSpan HandOverTimeout = TimeSpan.FromSeconds(2);

    private readonly ManagerRoleOptions _options;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stopping = new();
    private readonly FileRaftStorage _storage;
    private readonly RaftHost _raft;
    private readonly ManagerEventLoop _control;
    private readonly ManagerChannels _channels, _leaderChannels;
    private readonly ManagerRegistration _registration;
    private readonly MembershipReconciler _membership;
    private readonly Alerts.AlertRunner _alerts;
    private readonly CsiCallRunner _csi;
    private readonly Clones.CloneVolumeRemover _clones;
    private readonly StackOperations.StackOperationRunner _operations;
    private readonly GitSyncRunner _git;
    private readonly GitWebhooks _webhooks;
    private readonly Login.DashboardRouteService _dashboardRoute;
    private readonly Images.ImageCopier _images;
    private readonly NodeReports _reports;
    private readonly SessionReporter _sessions;
    private readonly Control.Api.ServiceCountCache _serviceCounts = new();
    private readonly StatusRelay _statuses;
    private readonly LoadRelay _load;
    private readonly PathWatchRelay _paths;
    private readonly SnapshotSaver _snapshots;
    private readonly PeerTransport _peers;
    private readonly SnapshotReceiver _snapshotReceiver;
    private readonly TrustRefresher _trust;
    private readonly Identities.IdentityLoops _identities;
    private readonly ExternalSigner _external;
    private readonly AddressedCertificate _addressed;
    private readonly OwnCertificate _own;
    private readonly Images.NewestImageFinder _newestImages;
    private readonly CertificateManager _sites;
    private readonly Problems.ProblemRunner _problems;
    private readonly ManagerMetrics _metrics;
    private readonly bool _isStillJoining;
    private Task _running = Task.CompletedTask;

    /// <summary>Completes when the role has ended, and faults if it failed.</summary>
    public Task Completion => _running;

    /// <summary>
    /// The server on port 2377. The daemon's local socket forwards the calls of this machine's root user to it.
    /// </summary>
    public RpcServer Server { get; }

    /// <summary>
    /// Encrypts future log and snapshot writes with another key, which the caller has already stored. Safe on any
    /// thread.
    /// </summary>
    public void UseDataKey(ImmutableArray<byte> dataKey) => _storage.UseDataKey(dataKey.AsSpan());

    /// <summary>Returns the newest image of a name, or null unless another manager has built or loaded one. Safe on any thread.</summary>
    public Task<V1.ResolvedImage?> FindNewestImageAsync(Model.Parsing.ImageReference image, CancellationToken ct) =>
        _newestImages.FindAsync(_control.Committed.Current.Managers, image, ct);

    /// <summary>Whether any log or snapshot file is encrypted with this key. Safe on any thread.</summary>
    public bool NeedsDataKey(ImmutableArray<byte> dataKey) => _storage.NeedsDataKey(dataKey.AsSpan());

    /// <summary>Writes a snapshot of the committed state and discards the log before it.</summary>
    public async Task SaveSnapshotAsync(CancellationToken ct) =>
        await _snapshots.SaveNowAsync(await _control.AskAsync(() => _control.Core.State, ct), ct);

    /// <summary>Writes this manager's metrics about itself and the cluster. Safe on any thread.</summary>
    public async Task WriteMetricsAsync(MetricsText text, CancellationToken ct)
    {
        await _metrics.WriteAsync(text, ct);
        CertificateMetrics.Write(text, _control.IsLeading ? _sites.Describe(_control.Committed.Current) : []);
        Problems.ProblemMetrics.Write(text, _problems.List(_control.Committed.Current));
    }

    /// <summary>Completes when Raft's loop and the event loop have each taken a turn. It needs no leader. Safe on any thread.</summary>
    public Task PingAsync(CancellationToken ct) => Task.WhenAll(_raft.AskAsync(static _ => true, ct), _control.AskAsync(static () => true, ct));

    /// <summary>
    /// Returns a certificate for this manager's other servers, whose clients check names and addresses. It contains the
    /// given addresses and those that the cluster knows for this node. Safe on any thread.
    /// </summary>
    public Task<Result<SslStreamCertificateContext>> CertifyAsync(IReadOnlyCollection<string> addresses, CancellationToken ct) =>
        _addressed.GetAsync(addresses, ct);

    /// <summary>
    /// Issues a short-lived certificate for this manager's key from its local state, so that it can request a regular
    /// one after its own has expired. Returns the certificate followed by the chain to former roots, in DER. Safe on
    /// any thread.
    /// </summary>
    public Task<Result<ImmutableArray<ImmutableArray<byte>>>> CertifyItselfAsync(CancellationToken ct) => _own.IssueAsync(ct);

    /// <summary>Returns the certificate of the dashboard's route, or null if there is none. Safe on any thread.</summary>
    public SslStreamCertificateContext? FindDashboardCertificate() => _dashboardRoute.FindCertificate();

    /// <summary>Verifies a Git server's webhook, and has the leader poll. Safe on any thread.</summary>
    public Task<(int Status, string Text)> RespondToWebhookAsync(Microsoft.AspNetCore.Http.HttpRequest request, CancellationToken ct) =>
        _webhooks.RespondAsync(request, ct);

    /// <summary>Lists the cluster's nodes as targets for metrics scraping. Safe on any thread.</summary>
    public IReadOnlyList<ScrapedNode> ListNodes() => ScrapedNode.List(_control.Committed.Current);

    /// <summary>
    /// Stops the role. A leader first transfers leadership, so that the cluster need not wait for an election.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await HandOverAsync();
        await Server.DisposeAsync();
        await _stopping.CancelAsync();
        try
        {
            await _running;
        }
        catch (OperationCanceledException)
        {
            // The role was asked to stop.
        }
        catch (Exception e)
        {
            LogFailed(_logger, e);
        }

        await _peers.DisposeAsync();
        _channels.Dispose();
        _leaderChannels.Dispose();
        await _snapshots.DisposeAsync();
        _snapshotReceiver.Dispose();
        _control.Dispose();
        _trust.Stop();
        _addressed.Dispose();
        _external.Dispose();
        _storage.Dispose();
        _stopping.Dispose();
    }

    private async Task HandOverAsync()
    {
        if (!_control.IsLeading || _running.IsCompleted) return;
        using CancellationTokenSource timeout = new(HandOverTimeout, _options.TimeProvider);
        try
        {
            RaftStatus status = await _raft.DescribeAsync(timeout.Token);
            MemberId successor = status.Members.Where(member => member.IsActive && status.Membership.IsVoter(member.Id))
                .OrderByDescending(member => member.Match).Select(member => member.Id).FirstOrDefault();
            if (successor.IsNone || !await _raft.AskAsync(core => core.TransferLeadership(successor), timeout.Token)) return;
            await _control.Leadership.WhenAsync(leadership => leadership.Leader != _raft.Self, timeout.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or InvalidOperationException)
        {
            // The other managers will elect a leader.
        }
    }

    private async Task RunAsync(CancellationToken ct)
    {
        using CancellationTokenSource together = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task[] parts =
        [
            _control.RunAsync(_raft, TickSessions, together.Token),
            _raft.RunAsync(together.Token),
            Task.Run(() => _membership.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _alerts.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _clones.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _operations.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _csi.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _git.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _images.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _problems.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _sessions.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _statuses.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => _load.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => AnnounceUntilEndAsync(together.Token), CancellationToken.None),
            Task.Run(() => _trust.RunAsync(Server.Reauthorize, together.Token), CancellationToken.None),
            Task.Run(() => _identities.RunAsync(Server, together.Token), CancellationToken.None),
            Task.Run(() => _sites.RunAsync(together.Token), CancellationToken.None),
            Task.Run(() => CatchUpAsync(together.Token), CancellationToken.None),
            Task.Run(() => TellOfRoomAsync(together.Token), CancellationToken.None),
        ];
        Task first = await Task.WhenAny(parts);
        await together.CancelAsync();
        await Task.WhenAll(parts)
            .ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        await first;
    }

    private async Task AnnounceUntilEndAsync(CancellationToken ct)
    {
        if (_isStillJoining) await _registration.JoinAgainAsync(_options.Managers, ct);
        await _registration.RefreshAsync(ct);
        await Task.Delay(Timeout.InfiniteTimeSpan, _options.TimeProvider, ct);
    }

    /// <summary>
    /// Catches up with a leader once, so that this manager can tell a missing record from one that has not arrived yet.
    /// </summary>
    private async Task CatchUpAsync(CancellationToken ct)
    {
        while (!_control.IsCurrent)
        {
            try
            {
                await _control.ReadAsync(ct);
            }
            catch (NoLeaderException)
            {
                // Retry until there is a leader.
            }
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, _options.TimeProvider, ct);
    }

    private async Task TellOfRoomAsync(CancellationToken ct)
    {
        while (true)
        {
            await _raft.Room.WhenAsync(static room => room.Obstacle is not null, ct);
            LogNoRoom(_logger, _raft.Room.Current.Obstacle);
            await _raft.Room.WhenAsync(static room => room.Obstacle is null, ct);
            LogRoomAgain(_logger);
        }
    }

    private TimeSpan TickSessions()
    {
        _reports.Tick();
        return _sessions.Tick();
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Method} failed unexpectedly")]
    private static partial void LogUnhandled(ILogger logger, string method, Exception error);

    [LoggerMessage(Level = LogLevel.Error, Message = "The disk is full: this manager stores no changes until space is freed: {Reason}")]
    private static partial void LogNoRoom(ILogger logger, string? reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Disk space is available again: this manager stores changes again")]
    private static partial void LogRoomAgain(ILogger logger);

    [LoggerMessage(Level = LogLevel.Critical, Message = "The manager role failed")]
    private static partial void LogFailed(ILogger logger, Exception error);
}
