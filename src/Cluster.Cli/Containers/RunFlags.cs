using Cluster.Cli.Services.Flags;
using Cluster.Model.Addresses;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Containers;

/// <summary>
/// The flags of <c>docker run</c>. Flags that have the same name for services are read by the same classes. Flags that
/// only <c>service create</c> has are not accepted.
/// </summary>
internal sealed class RunFlags : SpecFlags
{
    /// <summary>Service flags that have another name here, or no meaning for a single container.</summary>
    private static readonly string[] OfServices =
    [
        "--config", "--container-label", "--drain", "--generic-resource", "--group", "--host", "--limit-cpu", "--limit-memory", "--limit-pids",
        "--memory-swap", "--reserve-cpu", "--reserve-memory", "--secret", "--stop-grace-period",
    ];

    private readonly SpecFlags[] _shared;
    private readonly MemoryFlags _memory = new();
    private readonly CgroupFlags _cgroup = new();
    private readonly Option<string[]> _networks;
    private readonly Option<string[]> _aliases;
    private readonly Option<string> _address;
    private readonly Option<string[]> _ports;
    private readonly Option<bool> _allPorts;
    private readonly Option<string[]> _exposed;
    private readonly Option<string[]> _volumesFrom;
    private readonly Option<string[]> _volumes;
    private readonly Option<string[]> _labels;
    private readonly Option<string[]> _labelFiles;
    private readonly Option<string> _gpus;
    private readonly Option<string[]> _groups;
    private readonly Option<string[]> _hosts;
    private readonly Option<string> _domain;
    private readonly Option<string> _keptCpus;
    private readonly Option<string> _cpus;
    private readonly Option<long?> _pids;
    private readonly Option<int?> _stopTimeout;
    private readonly Option<string> _restart;
    private readonly Option<bool> _remove;

    public RunFlags(Func<string, string?> environment)
        : base(isUpdate: false)
    {
        _shared =
        [
            new ProcessFlags(isUpdate: false, environment), new SecretFlags(isUpdate: false), new NameFlags(isUpdate: false),
            new HealthFlags(isUpdate: false, isService: false),
            new ResourceFlags(isUpdate: false), new IsolationFlags(isUpdate: false), new PrivilegeFlags(isUpdate: false, ofService: false),
        ];
        _ports = Texts("--publish", "Publish a port on this machine: 8080:80, 127.0.0.1:8080:80 on one address only, or 80 on a free port", "-p");
        _allPorts = Switch("--publish-all", "Publish all exposed ports on free ports", "-P");
        _exposed = Texts("--expose", "Expose a port, such as 80 or 53/udp, for --publish-all and for proxies that discover ports");
        _volumesFrom = Texts("--volumes-from", "Mount the volumes and bind mounts of another container at the same paths: NAME or NAME:ro");
        _volumes = Texts("--volume", "Mount a volume, data:/var/lib/data, or a host directory, /srv/www:/www:ro", "-v");
        _networks = Texts(
            "--network",
            "bridge (default), host, none, or container:NAME to share a container's network; or a network with name resolution, "
                + "as NAME or name=NAME,alias=OTHER-NAME: local ('cluster network create --driver bridge') or cluster-wide "
                + "('cluster network create --attachable')",
            "--net");
        _aliases = Texts("--network-alias", "Network alias for the container", "--net-alias");
        _address = Text("--ip", "IPv4 address on the network given with --network (default: the next free one)");
        _labels = Texts("--label", "Set a label, key=value", "-l");
        _labelFiles = Texts("--label-file", "Read labels from a file, one per line");
        _gpus = Text("--gpus", "GPUs to add to the container: all, a count, or device=0,2");
        _groups = Texts("--group-add", "Additional group for the container's user");
        _hosts = Texts("--add-host", "Add an entry to /etc/hosts, name:address");
        _domain = Text("--domainname", "Domain name of the container, such as example.org");
        _keptCpus = Text("--reserve-cpu", "CPUs reserved for the container; the cluster does not schedule tasks onto them");
        _cpus = Text("--cpus", "CPU limit, such as 0.5");
        _pids = LongNumber("--pids-limit", "Maximum number of processes (default: unlimited)");
        _stopTimeout = Number("--stop-timeout", "Seconds between the stop signal and SIGKILL (default: 10)");
        _restart = Text("--restart", "Restart policy when the container exits: no (default), on-failure[:N], always, or unless-stopped");
        _remove = Switch("--rm", "Remove the container and its anonymous volumes when it exits");
    }

