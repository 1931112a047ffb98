using System.Reflection;
using System.Security.Cryptography;
using Cluster.Agent.Build;
using Cluster.Agent.Build.Transfer;
using Cluster.Agent.Hosting;
using Cluster.Agent.Images;
using Cluster.Agent.Standalone;
using Cluster.Agent.Volumes;
using Cluster.Build;
using Cluster.Containers;
using Cluster.Containers.Mounts;
using Cluster.Daemon.Metrics;
using Cluster.Daemon.Wiring;
using Cluster.Manager.EventLoop;
using Cluster.Network;
using Cluster.Network.NameServer;
using Cluster.Node;
using Cluster.Proxy.Hosting;
using Cluster.Rpc.Server.Listening;
using Cluster.Volumes;
using Microsoft.Extensions.Logging;

namespace Cluster.Daemon;

/// <summary>
/// Wires the daemon's components together, and runs them until SIGTERM or SIGINT, or until one fails.
/// </summary>
internal static partial class DaemonProgram
{
    private const string LogName = "Cluster.Daemon";

    /// <summary>
    /// A manager's snapshot keeps a thread of the pool for seconds. On a small machine few would
    /// be left for Raft's messages, and the pool takes seconds to add one while the processors are busy.
    /// </summary>
    private const int BusyThreads = 1;

    /// <summary>
    /// A component that has not stopped by then is hung or blocked, and ends with the process. At machine shutdown, the
    /// agent must have stopped before the containers are stopped.
    /// </summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(2), TimeoutAtShutdown = TimeSpan.FromSeconds(10);

    public static async Task<int> RunAsync(DaemonOptions options, CancellationToken ct)
    {
        NativeHeap.Limit();
        HttpClient.DefaultProxy = new Containers.Registries.EnvironmentProxy(Environment.GetEnvironmentVariable);
        ThreadPool.SetMinThreads(Environment.ProcessorCount + BusyThreads, 1);
        await Task.Yield(); // whoever called listens for SIGTERM from then on: until it does, that kills
        using ILoggerFactory loggers = DaemonLogging.Create(options);
        ILogger logger = loggers.CreateLogger(LogName);
        try
        {
            Directory.CreateDirectory(options.StateDirectory);
            Directory.CreateDirectory(options.RunDirectory);
            await RunPartsAsync(options, loggers, ct);
            return 0;
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            return 0;
        }
        catch (Exception e)
        {
            logger.LogCritical(e, "clusterd is exiting");
            return 1;
        }
    }

