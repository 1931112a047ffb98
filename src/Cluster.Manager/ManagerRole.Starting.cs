using System.Net;
using Cluster.Api.Roles;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Model.Objects;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Storage;
using Cluster.Rpc;
using Cluster.Store.Sequencing;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager;

/// <summary>Starts the manager role: for a new cluster, for an existing member, or for a joining one.</summary>
public sealed partial class ManagerRole
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan JoinPoll = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Returns once the port is open and, depending on the case, a new cluster is committed, a new manager is a voter,
    /// or a sole manager leads. A restarted manager that is one of several returns at once, and serves requests when a
    /// quorum is connected.
    /// </summary>
    public static Task<ManagerRole> StartAsync(ManagerRoleOptions options, CancellationToken ct) =>
        StartAsync(options, new SequencerOptions(), ct);

    /// <summary>Starts a manager with other limits for changes that are under way.</summary>
    public static async Task<ManagerRole> StartAsync(
        ManagerRoleOptions options, SequencerOptions limits, CancellationToken ct)
    {
        ManagerRole role = Create(options, await RpcAddress.Parse(options.ListenAddress).ResolveAsync(ct), limits);
        try
        {
            await role.StartAsync(ct);
            return role;
        }
        catch
        {
            await role.DisposeAsync();
            throw;
        }
    }

    private static ManagerRole Create(ManagerRoleOptions options, IPEndPoint listen, SequencerOptions limits)
    {
        if (options.IsStartedAgain && !FileRaftStorage.Exists(options.LogDirectory)) throw new InvalidOperationException(
            $"there is no log in {options.LogDirectory}, where this manager had one: is a disk not mounted? Restore it, and the manager starts "
                + "automatically. If it is lost permanently, another manager can remove this node, and a "
                + "cluster without another manager needs a backup");
        FileRaftStorage storage = FileRaftStorage.Open(
            options.LogDirectory,
            new StorageIdentity(options.ClusterId.Value, options.Incarnation, new MemberId(options.RaftMemberId)),
            new RaftDataKeys(options.DataKey, options.OlderDataKeys),
            new FileRaftStorageOptions());
        try
        {
            return new ManagerRole(options, listen, limits, storage);
        }
        catch
        {
            storage.Dispose();
            throw;
        }
    }

    private async Task StartAsync(CancellationToken ct)
    {
        _running = RunAsync(_stopping.Token);
        if (IsAlone)
        {
            // No other member can lead, so there is no election to wait for.
            await _raft.PostAsync(core => core.Campaign(), ct);
            await UntilLeadingAsync(ct);
            if (_options.Bootstrap is { } foundation) await BootstrapAsync(foundation.Cluster, foundation.Node, ct);
        }

        await Server.StartAsync(ct);
        LogListening(_logger, _options.ListenAddress);
        if (!_options.JoinThrough.IsEmpty) await JoinAsync(ct);
    }

    private async Task UntilLeadingAsync(CancellationToken ct)
    {
        Task leading = _control.Leadership.WhenAsync(static leadership => leadership.IsHere, ct);
        await await Task.WhenAny(leading, _running).WaitAsync(StartTimeout, _options.TimeProvider, ct);
    }

    private bool IsAlone => _raft.Membership.Voters is [var only] && only == _raft.Self;

    /// <summary>
    /// Waits until this manager has the cluster's state and is a voter. There is no time limit while it makes progress.
    /// </summary>
    private async Task JoinAsync(CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(JoinTimeout, _options.TimeProvider);
        using CancellationTokenSource giveUp = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            _options.JoinBegins();
            await _registration.JoinAsync(_options.JoinThrough, giveUp.Token);
            ulong reached = 0;
            while (!_raft.CommittedMembership.IsVoter(_raft.Self) || _control.Committed.Current.GetNode(_options.NodeId) is null)
            {
                if (_running.IsCompleted) await _running;
                if (_snapshotReceiver.Received is var received && received != reached) timeout.CancelAfter(JoinTimeout);
                reached = received;
                await Task.Delay(JoinPoll, _options.TimeProvider, giveUp.Token);
            }
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"this manager did not become a member of the quorum within {JoinTimeout.TotalSeconds:0} s: "
                    + $"the other managers must reach it at {_options.AdvertiseAddress} (check --advertise-addr and that the port is open)");
        }
    }

    private async Task BootstrapAsync(ClusterRecord cluster, NodeRecord node, CancellationToken ct)
    {
        ClusterInit init = new()
        {
            SecretIdentity = Api.ControlService.NewSecretIdentity(),
            ClusterId = cluster.Id,
            Spec = cluster.Spec,
            Root = cluster.Root,
            JoinSecrets = cluster.JoinSecrets,
            Lock = cluster.Lock,
            NodeId = node.Id,
            PublicKeyDigest = node.Certificate.PublicKeyDigest,
            CertificateDer = node.Certificate.CertificateDer,
            NodeSpec = node.Spec,
            Description = node.Description,
            Manager = node.Manager!,
        };
        Result<ClusterRecord> result = await _control.SubmitAsync("init", tx => ClusterCommands.Init(tx, init), ct);
        Invariant.Check(result.IsOk, $"a new cluster's first change was refused: {result.Error?.Message}");
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Manager listening on {Address}")]
    private static partial void LogListening(ILogger logger, string address);
}
