using System.Net.Sockets;
using System.Security.Cryptography;
using Cluster.Api.V1;
using Cluster.Client.Contexts;
using Cluster.Client.Ssh;
using Cluster.Model.Certificates;
using Cluster.Rpc;
using Grpc.Core;

namespace Cluster.Client.Connection;

/// <summary>A connection to the services of the local daemon or a remote manager.</summary>
internal sealed class DaemonConnection : ClusterConnection
{
    /// <summary>A build step can be silent for minutes, so only pings notice a connection that was cut meanwhile.</summary>
    private static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(15), PingTimeout = TimeSpan.FromSeconds(45);

    private readonly System.Collections.Concurrent.ConcurrentDictionary<string, bool> _warned = new(StringComparer.Ordinal);
    private readonly CliContext _context;
    private readonly Func<IdentityBundle>? _identity;
    private readonly Func<SshContext>? _ssh;
    private readonly string? _socket;
    private readonly string _contextName;
    private readonly Func<RpcChannel> _open;
    private Lazy<RpcChannel> _channel;
    private volatile ManagerDistrust? _distrust;
    private Func<string, bool> _isAvoided = static _ => false;

    /// <summary>Selects the daemon on this machine.</summary>
    public DaemonConnection(CliContext context, string socket)
        : this(context, ContextStore.Default, socket, _ => Connect(context, socket))
    {
    }

    /// <summary>Connects on first use to the first manager of a context that accepts a connection.</summary>
    public DaemonConnection(CliContext context, string name, Func<IdentityBundle> identity)
        : this(context, name, socket: null, daemon => daemon.Connect(context, identity()))
    {
        _identity = identity;
        IsRemote = true;
    }

    /// <summary>Connects on first use to the first manager of an SSH context that responds.</summary>
    public DaemonConnection(CliContext context, string name, Func<SshContext> ssh)
        : this(context, name, socket: null, daemon => daemon.Connect(context, ssh()))
    {
        _ssh = ssh;
        IsRemote = true;
    }

    private DaemonConnection(CliContext context, string name, string? socket, Func<DaemonConnection, RpcChannel> open)
        : base(context.Time, context.Ids)
    {
        (_context, _contextName, _socket, _open) = (context, name, socket, () => open(this));
        _channel = new Lazy<RpcChannel>(_open);
    }

    /// <summary>Whether the connection is remote, in which case machine-local calls are unavailable.</summary>
    public bool IsRemote { get; private init; }

    /// <summary>The socket of the daemon on this machine, or null if the connection goes elsewhere.</summary>
    public string? SocketPath => _socket;

    /// <summary>The nodes of an SSH context, or null for other connections.</summary>
    public SshContext? Ssh => _ssh?.Invoke();

    /// <summary>The name of the context, or the path of the identity.</summary>
    public string ContextName => _contextName;

    /// <summary>Whether ssh may ask for passphrases and about host keys.</summary>
    public bool MayPrompt { get; set; } = true;

    /// <summary>
    /// The user whose permissions apply, set once a remote call was made. Null means root on this machine.
    /// </summary>
    public UserIdentity? Person { get; private set; }

    /// <summary>The manager's address, set once a remote call was made.</summary>
    public string Manager { get; private set; } = "";

    /// <summary>Stores the manager that the context tries first from now on. Null if there is no stored context.</summary>
    public Action<string>? StoreManager { get; init; }

    /// <summary>The images of this machine or of the connected manager, for the methods that managers serve too.</summary>
    public Api.V1.Images.ImagesClient HostImages => new(_channel.Value);

    /// <inheritdoc cref="HostImages"/>
    public Builds.BuildsClient HostBuilds => new(_channel.Value);

    public ImageArchives.ImageArchivesClient Archives => new(_channel.Value);

    public LocalNode.LocalNodeClient Node => IsRemote ? throw OnlyHere() : new LocalNode.LocalNodeClient(_channel.Value);

    /// <summary>Like <see cref="Node"/>, but through SSH it is the manager that responds.</summary>
    public LocalNode.LocalNodeClient ConnectedNode => Ssh is null ? Node : new LocalNode.LocalNodeClient(_channel.Value);