    private static async Task RunPartsAsync(DaemonOptions options, ILoggerFactory loggers, CancellationToken ct)
    {
        TimeProvider time = TimeProvider.System;
        SystemdWatchdog? watchdog = SystemdWatchdog.TakeFromEnvironment(time, loggers.CreateLogger<SystemdWatchdog>());
        NodeOptions node = new()
        {
            StateDirectory = options.StateDirectory,
            RunDirectory = options.RunDirectory,
            Version = Version,
            ContainerNamespace = options.ContainerNamespace,
            AdvertiseAddress = options.AdvertiseAddress,
            ListenAddress = options.ListenAddress,
            DataPathAddress = options.DataPathAddress,
            GiveSocket = options.SocketGroup is { } group ? path => UserGroups.Give(path, group) : null,
        };
        using ContainerEngine engine = new(
            new ContainerEngineOptions
            {
                StateDirectory = options.StateDirectory,
                RunDirectory = options.RunDirectory,
                Namespace = options.ContainerNamespace,
                ExternalSocket = options.ContainerdSocket,
                FreeDiskPercent = options.FreeDiskPercent,
                LongestUnusedImage = options.LongestUnusedImage,
                StandbyProgram = Environment.ProcessPath,
            },
            time,
            loggers);
        MountedSockets mounted = new(engine, time, loggers.CreateLogger<MountedSockets>());
        using VolumeEngine volumes = new(engine, time, loggers);
        NameServerSupervisor names = new(options.RunDirectory, Environment.ProcessPath!, time, loggers.CreateLogger<NameServerSupervisor>());
        using NetworkDriver network = new(
            new NetworkOptions
            {
                RunDirectory = options.RunDirectory,
                NameServer = names,
                BridgeSubnet = options.BridgeSubnet,
                UsesIpvs = options.UsesIpvs,
                UsesFastPath = options.UsesFastPath,
            },
            loggers.CreateLogger<NetworkDriver>());
        ProxySupervisor proxy = new(
            Path.Combine(options.RunDirectory, "proxy"), Environment.ProcessPath!, time,
            loggers.CreateLogger<ProxySupervisor>()) { AccessLogDirectory = Path.Combine(options.StateDirectory, "agent", "route-logs") };
        network.Proxy = proxy;
        proxy.EjectionsChanged += network.UseEjectedTasks;
        HeapTrimmer heap = new(time);
        using StandaloneContainers containers = new(new StandaloneOptions
        {
            StateDirectory = Path.Combine(options.StateDirectory, "containers"),
            BootMark = Path.Combine(options.RunDirectory, "containers-began"),
            VolumeDirectory = engine.VolumeDirectory,
            Runtime = engine.Runtime,
            Images = engine.Images,
            Volumes = volumes.Store,
            Networks = network,
            BridgeSubnet = () => network.BridgeSubnet,
            Ids = new SystemIds(),
            TimeProvider = time,
            Logger = loggers.CreateLogger<StandaloneContainers>(),
        });
        engine.Needs = () => containers.Needs;
        HostChecks checks = new(engine, network, time, loggers);
        DaemonRoles roles = new(options, engine, volumes, network, containers, checks, heap, Version, time, loggers);
        FileCache buildFiles = new(Path.Combine(options.StateDirectory, "builds", "files"), time);
        roles.ImageServices =
        [
            ImageServices.Bind(engine.Images, containers),
            BuildServices.Bind(BuildEngine.Create(engine, time), containers, buildFiles, roles.FindNewestImageAsync),
            BuildServices.BindArchives(engine.Images, containers, buildFiles),
        ];
        NodeHost host = new(
            node with { SocketCreated = mounted.Renew },
            roles,
            [
                .. roles.ImageServices, VolumeServices.Bind(volumes.Store, containers, volumes.Services),
                StandaloneContainers.Bind(containers),
                StandaloneContainers.BindNetworks(containers),
                checks.Doctor.Bind(),
                new VolumeRequests(volumes.Store, volumes.Snapshots, containers).Bind(),
            ],
            new Random(RandomNumberGenerator.GetInt32(int.MaxValue)), time, loggers);
        volumes.Services.IsInCluster = () => host.IsInCluster;
        checks.Doctor.ReadMembership = () => HostChecks.MembershipOf(host, roles.Agent);
        engine.NeededImages.IsInCluster = () => host.IsInCluster;

        DockerServers docker = new(node.LocalSocketPath, options.StateDirectory, node.GiveSocket + mounted.Renew, roles, time, loggers);
        DashboardServers dashboard = new(node.LocalSocketPath, roles, time, loggers);
        await using Dashboard.Server.Routes.RoutedDashboard routed = dashboard.CreateRouted(Path.Combine(options.RunDirectory, "dashboard.sock"));
        roles.OpenDashboardAsync = routed.ConnectAsync;
        using NodeMetrics metrics =
            new(host, roles, containers, docker.Connections, Version, time, loggers.CreateLogger<NodeMetrics>())
        {
            Proxy = proxy,
            Volumes = volumes,
            Network = network,
        };
        using CancellationTokenSource ending = new(), last = new();
        Task feeding = watchdog?.RunAsync(roles.PingAsync, last.Token) ?? Task.Delay(Timeout.InfiniteTimeSpan, time, last.Token);
        Task[] engines = [feeding, engine.RunAsync(last.Token), volumes.RunAsync(last.Token)];
        Task[] parts =
        [
            host.RunAsync(ending.Token), network.RunAsync(ending.Token), proxy.RunAsync(ending.Token), names.RunAsync(ending.Token),
            RunContainersAsync(engine, containers, ending.Token), heap.RunAsync(ending.Token), buildFiles.RunAsync(ending.Token),
            mounted.RunAsync(ending.Token),
            checks.RunAsync(ending.Token),
            ServeAsync("--docker-socket", options.DockerSocket ?? "", docker.RunSocketAsync),
            ServeAsync("--docker-addr", options.DockerAddress, docker.RunTlsAsync),
            ServeAsync("--dashboard-addr", options.DashboardAddress, dashboard.RunAsync),
            ServeAsync("the dashboard's route at", Path.Combine(options.RunDirectory, Model.Login.DashboardRoute.RelaySocket), dashboard.RelayAsync),
            ServeAsync("--git-webhook-addr", options.WebhookAddress, new Git.WebhookServer(roles, time).RunAsync),
            ServeAsync("--metrics-addr", options.MetricsAddress, (address, token) => MetricsServer.RunAsync(address, metrics, roles, token)),
        ];
        Task first = await Task.WhenAny([.. engines, .. parts, Task.Delay(Timeout.InfiniteTimeSpan, time, ct)]);
        bool isShutdown = ct.IsCancellationRequested
            && (File.Exists(Path.Combine(options.RunDirectory, "removing")) // left by the Debian package's prerm
                || await MachineShutdown.HasBegunAsync(time));
        Task announced = isShutdown ? proxy.AnnounceStopAsync(CancellationToken.None) : Task.CompletedTask;

        // The final sync needs the network, the agent's session and, for a quorum, this node's manager.
        if (isShutdown && roles.Agent is { } agent) await agent.SyncVolumesAsync();
        await announced;
        await ending.CancelAsync();
        await EndAsync(isShutdown ? TimeoutAtShutdown : WaitTimeout, parts);
        if (isShutdown) proxy.Dismiss();
        if (isShutdown) await engine.StopAllAsync(CancellationToken.None); // behind the parts: nobody notes that they end, or starts others
        if (isShutdown) names.Dismiss(); // containers resolve names until they have stopped
        await last.CancelAsync(); // until then somebody keeps the logs: containers write on
        await EndAsync(WaitTimeout, engines);
        await first;

        Task EndAsync(TimeSpan timeout, params Task[] ended) =>
            Task.WhenAny(Task.WhenAll(ended), Task.Delay(timeout, time, CancellationToken.None));

        // The cluster's own work does not wait for these optional servers. An empty address disables one.
        Task ServeAsync(string option, string address, Func<string, CancellationToken, Task> runAsync) => address.Length == 0
            ? Task.Delay(Timeout.InfiniteTimeSpan, time, ending.Token)
            : OptionalServer.RunAsync(
                token => runAsync(address, token),
                reason => LogNotServed(loggers.CreateLogger(LogName), option, address, reason, OptionalServer.RetryPeriod.TotalSeconds),
                time, ending.Token);
    }

    private static async Task RunContainersAsync(ContainerEngine engine, StandaloneContainers containers, CancellationToken ct)
    {
        await engine.WaitReadyAsync(ct);
        await containers.RunAsync(ct);
    }

    private static string Version =>
        Assembly.GetExecutingAssembly().GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "0";

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "clusterd cannot serve {Option} {Address}: {Reason} (retrying every {Seconds} s)")]
    private static partial void LogNotServed(ILogger logger, string option, string address, string reason, double seconds);
}
