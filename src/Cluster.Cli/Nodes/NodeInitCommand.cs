using System.Globalization;
using Cluster.Api.V1;
using Cluster.Cli.Certificates;
using Cluster.Cli.Settings;
using Cluster.Cli.Setup;
using Cluster.Client.Doctor;
using Cluster.Client.Nodes;
using Cluster.Setup;

namespace Cluster.Cli.Nodes;

/// <summary><c>node init</c>: makes this machine the first manager of a new cluster, or sets up other machines through SSH.</summary>
internal sealed class NodeInitCommand : CliCommand
{
    public const string DataPathHelp =
        "Address or network device for the traffic between containers (default: the address that managers see)";

    public const string SnapshotsBySize = "managers take snapshots automatically, based on the size of their log";

    private readonly Option<string> _name;
    private readonly Option<string> _advertise;
    private readonly Option<string> _listen;
    private readonly Option<string> _dataPath;
    private readonly Option<string> _availability;
    private readonly SettingFlags<ClusterSpec> _settings;
    private readonly SettingFlags<ClusterSpec> _overlays;
    private readonly Option<bool> _forceNewCluster;
    private readonly Option<string> _rootCertificate;
    private readonly Option<string> _rootKey;
    private readonly SshInit _ssh;

    public NodeInitCommand(CliContext context)
        : base(context, "init", "Create a new cluster, with this machine as its first manager; or install one on other machines through SSH")
    {
        _name = Text("--name", "Name of this node in the cluster (default: its host name); it must be unique" + PerHostValue.Help);
        _advertise = Text(
            "--advertise-addr",
            "Address or network device at which other nodes reach this one, as ADDRESS[:PORT] (default: detected, with the listen port)"
                + PerHostValue.Help);
        _listen = Text("--listen-addr", "Address or network device to listen on, as ADDRESS[:PORT] (default: 0.0.0.0:2377)" + PerHostValue.Help);
        _dataPath = Text("--data-path-addr", DataPathHelp + PerHostValue.Help);
        _availability = Text("--availability", "Availability of the node: active (default), pause or drain");
        _settings = new(this, ClusterSpecSettings.Table);
        _overlays = new(this, ClusterSpecSettings.Permanent);
        _forceNewCluster = Switch(
            "--force-new-cluster", "Recover from a permanent loss of quorum: continue with this manager alone, keeping the state in its log");
        _rootCertificate = Text("--ca-cert", "Path of a PEM root certificate for the cluster (default: the cluster generates one)");
        _rootKey = Text("--ca-key", "Path of the root's PEM key; without it, --external-ca signs certificates");
        ValueNotNeededSince(SnapshotsBySize, "--max-snapshots", "--snapshot-interval");
        _ssh = new SshInit(this, new NodeFlags(_name, _advertise, _listen, _dataPath));
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ClusterSpec spec = new();
        _settings.ApplyTo(spec, flags);
        _overlays.ApplyTo(spec, flags);
        InitRequest request = new()
        {
            Name = flags.GetValue(_name) ?? "",
            AdvertiseAddress = flags.GetValue(_advertise) ?? "",
            ListenAddress = flags.GetValue(_listen) ?? "",
            DataPathAddress = flags.GetValue(_dataPath) ?? "",
            Availability = NodeText.ParseAvailability(flags.GetValue(_availability)),
            Spec = spec,
            ForceNewCluster = flags.GetValue(_forceNewCluster),
        };
        if (flags.GetValue(_rootCertificate) is { } root) request.RootCertificateDer = PemFile.ReadCertificate(root);
        else if (flags.GetValue(_rootKey) is not null) throw new CliException("--ca-key requires --ca-cert");
        if (flags.GetValue(_rootKey) is { } key) request.RootKeyPkcs8 = PemFile.ReadKey(key);
        if (await _ssh.TryRunAsync(Context, flags, request, ct)) return;
        if (request.ForceNewCluster) RefuseOthers(flags);
        if (spec.Production) await Production.ProductionSupport.RequireAsync(daemon, ct);
        if (spec.EncryptTraffic) await Encryption.EncryptionSupport.RequireAsync(daemon, ct);
        await HostWarnings.WriteAsync(Context, daemon, ct);
        InitResponse response = await daemon.CallAsync(() => daemon.Node.InitAsync(request, cancellationToken: ct));
        if (request.ForceNewCluster)
        {
            await Output.WriteLineAsync($"Cluster recovered: this node ({response.NodeId}) is now its only manager. "
                + "The former managers become workers when they return; 'cluster node promote' makes them managers again.");
            await Context.Error.WriteLineAsync(
                "warning: revocations that this manager had not received are undone: check them with 'cluster cert ls'");
            return;
        }

        await Output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"""
            Cluster initialized: this node ({response.NodeId}) is now a manager.

            To add a worker to this cluster, run this on the other machine:

                cluster node join --token {response.WorkerToken} {response.ManagerAddress}

            'cluster node join-token worker' shows this again; 'cluster node join-token manager' shows the command for managers.
            """));
        if (spec.Autolock) await UnlockKeyNotice.WriteAsync(daemon, Output, ct);
    }

    /// <summary>Rejects the other flags. The cluster keeps its settings, so they would have no effect.</summary>
    private void RefuseOthers(ParseResult flags)
    {
        Option[] others = [_name, _advertise, _listen, _dataPath, _availability, _rootCertificate, _rootKey, .. _overlays.All];
        foreach (Option option in others.Where(option => flags.GetResult(option) is not null).Concat(_settings.GivenIn(flags)))
        {
            throw new CliException($"{option.Name} cannot be combined with --force-new-cluster: the cluster keeps its settings");
        }
    }
}