    public Api.V1.Images.ImagesClient Images => IsRemote ? throw OnlyHere() : new Api.V1.Images.ImagesClient(_channel.Value);

    public Builds.BuildsClient Builds => IsRemote ? throw OnlyHere() : new Builds.BuildsClient(_channel.Value);

    public Api.V1.Volumes.VolumesClient Volumes => IsRemote ? throw OnlyHere() : new Api.V1.Volumes.VolumesClient(_channel.Value);

    public LocalContainers.LocalContainersClient Containers =>
        IsRemote ? throw OnlyHere() : new LocalContainers.LocalContainersClient(_channel.Value);

    public LocalNetworks.LocalNetworksClient LocalNetworks =>
        IsRemote ? throw OnlyHere() : new LocalNetworks.LocalNetworksClient(_channel.Value);

    public LocalVolumeData.LocalVolumeDataClient LocalVolumeData =>
        IsRemote ? throw OnlyHere() : new LocalVolumeData.LocalVolumeDataClient(_channel.Value);

    public LocalDoctor.LocalDoctorClient LocalDoctor => IsRemote ? throw OnlyHere() : new LocalDoctor.LocalDoctorClient(_channel.Value);

    public Api.V1.Usage.UsageClient Usage => new(_channel.Value);

    protected override ChannelBase Channel => _channel.Value;

    /// <summary>Selects the daemon of another machine, through a channel to its local socket.</summary>
    public static DaemonConnection Through(CliContext context, Func<RpcChannel> open) =>
        new(context, ContextStore.Default, socket: null, _ => open());

    /// <summary>Selects this machine's manager for a remote user, to whom machine-local calls are unavailable.</summary>
    public static DaemonConnection OnBehalf(CliContext context, Func<RpcChannel> open) =>
        new(context, ContextStore.Default, socket: null, _ => open()) { IsRemote = true };

    public DateTime Within(TimeSpan timeout) => _context.Time.GetUtcNow().UtcDateTime + timeout;

    /// <summary>Prints warnings that the daemon has sent.</summary>
    public async Task WarnAsync(params IEnumerable<string> warnings)
    {
        // The verdict of a release may repeat a warning about its deployment.
        foreach (string warning in warnings.Where(warning => _warned.TryAdd(warning, true)))
            await _context.Error.WriteLineAsync($"warning: {Visible.Value(warning)}");
    }

    public override async Task RemarkAsync(IEnumerable<string> warnings, IEnumerable<string> notes)
    {
        await WarnAsync(warnings);
        foreach (string note in notes) await _context.Error.WriteLineAsync($"note: {Visible.Value(note)}");
    }

    /// <summary>For a call whose answer only adds a hint, and is not worth a longer wait.</summary>
    public CallOptions Briefly(CancellationToken ct) => new(deadline: Within(TimeSpan.FromSeconds(2)), cancellationToken: ct);

    public override async Task<T> CallAsync<T>(Func<AsyncUnaryCall<T>> call)
    {
        try
        {
            return await base.CallAsync(call);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && WhyNobodyListens() is not null)
        {
            throw Explain(e);
        }
    }

    public override CliException Explain(RpcException e) => WhyNobodyListens() ?? new CliException(RpcErrorText.Of(e));

    /// <summary>
    /// Reconnects to the first manager of the context that accepts a connection now. No other call may be in progress.
    /// </summary>
    /// <param name="isAvoided">Whether to try the manager with an address last.</param>
    public void ChooseAgain(Func<string, bool>? isAvoided = null)
    {
        Close();
        _isAvoided = isAvoided ?? (static _ => false);
        _channel = new Lazy<RpcChannel>(_open);
    }

    public void RememberManager() => StoreManager?.Invoke(Manager);

    /// <summary>Whether an Unavailable call has lost its connection or its server, as opposed to having failed there.</summary>
    public bool IsLost(RpcException e) =>
        _distrust is null && (e.Status.DebugException is not null || e.Status.Detail.StartsWith("The server is stopping", StringComparison.Ordinal));

