using System.Net;
using System.Security.Cryptography;
using Cluster.Api.Roles;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Control.EventLoop;
using Cluster.Manager.Alerts;
using Cluster.Manager.Api;
using Cluster.Manager.Audit;
using Cluster.Manager.Authorization;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.Csi;
using Cluster.Manager.Dispatcher;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Git;
using Cluster.Manager.Identities;
using Cluster.Manager.Images;
using Cluster.Manager.Logs;
using Cluster.Manager.Membership;
using Cluster.Manager.Metrics;
using Cluster.Manager.NodeRelay;
using Cluster.Manager.Raft;
using Cluster.Manager.Registries;
using Cluster.Manager.Routes;
using Cluster.Manager.Scopes;
using Cluster.Manager.Volumes;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Storage;
using Cluster.Rpc.Server;
using Cluster.Store;
using Cluster.Store.Sequencing;
using Cluster.Store.Snapshots;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager;

/// <summary>Creates the parts of a manager and connects their events.</summary>
public sealed partial class ManagerRole
{
    private ManagerRole(ManagerRoleOptions options, IPEndPoint listen, SequencerOptions limits, FileRaftStorage storage)
    {
        (_options, _storage) = (options, storage);
        _logger = options.Loggers.CreateLogger<ManagerRole>();
        MemberId self = new(options.RaftMemberId);
        RecoveredLog recovered = _storage.Recovered;

        // An empty log belongs to a member that was stopped while joining, and so has promised nothing.
        _isStillJoining = recovered.IsEmpty && options.IsStartedAgain;
        if (recovered.IsEmpty && options.Bootstrap is not null) recovered = RaftBootstrap.Initialize(_storage, RaftMembership.OfVoters(self));

        SystemIds ids = new();
        Random random = new(RandomNumberGenerator.GetInt32(int.MaxValue));
        AgentSessions sessions = new(ids, random, new AssignmentBatcher(AssignmentBatcher.DefaultPausePerSession));
        AssignmentMessages assignments = new();
        _control = new ManagerEventLoop(
            LoadState(recovered), recovered.Snapshot?.Index ?? 0, limits, ids, random, options.TimeProvider,
            options.Loggers.CreateLogger<ManagerEventLoop>());
        AuditTrail audit = new(ids, options.TimeProvider);
        RevocationLease lease = new(_control.ReadForUserAsync, options.TimeProvider);
        UnrecordedIdentities unrecorded = new(options.TimeProvider, options.Loggers.CreateLogger<UnrecordedIdentities>());
        Authorizer authorizer = new(
            options.Trust, options.NodeId, () => _control.Committed.Current, () => _control.IsCurrent, () => _control.IsLeading)
        {
            Gate = new IdentityGate(() => _control.Committed.Current, lease, unrecorded),
            Audit = audit,
        };
        _trust = new TrustRefresher(_control, options.Trust, options.TimeProvider);
        _external = new ExternalSigner(options.ServerCertificate, options.TimeProvider);
        CertificateSigner signer = new(_external, options.TimeProvider);
        _addressed = new AddressedCertificate(
            options.NodeId, options.AdvertiseAddress, options.ServerCertificate, signer, () => _control.Committed.Current, options.TimeProvider);
        _own = new OwnCertificate(options.NodeId, options.ServerCertificate, signer, () => _control.Committed.Current);
        RenewalProblems problems = new();
        PeerOptions peerOptions = PeerOptionsOf(options, self, new Random(random.Next()));
        PeerBook peers = new(new PeerBookFile(options.LogDirectory, peerOptions, options.Loggers.CreateLogger<PeerBookFile>()));
        _peers = new PeerTransport(peerOptions, peers, _storage, options.Loggers);
        _raft = new RaftHost(
            self, _storage, recovered, new Random(random.Next()), _peers, options.TimeProvider, _control.RaftProgressed,
            options.ElectionTimeout is { } timeout ? RaftHost.OptionsFor(timeout) : null);
        _peers.Attach(_raft);
        PeerAdmission admission = new(peerOptions, peers, _raft, authorizer);
        _snapshotReceiver = new SnapshotReceiver(admission, _storage, _raft, options.Loggers.CreateLogger<SnapshotReceiver>());
        _channels = new ManagerChannels(address => PeerChannels.Open(peerOptions, address));
        _leaderChannels = new ManagerChannels(address => PeerChannels.Open(peerOptions, address, isRetried: true));
        LeaderClient leader = new(_control.Leadership, peers.AddressOf, _leaderChannels, options.TimeProvider)
        {
            Rejection = () => _raft.Rejection.Explanation,
        };
        IdentityWriter identityWriter = new(_control, leader, options.NodeId);
        IdentityIssuer issuer = new(_control, signer, identityWriter);
        AuditWriter auditWriter = new(_control, leader, options.NodeId, options.TimeProvider, options.Loggers.CreateLogger<AuditWriter>());
        IdentityWatcher identityWatcher = new(options.TimeProvider);
        _control.Core.BatchCommitted += (_, changes) => identityWatcher.Committed(changes);
        _control.Core.Restored += restored => identityWatcher.Restored(restored.State);
        _identities = new IdentityLoops(authorizer, identityWatcher, lease, unrecorded, identityWriter, audit, auditWriter);
        _registration = new ManagerRegistration(options, peerOptions, _control, leader, options.Loggers.CreateLogger<ManagerRegistration>());
        _membership = new MembershipReconciler(_raft, _control, options.TimeProvider, options.Loggers.CreateLogger<MembershipReconciler>());
        _reports = new NodeReports(_control, options.ListAnsweringNodes, options.TimeProvider, options.Loggers.CreateLogger<NodeReports>());
        NodeReportsClient leaderReports = new(leader, _reports, options.NodeId);
        _statuses = new StatusRelay(leaderReports.UpdateTaskStatusesAsync);
        _paths = new PathWatchRelay(sessions);
        _load = new LoadRelay(sessions, leaderReports, options.TimeProvider);
        _sessions = new SessionReporter(
            _control, _raft, sessions, leaderReports, options.TimeProvider, options.Loggers.CreateLogger<SessionReporter>());
        _snapshots = new SnapshotSaver(_raft, recovered.Snapshot?.Index ?? 0, options.TimeProvider, options.Loggers.CreateLogger<SnapshotSaver>());
        FailedTasks failed = new();
        FailoverCounts failovers = new();
        _control.Core.BatchCommitted += (_, changes) => failovers.Committed(changes);
        _alerts = new AlertRunner(_control, options.TimeProvider, options.Loggers.CreateLogger<AlertRunner>());
        _metrics = new ManagerMetrics(
            _raft, _control, sessions, assignments, new ControlLoopMeter(_control.Core, options.TimeProvider), failed,
            _serviceCounts, _reports, failovers, _alerts, options.LogDirectory, limits.MaxRequests);
        Subscribe(_control.Core, peers, sessions, new AutolockNotifier(options.LockChanged), failed);

        _newestImages = new NewestImageFinder(options.NodeId, options.FindOwnImageAsync, _channels.To, options.TimeProvider);
        LogBroker broker = new(_control, sessions, ids);
        CredentialHelperProgram helpers = new(Environment.GetEnvironmentVariable("PATH") ?? "", options.TimeProvider);
        RegistryLookup registries = new(new CredentialHelperCache(helpers.GetAsync, options.TimeProvider), options.NodeId);
        ExecBroker execBroker = new(_control, sessions, ids, options.TimeProvider);
        NodeExec nodeExec = new(execBroker, _control.Committed, _channels, options.NodeId, options.TimeProvider);
        VolumeDataService volumeData = new(
            nodeExec, _control.Committed, authorizer, options.NodeId, options.TimeProvider, audit, options.Loggers.CreateLogger<VolumeDataService>())
        {
            ReadLatestAsync = _control.ReadForUserAsync,
        };
        _operations = new(
            _control, new(nodeExec, volumeData, _control.Committed), volumeData, ids, options.TimeProvider,
            options.Loggers.CreateLogger<StackOperations.StackOperationRunner>());
        Routes.Dns01.DnsSolvers dns = new(options.DnsHook, new("lego", options.TimeProvider), options.LegoDirectory, options.TimeProvider);
        RouteSettingChanges routeChanges = new(dns);
        ControlService control = new(
            _control, _raft, authorizer, issuer, problems,
            new ImageResolver(options.FindImageAsync, new ImagePlatformFinder(options.FindPlatformsAsync), options.TimeProvider, _newestImages),
            options.CheckRegistryAsync, options.NodeId, options.AdvertiseAddress, ids, _serviceCounts, options.TimeProvider)
        {
            Reports = _reports, VolumeReports = volumeData.Reports, RegistryLookup = registries, UseLogins = options.UseLogins,
            Operations = _operations, ImagePorts = new(options.FindExposedPortsAsync, options.TimeProvider), RouteChanges = routeChanges,
        };
        NodeLogs nodeLogs = new(broker, _control.Committed, _channels, options.NodeId);
        ExecService exec = new(nodeExec, _control.Committed, authorizer, audit, options.Loggers.CreateLogger<ExecService>());
        LogsService logs = new(nodeLogs, _control.Committed, options.TimeProvider)
        {
            Proxies = new(nodeExec.TryRunAsync, options.TimeProvider),
            Self = options.NodeId,
            Nodes = new NodeLogClient(nodeExec.TryRunAsync, nodeLogs, _control.Committed, options.TimeProvider),
            Authorizer = authorizer,
        };
        NodeProxies proxies = new(nodeExec, _control.Committed, options.TimeProvider);
        _sites = new CertificateManager(_control, proxies, dns, new SiteStore(_control, ids), new(options.ResolveSiteAsync), options.TimeProvider,
            options.Loggers.CreateLogger<CertificateManager>());
        Problems.LeaderSignals signals = new(_raft, _sites, _control.Committed, options.TimeProvider);
        _problems = new Problems.ProblemRunner(
            _control, signals,
            new Problems.NodeSampler(new NodeQuestions(nodeExec.ReadAsync, options.TimeProvider), _control.Committed, options.TimeProvider),
            options.TimeProvider, options.Loggers.CreateLogger<Problems.ProblemRunner>());
        InsightService insight = new(nodeExec, _control.Committed, options.NodeId, options.TimeProvider);
        Problems.ClusterStatusService status = new(
            _control, _problems, leader, _peers, _serviceCounts, new Protection.ProtectionReport(_control, _sites), options.NodeId,
            options.TimeProvider);
        control.MarkUnreachableAsync = status.MarkUnreachableAsync;
        _clones = new(_control, nodeExec, volumeData, options.TimeProvider, options.Loggers.CreateLogger<Clones.CloneVolumeRemover>());
        _csi = new CsiCallRunner(_control, nodeExec, options.TimeProvider, options.Loggers.CreateLogger<CsiCallRunner>());
        _git = new GitSyncRunner(_control, options.Git, options.NodeId, ids, options.TimeProvider, options.Loggers.CreateLogger<GitSyncRunner>());
        _webhooks = new GitWebhooks(_control, _git, leader);
        _dashboardRoute = new Login.DashboardRouteService(_control, options.OpenDashboardAsync);
        _images = new ImageCopier(_control, nodeExec, options.TimeProvider, options.Loggers.CreateLogger<ImageCopier>());
        WatchService watch = new(_control, options.TimeProvider);
        HealthService health = new(_control);
        ManagerDescriber describer = new(_raft, _control, sessions, assignments);
        ManagersService managers = new(_control, _raft, _reports, describer, nodeLogs, nodeExec, authorizer);
        CertificateAuthorityService authority = new(_control, authorizer, signer, problems, ids);
        VolumeLabelCheck volumeLabels = new((node, ct) => volumeData.AskAsync(node, new ListNodeVolumesRequest(), ct));
        Server = new RpcServer(new RpcServerOptions
        {
            Endpoints =
            [
                RpcEndpoint.Tcp(listen, new RpcServerTls
                {
                    Certificate = options.ServerCertificate,
                    ClientCertificate = RpcClientCertificateMode.Optional,

                    // The authorizer validates the certificate on each call, where it can return a reason.
                    ValidateClient = static (_, _, _, _) => true,
                }),
            ],
            Services =
            [
                V1.Control.BindService(control),
                V1.Logs.BindService(logs),
                V1.Exec.BindService(exec),
                Watch.BindService(watch),
                RouteControl.BindService(new RouteControlService(_control, _sites, routeChanges, proxies, authorizer)),
                Alerting.BindService(new AlertingService(_control, _alerts, authorizer, ids)),
                Logins.BindService(new Login.LoginsService(new(_control, issuer, options.TimeProvider), authorizer, audit)),
                CsiVolumes.BindService(new CsiVolumesService(_control, authorizer, ids)),
                V1.Clones.BindService(new Clones.ClonesService(_control, authorizer, _operations, ids)),
                GitStacks.BindService(new GitStacksService(_control, _git, authorizer, ids)),
                V1.Identities.BindService(new IdentitiesService(_control, authorizer, identityWriter, options.TimeProvider)),
                V1.Audit.BindService(new AuditService(_control, auditWriter, options.TimeProvider)),
                Grpc.Health.V1.Health.BindService(health),
                Managers.BindService(managers),
                V1.CertificateAuthority.BindService(authority),
                V1.Dispatcher.BindService(new DispatcherService(
                    _control, sessions, leaderReports, assignments, authorizer, _statuses, _load, _paths, options.TimeProvider)),
                LogRelay.BindService(new LogRelayService(broker, authorizer)),
                ExecRelay.BindService(new ExecRelayService(execBroker, authorizer)),
                ImageRelay.BindService(
                    new ImageRelayService(nodeExec, _control.Committed, authorizer, registries) { ReadLatestAsync = _control.ReadForUserAsync }),
                VolumeRelay.BindService(new VolumeRelayService(nodeExec, _control.Committed, authorizer)),
                VolumeData.BindService(volumeData),
                V1.Usage.BindService(new UsageService(nodeExec, _control, options.TimeProvider)),
                ClusterStatus.BindService(status),
                DataPaths.BindService(new Problems.DataPathsService(_control, _problems)),
                Forecasts.BindService(new NodeFailures.ForecastsService(_control, signals, () => _reports.Volumes, insight, options.TimeProvider)),
                V1.Insight.BindService(insight),
                V1.Doctor.BindService(new Doctor.DoctorService(nodeExec, _control.Committed, options.NodeId, options.TimeProvider)),
                RaftPeers.BindService(new PeerService(_snapshotReceiver)),
                .. options.ImageServices,
            ],
            Protocols = [new PeerStreamService(admission, _raft, options.TimeProvider).Protocol, _dashboardRoute.Protocol],
            PrepareAuthorization = authorizer.PrepareAsync,
            Authorize = authorizer.Authorize,
            Guard = new ScopeGate(_control, authorizer, audit, volumeLabels, options),
            IsKnown = authorizer.IsKnown,
            IdentityOf = authorizer.AccountOf,
            MaxBodyBytesOf = method => MethodRule.Of(method).MaxBodyBytes,
            MaxMessageBytesOf = method => MethodRule.Of(method).MaxMessageBytes,
            Unary = new LeaderForwarding(leader, authorizer),
            OnUnhandled = (method, error) => LogUnhandled(_logger, method, error),
            StopGrace = TimeSpan.FromSeconds(1),
        });
    }

