using System.Collections.Immutable;
using Cluster.Api.Roles;
using Cluster.Node.Certificates;
using Cluster.Node.Keys;
using Cluster.Node.Roles;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Node.Lifecycle;

/// <summary>
/// Holds the running roles, their keys and the node's status. Only the holder of the <see cref="ChangeGate"/> starts
/// and stops roles; any thread may read, and may change keys through <see cref="Store"/>. Invariants: a failed start
/// leaves behind only what other managers count on, and a node uses only keys that are on disk.
/// </summary>
/// <param name="follow">Applies the cluster's desired state to the node while the roles run.</param>
internal sealed class RoleHost(
    NodeOptions options, INodeRoles roles, KeyStore keyStore, RoleFiles files, Func<ActiveNode, Task> follow, TimeProvider timeProvider,
    ILogger logger)
{
    private readonly Lock _storing = new();
    private readonly TaskCompletionSource _managerFailed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ActiveNode? _active;
    private volatile LifecycleStatus _status = LifecycleStatus.Inactive;

    public ActiveNode? Active => _active;

    public LifecycleStatus Status
    {
        get => _active is { } active && _status.State == LifecycleState.Active
            ? _status with
            {
                Managers = active.Keys.Managers,
                ListenAddress = active.Keys.ListenAddress,
                DataPathPort = active.Keys.DataPathPort,
                CertificateNotBeforeUtc = active.Credentials.NotBeforeUtc,
                CertificateNotAfterUtc = active.Credentials.NotAfterUtc,
            }
            : _status;
        set => _status = value;
    }

    /// <summary>
    /// Faults when a running manager role fails. Only a restart of the daemon rereads the log from disk.
    /// </summary>
    public Task ManagerFailed => _managerFailed.Task;

    /// <summary>Completes when every role that was started has ended.</summary>
    public Task Watching { get; private set; } = Task.CompletedTask;

    /// <summary>
    /// Starts the roles with new keys, and stores the keys once the roles run. A joining manager's keys are stored
    /// before other managers can count on it; from then on the join continues even if the caller disconnects or the
    /// daemon restarts.
    /// </summary>
    public async Task EstablishAsync(
        NodeKeys keys, BootstrapState? foundation, ImmutableArray<string> joinThrough, ClusterLock sealedBy, CancellationToken ct)
    {
        using CancellationTokenSource giveUp = new();
        CancellationTokenRegistration asked = ct.Register(giveUp.Cancel);
        bool hasBegun = false;
        try
        {
            await StartAsync(keys, foundation, joinThrough, giveUp.Token, () =>
            {
                asked.Unregister();
                Save();
                hasBegun = true;
            });
            Save();
            keyStore.ForgetPendingJoin();
        }
        catch (Exception e)
        {
            // Other managers may already count on this one, so it is retried as the same member.
            bool isMember = hasBegun && (_active is { Manager: not null } or { Ending.IsCancellationRequested: true } || !IsNotTaken(e));
            await StopAsync();
            if (isMember)
            {
                Failed(e);
                throw;
            }

            _status = LifecycleStatus.Inactive;
            keyStore.ForgetKeys();
            files.DeleteAll();
            throw;
        }
        finally
        {
            asked.Unregister();
        }

        void Save()
        {
            lock (_storing) keyStore.Save(_active!.Keys, sealedBy);
        }
    }

    /// <summary>Returns whether the other managers rejected a new manager, or never reached it.</summary>
    public static bool IsNotTaken(Exception failure) => failure is RpcException or TimeoutException;

    /// <summary>
    /// Reports that a member that other managers may count on has stopped. Only a restart of the daemon rereads its
    /// log.
    /// </summary>
    public void ManagerEnded(Exception error) => _managerFailed.TrySetException(error);

    public async Task StartAsync(
        NodeKeys keys, BootstrapState? foundation, ImmutableArray<string> joinThrough, CancellationToken ct, Action? joinBegins = null)
    {
        _status = new LifecycleStatus { State = LifecycleState.Starting, NodeId = keys.NodeId, ClusterId = keys.ClusterId, Role = keys.Role };
        ActiveNode active = new(keys, new NodeCredentials(keys, timeProvider));
        _active = active;
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, active.Ending);
        if (keys.Manager is not null) await StartManagerAsync(active, keys, foundation, joinThrough, joinBegins, either.Token);
        active.Agent = await roles.StartAgentAsync(
            new AgentRoleOptions
            {
                ClusterId = keys.ClusterId,
                NodeId = keys.NodeId,
                Managers = keys.Managers,
                Tls = active.Credentials.ClientTls,
                StateDirectory = options.AgentDirectory,
                DataPathAddress = new DataPath(keys.DataPathAddress, keys.AdvertiseAddress, () => active.Keys.Managers).Find,
                DataPathPort = keys.DataPathPort,
                ManagersChanged = managers => ManagersChanged(active, managers),
                IdentityWanted = active.WantIdentity,
                RenewalWanted = active.WantRenewal,
            },
            ct);
        _status = _status with { State = LifecycleState.Active };
        Watching = Task.WhenAll(Watching, WatchAgentAsync(active));
        active.Following = follow(active);
    }

    public async Task StartManagerAsync(
        ActiveNode active, NodeKeys keys, BootstrapState? foundation, ImmutableArray<string> joinThrough, Action? joinBegins, CancellationToken ct)
    {
        ManagerKeys manager = keys.Manager!;
        active.Manager = await roles.StartManagerAsync(
            new ManagerRoleOptions
            {
                ClusterId = keys.ClusterId,
                NodeId = keys.NodeId,
                RaftMemberId = manager.RaftMemberId,
                Incarnation = manager.Incarnation,
                DataKey = manager.DataKey,
                OlderDataKeys = manager.OlderDataKeys,
                LockChanged = active.WantLock,
                ListenAddress = keys.ListenAddress,
                AdvertiseAddress = keys.AdvertiseAddress,
                Trust = active.Credentials.Trust,
                ServerCertificate = () => active.Credentials.ServerCertificate,
                LogDirectory = files.LogDirectoryOf(manager.Incarnation),
                Bootstrap = foundation,
                JoinThrough = joinThrough,
                JoinBegins = joinBegins ?? (static () => { }),
                Managers = keys.Managers,
            },
            ct);
        Watching = Task.WhenAll(Watching, WatchManagerAsync(active.Manager));
    }

    public async Task StopAsync()
    {
        if (_active is { } active) await active.DisposeAsync();
        _active = null;
    }

    /// <summary>Sets the error status, which stays until the node's roles run.</summary>
    public void Failed(Exception error) => _status = _status with { State = LifecycleState.Error, Error = error.Message };

    /// <param name="active">The node.</param>
    /// <param name="keys">Its new keys.</param>
    /// <param name="sealedBy">Null keeps the current sealing. A worker's keys are never locked.</param>
    public void Adopt(ActiveNode active, NodeKeys keys, ClusterLock? sealedBy = null)
    {
        Store(active, _ => keys, sealedBy);
        active.Credentials.Replace(keys);
        _status = _status with { Role = keys.Role };
    }

    /// <summary>
    /// The only way to change a running node's keys, so that one thread never undoes another's change.
    /// </summary>
    public void Store(ActiveNode active, Func<NodeKeys, NodeKeys> change, ClusterLock? sealedBy = null)
    {
        lock (_storing)
        {
            NodeKeys keys = change(active.Keys);
            if (sealedBy is null) keyStore.Save(keys);
            else keyStore.Save(keys, sealedBy);
            active.Keys = keys;
        }
    }

    private void ManagersChanged(ActiveNode active, ImmutableArray<string> managers)
    {
        if (managers.IsEmpty || managers.SequenceEqual(active.Keys.Managers) || _status.State != LifecycleState.Active) return;
        try
        {
            Store(active, keys => keys with { Managers = managers });
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException) // a full disk must not end the agent's session
        {
            logger.LogManagersNotStored(e.Message);
        }
    }

    private async Task WatchManagerAsync(IManagerRole manager)
    {
        if (await EndOfAsync(manager.Completion) is { } error) ManagerEnded(error);
    }

    /// <summary>An agent exits on its own when the cluster rejects this node.</summary>
    private async Task WatchAgentAsync(ActiveNode active)
    {
        if (await EndOfAsync(active.Agent!.Completion) is not { } error) return;
        logger.LogAgentFailed(error);
        if (ReferenceEquals(_active, active)) Failed(error);
    }

    /// <summary>Returns the role's error, or null if it was asked to stop.</summary>
    private static async Task<Exception?> EndOfAsync(Task role)
    {
        await role.ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return role.Exception?.InnerException;
    }
}