    /// <summary>Returns a new connection for each manager of the context, and none for the local daemon.</summary>
    public IReadOnlyList<DaemonConnection> OpenEachManager()
    {
        if (Ssh is { } ssh)
            return [.. ssh.Managers.Select(manager => new DaemonConnection(_context, _contextName, () => SshContext.Of(ssh.ClusterId, [manager])))];
        if (_identity?.Invoke() is not { } identity) return [];
        return [.. identity.Managers.Select(manager => new DaemonConnection(_context, _contextName, () => identity with { Managers = [manager] }))];
    }

    protected override void Close()
    {
        if (_channel.IsValueCreated) _channel.Value.Dispose();
    }

    public CliException OnlyHere() => new(
        $"this command works only on the local machine, but context {_contextName} is a remote cluster: "
        + (Ssh is null ? "" : "log in to a node and run it there, or ") + $"use --context {ContextStore.Default}");

    private static RpcChannel Connect(CliContext context, string socket)
    {
        Metadata? limits = context.Environment(Api.Roles.GitSyncOptions.FollowerVariable) is { Length: > 0 } follower
            ? new() { { Api.Roles.GitSyncOptions.FollowerHeader, follower } }
            : null;
        return new RpcChannel(new RpcChannelOptions { Address = RpcAddress.Unix(socket), DefaultMetadata = limits });
    }

    private RpcChannel Connect(CliContext context, SshContext ssh)
    {
        SshNode[] nodes = [.. ssh.Nodes.OrderBy(node => _isAvoided(node.Address.ToString()))];
        RpcChannel channel = SshManagerProbe.Connect(context, ssh with { Nodes = nodes }, MayPrompt);
        Manager = channel.Target;

        // Otherwise every command would wait for the timeout of a machine that is down.
        if (Manager != nodes[0].Address.ToString()) RememberManager();
        return channel;
    }

    private RpcChannel Connect(CliContext context, IdentityBundle identity)
    {
        RpcClientTls tls;
        try
        {
            if (identity.WhyLoginEnded(_contextName, context.Time) is { } ended) throw new CliException(ended);
            tls = identity.ToTls(context.Time, reason => _distrust = reason);
            Person = identity.Person;
        }
        catch (CryptographicException e)
        {
            throw new CliException(
                $"the identity of {_contextName} is damaged ({e.Message}): use another copy of the file, or a new one from 'cluster cert issue'");
        }

        RpcAddress address =
            ManagerProbe.FirstReachable([.. identity.Managers.OrderBy(manager => _isAvoided(RpcAddress.Parse(manager).ToString()))]);
        Manager = address.ToString();
        return new RpcChannel(new RpcChannelOptions
        {
            Address = address,
            Tls = tls,
            KeepAlivePingDelay = PingDelay,
            KeepAlivePingTimeout = PingTimeout,
            PingsOnlyDuringCalls = true,
        });
    }

    private CliException? WhyNobodyListens()
    {
        if (_distrust is { } distrust)
        {
            if (distrust.IsAboutTime) return new CliException(distrust.Message);
            return new CliException($"{distrust.Message}. If the cluster's root CA was rotated, "
                + $"context {_contextName} needs a new identity: 'cluster cert issue' on a manager, "
                + "then 'cluster context rm' and 'cluster context create' here");
        }

        if (_socket is null) return null;
        try
        {
            using Socket probe = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            probe.Connect(new UnixDomainSocketEndPoint(_socket));
            return null;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AccessDenied)
        {
            return new CliException(OperatingSystem.IsLinux() && Interop.GroupOf(_socket) is { } group
                ? $"permission denied at {_socket}: use sudo, or 'sudo usermod -aG {group} $USER' and log in again"
                : $"permission denied at {_socket}: the daemon's socket is for root; use sudo");
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            // A backup job has the daemon's socket, but not its program.
            return _context.IsDaemonInstalled() || File.Exists(_socket)
                ? new DaemonNotRunningException(_socket)
                : new CliException($"this machine is not a node (it has no clusterd): {WayElsewhere()}");
        }
    }

    private string WayElsewhere() => new ContextStore(_context.Environment).List() is [var known, ..]
        ? $"'cluster context use {known}' selects a remote cluster"
        : "'cluster context create NAME --identity FILE' gives access to a remote cluster, with a file from 'cluster cert issue' on a manager";
}