    /// <summary>
    /// Subscribes the parts to commits, on the event loop. Roots and members, which authorization uses, are updated
    /// first. Agents come afterwards, because they may call as soon as they are notified.
    /// </summary>
    private void Subscribe(EventLoopCore core, PeerBook peers, AgentSessions sessions, AutolockNotifier lockTeller, FailedTasks failed)
    {
        core.LeadershipChanged += leads =>
        {
            _trust.Changed(_control.Committed.Current);
            _reports.LeadershipChanged(leads);
        };
        core.BatchCommitted += (state, changes) =>
        {
            _trust.Committed(state, changes);
            peers.Follow(changes);
            _reports.Committed(changes);
            sessions.Committed(state, changes);
            _load.Committed(state, changes);
            _paths.Committed(state, changes);
            lockTeller.Follow(state, changes);
            failed.Committed(changes);
            _serviceCounts.Committed(state, changes);
        };
        core.Applied += applied =>
        {
            _serviceCounts.Published(applied.State);
            sessions.Published(applied.State);
            _snapshots.Applied(applied);
        };
        core.Readable += _ => core.WakeAt(sessions.SendAssignments(core.Elapsed));
        core.Restored += _snapshots.Restored;
        core.Restored += restored => FollowAll(restored.State);
        FollowAll(_control.Committed.Current);

        void FollowAll(StoreSnapshot state)
        {
            _trust.Changed(state);
            peers.Follow(state);
            sessions.Restored(state);
            _load.Follow(state);
            _paths.Follow(state);
            lockTeller.Follow(state);
            _serviceCounts.Restored(state);
        }
    }

    private static PeerOptions PeerOptionsOf(ManagerRoleOptions options, MemberId self, Random random) => new()
    {
        ClusterId = options.ClusterId,
        Incarnation = options.Incarnation,
        Self = self,
        AdvertiseAddress = options.AdvertiseAddress,
        Trust = options.Trust,
        Certificate = options.ServerCertificate,
        Random = random,
        TimeProvider = options.TimeProvider,
    };

    private StoreSnapshot LoadState(RecoveredLog recovered)
    {
        if (recovered.Snapshot is not { } snapshot) return StoreSnapshot.Empty;
        using Stream content = _storage.OpenSnapshot(snapshot);
        return StateReader.Read(content, CancellationToken.None);
    }
}