    public void AddTo(Command command)
    {
        IEnumerable<Option> shared = _shared.SelectMany(static part => part.Options).Where(static option => !OfServices.Contains(option.Name));
        foreach (Option option in (IEnumerable<Option>)[.. shared, .. _memory.Options, .. _cgroup.Options, .. Options]) command.Add(option);
    }

    /// <summary>Applies the flags that are shared with services.</summary>
    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags) =>
        _shared.Append(_memory).Aggregate(spec, (present, part) => part.Apply(present, flags));

    public StandaloneSpec Read(string name, string image, IEnumerable<string> command, ParseResult flags)
    {
        ContainerSpec given = new() { Image = image, Args = command.ToValueList() };
        ServiceSpec shared = WithoutEntrypoint(Apply(new ServiceSpec { Name = name, Container = given }, flags), flags);
        Privileges privileges = shared.Container.Privileges;
        Mount[] volumes = [.. (flags.GetValue(_volumes) ?? []).Select(static text => WithFullPath(VolumeSyntax.Parse(text).OrFail()))];
        (NetworkMode mode, ValueList<NetworkAttachment> networks, string owner) = Networks(flags);
        (LocalRestart restart, int attempts) = LocalRestartSyntax.Parse(flags.GetValue(_restart) ?? "").OrFail();
        return new StandaloneSpec
        {
            Name = name,
            Container = shared.Container with
            {
                Labels = ReadLabels(flags),
                Groups = (flags.GetValue(_groups) ?? []).ToValueList(),
                Hosts = (flags.GetValue(_hosts) ?? []).ToValueList(),
                Mounts = [.. shared.Container.Mounts.Select(WithDotsResolved), .. volumes],
                Privileges = privileges with { Devices = [.. privileges.Devices, .. Gpus(flags)] },
                StopGracePeriod = flags.GetValue(_stopTimeout) is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
            },
            Resources = shared.Resources with
            {
                Limits = shared.Resources.Limits with { NanoCpus = ValueOr(flags, _cpus, 0, Cpus) },
                Reservations = shared.Resources.Reservations with { NanoCpus = ValueOr(flags, _keptCpus, 0, Cpus) },
                PidsLimit = Math.Max(0, flags.GetValue(_pids) ?? 0), // -1 is Docker's word for unlimited
                Cgroup = _cgroup.Read(flags),
                LayerBytes = _cgroup.ReadLayerBytes(flags),
            },
            DomainName = flags.GetValue(_domain) ?? "",
            LogDriver = shared.LogDriver,
            Network = mode,
            Networks = networks,
            NetworkOf = owner,
            Addresses = Addresses(flags, networks),
            PublishesAll = flags.GetValue(_allPorts),
            ExposedPorts = (flags.GetValue(_exposed) ?? []).SelectMany(static text => PortSyntax.Parse(text).OrFail())
                .Select(static port => $"{port.TargetPort}/{PortSyntax.Name(port.Protocol)}").ToValueList(),
            VolumesFrom = (flags.GetValue(_volumesFrom) ?? []).ToValueList(),
            Ports = (flags.GetValue(_ports) ?? []).SelectMany(static text => LocalPortSyntax.Parse(text).OrFail()).ToValueList(),
            Restart = restart,
            RestartAttempts = attempts,
            IsRemovedAtEnd = flags.GetValue(_remove),
        };
    }

    /// <summary>
    /// An empty <c>--entrypoint</c> clears the image's entrypoint, so only the words after the image are run.
    /// </summary>
    private static ServiceSpec WithoutEntrypoint(ServiceSpec spec, ParseResult flags)
    {
        ContainerSpec container = spec.Container;
        if (flags.GetValue<string>("--entrypoint") is not null && container.Command.IsEmpty)
            container = container.WithProgram(ContainerProgram.NoEntrypoint, container.Args);
        return container.LacksProgram()
            ? throw new CliException("--entrypoint '' clears the image's entrypoint: give a command after the image")
            : spec with { Container = container };
    }

    private static long Cpus(string text) => CpuCount.Parse(text).OrFail();

    private ValueList<string> Gpus(ParseResult flags) => ValueOr(flags, _gpus, [], static text => GpuSyntax.Parse(text).OrFail());

    private Labels ReadLabels(ParseResult flags)
    {
        IEnumerable<string> ofFiles = (flags.GetValue(_labelFiles) ?? []).SelectMany(static path => ProcessFlags.ReadEntries("--label-file", path));
        return LabelSyntax.Parse([.. ofFiles, .. flags.GetValue(_labels) ?? []]).OrFail();
    }

    private static Mount WithFullPath(Mount mount) =>
        mount.Type == MountType.Bind ? mount with { Source = Path.GetFullPath(mount.Source) } : mount;

    /// <summary>As in Docker, the source of <c>--mount</c> is relative only if it begins with a dot.</summary>
    private static Mount WithDotsResolved(Mount mount) => mount.Source.StartsWith('.') ? WithFullPath(mount) : mount;

    private ValueList<WantedAddress> Addresses(ParseResult flags, ValueList<NetworkAttachment> networks)
    {
        if (flags.GetValue(_address) is not { Length: > 0 } text) return [];
        if (!NetworkAddress.TryParse(text, out NetworkAddress address)) throw new CliException($"--ip '{text}' is not an IP address");
        return networks is [var network]
            ? [new WantedAddress(network.Name, address)]
            : throw new CliException("--ip needs exactly one network created with 'cluster network create --driver bridge': give "
                + "it with --network, and add others with 'cluster network connect'");
    }

    /// <summary>The owner is the container whose network this one shares, or empty if it has its own.</summary>
    private (NetworkMode Mode, ValueList<NetworkAttachment> Networks, string Owner) Networks(ParseResult flags)
    {
        string[] given = flags.GetValue(_networks) ?? [], aliases = flags.GetValue(_aliases) ?? [];
        if (given is [var only] && aliases.Length == 0 && only.StartsWith(HostConfigJson.OtherContainer, StringComparison.Ordinal))
            return (NetworkMode.Bridge, [], only[HostConfigJson.OtherContainer.Length..]);
        NetworkMode[] modes = [.. given.Select(ModeOf).OfType<NetworkMode>().Distinct()];
        if (modes.Length > 1) throw new CliException($"--network {modes[0]} and --network {modes[1]} cannot be combined".ToLowerInvariant());
        ValueList<NetworkAttachment> networks = given.Where(static name => ModeOf(name) is null)
            .Select(static text => NetworkAttachmentSyntax.Parse(text).OrFail())
            .Select(network => network with { Aliases = [.. network.Aliases, .. aliases] }).ToValueList();
        return aliases.Length > 0 && networks.IsEmpty
            ? throw new CliException("--network-alias needs a network created with 'cluster network create --driver bridge': "
                + "give one with --network")
            : (modes.FirstOrDefault(), networks, "");
    }

    private static NetworkMode? ModeOf(string name) => name switch
    {
        "bridge" or "default" => NetworkMode.Bridge,
        "host" => NetworkMode.Host,
        "none" => NetworkMode.None,
        _ => null,
    };
}
