using System.Globalization;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.DockerFormat.Reading;

/// <summary>Reads a standalone container's settings from Docker's HostConfig.</summary>
public static class HostConfigReader
{
    public static StandaloneSpec Apply(StandaloneSpec spec, JsonFields json)
    {
        json.Pass("ContainerIDFile", "ConsoleSize"); // clients write the file themselves, and tell the size again once it runs
        json.Only("Isolation", "default");
        json.Only("Runtime", "runc");
        json.Only("VolumeDriver", "local");
        json.Only("CgroupnsMode", "private");
        json.Only("UsernsMode", "host");
        json.Only("UTSMode", "host");
        UnsupportedContainerFields.RefuseOfHost(json);
        bool hasHostUts = json.Text("UTSMode").Length > 0;

        // A client that creates a container from the output of inspect sends the machine's name back.
        bool hasHostsName = hasHostUts && spec.Container.Hostname == Environment.MachineName;
        ValueList<string> tmpfs = json.Map("Tmpfs").Items.Select(static mount => $"{mount.Key}:{mount.Value}").ToValueList();
        Mount[] binds = [.. json.Texts("Binds").Select(text => VolumeSyntax.Parse(text).OrRefuse(json.PathOf("Binds")))];
        Mount[] mounts = [.. json.Objects("Mounts").Select(MountReader.Read)];
        JsonFields restart = json.Object("RestartPolicy"), ports = json.Object("PortBindings");
        return spec with
        {
            Container = spec.Container with
            {
                Hostname = hasHostsName ? null : spec.Container.Hostname,
                Mounts = [.. binds, .. mounts, .. ReadMemory(json, tmpfs)],
                Groups = json.Texts("GroupAdd"),
                Hosts = json.Texts("ExtraHosts"),
                Dns = new DnsSpec { Servers = json.Texts("Dns"), Search = json.Texts("DnsSearch"), Options = json.Texts("DnsOptions") },
                Init = json.FlagOrNull("Init"),
                ReadOnlyRoot = json.Flag("ReadonlyRootfs"),
                Sysctls = json.Map("Sysctls"),
                CapabilityAdd = json.Texts("CapAdd"),
                CapabilityDrop = json.Texts("CapDrop"),
                Ulimits = ContainerReader.UlimitsOf(json),
                OomScoreAdj = json.Count("OomScoreAdj"),
                Privileges = ReadPrivileges(json),
            },
            Resources = new ResourceRequirements
            {
                Limits = new Resources(json.Number("NanoCpus"), json.Number("Memory")),
                Reservations = new Resources(0, json.Number("MemoryReservation")),
                SwapBytes = ReadSwap(json),
                PidsLimit = Math.Max(0, json.Number("PidsLimit")), // -1 is Docker's word for unlimited
                Cgroup = CgroupReader.Read(json),
                LayerBytes = CgroupReader.ReadLayerBytes(json),
            },
            HasHostUts = hasHostUts,
            HasPrivateCgroups = json.Text("CgroupnsMode").Length > 0,
            DeviceRules = json.Texts("DeviceCgroupRules"),
            LogDriver = ReadLog(json.Object("LogConfig")),
            Network = NodeNetworks.ModeOf(json.Text("NetworkMode")) ?? NetworkMode.Bridge,
            NetworkOf = OtherIn(json.Text("NetworkMode")),
            ProcessesOf = OtherIn(json.Text("PidMode")),
            Ports = ReadPorts(ports),
            SentPorts =
            [
                .. ports.Names.SelectMany(target => ports.Objects(target)
                    .Select(binding => $"{target} {binding.Text("HostIp")} {binding.Text("HostPort")}")),
            ],
            PublishesAll = json.Flag("PublishAllPorts"),
            VolumesFrom = json.Texts("VolumesFrom"),
            Restart = LocalRestartSyntax.Parse(restart.Text("Name")).OrRefuse(json.PathOf("RestartPolicy")).Restart,
            RestartAttempts = restart.Count("MaximumRetryCount"),
            IsRemovedAtEnd = json.Flag("AutoRemove"),
            SentTmpfs = tmpfs,
            SentBinds = json.Texts("Binds"),
            SentMountTargets = [.. mounts.Select(static mount => mount.Target)],
        };
    }

    /// <summary>
    /// Returns the container that a mode such as <c>container:db</c> names, or an empty string if there is none.
    /// </summary>
    public static string OtherIn(string mode) =>
        mode.StartsWith(HostConfigJson.OtherContainer, StringComparison.Ordinal) ? mode[HostConfigJson.OtherContainer.Length..] : "";

    private static long? ReadSwap(JsonFields json) =>
        json.Number("MemorySwap") is not 0 and var both ? SwapSize.Beyond(both, json.Number("Memory")).OrRefuse(json.PathOf("MemorySwap")) : null;

    /// <summary>
    /// The default driver without options counts as unset, because it is what is reported when none was chosen.
    /// </summary>
    private static LogDriver? ReadLog(JsonFields json)
    {
        string name = json.Text("Type") is { Length: > 0 } given ? given : LogDriver.JsonFile;
        Labels options = UnsupportedContainerFields.WithoutIdle(json.Map("Config"));
        return name == LogDriver.JsonFile && options.Items.Count == 0 ? null : new LogDriver(name, options);
    }

    /// <summary>The bindings are keyed by container port, such as <c>80/tcp</c>.</summary>
    private static ValueList<LocalPort> ReadPorts(JsonFields json) => json.Names.SelectMany(target => json.Objects(target).SelectMany(binding =>
    {
        string address = binding.Text("HostIp"), port = binding.Text("HostPort");
        string text = address.Length > 0 ? $"{address}:{port}:{target}" : port.Length > 0 ? $"{port}:{target}" : target;
        return LocalPortSyntax.Parse(text).OrRefuse(json.PathOf(target));
    })).ToValueList();

    /// <summary>Reads the tmpfs mounts.</summary>
    private static IEnumerable<Mount> ReadMemory(JsonFields json, ValueList<string> tmpfs)
    {
        foreach (string text in tmpfs) yield return TmpfsSyntax.Parse(text).OrRefuse(json.PathOf("Tmpfs"));
        if (HostConfigJson.SharedMemoryOf(json.Number("ShmSize")) is { } shared) yield return shared;
    }

    private static Privileges ReadPrivileges(JsonFields json)
    {
        const string Host = "host", Private = "private", Shareable = "shareable";
        if (OtherIn(json.Text("PidMode")).Length == 0) json.Only("PidMode", Private, Host, HostConfigJson.OtherContainer + "NAME");
        if (OtherIn(json.Text("IpcMode")).Length > 0)
            json.Refuse("IpcMode", "containers share memory through the node: give both IpcMode host, or one volume");
        json.Only("IpcMode", Private, Shareable, Host);
        Privileges privileges = new()
        {
            HasAll = json.Flag("Privileged"),
            HasHostProcesses = json.Text("PidMode") == Host,
            HasHostIpc = json.Text("IpcMode") == Host,
            Devices = [.. json.Objects("Devices").Select(static device =>
                string.Join(':', device.Text("PathOnHost"), device.Text("PathInContainer"), device.Text("CgroupPermissions"))),
                .. json.Objects("DeviceRequests").SelectMany(ReadNamedDevices)],
        };
        return json.Texts("SecurityOpt").Aggregate(privileges, (present, option) => SecurityOptionSyntax.Apply(
            present, option, path => throw json.Wrong("SecurityOpt", $"the text of '{path}'")).OrRefuse(json.PathOf("SecurityOpt")));
    }

    /// <summary>
    /// Reads Container Device Interface names. As in Docker, <c>--gpus</c> requests map to such names too.
    /// </summary>
    private static IEnumerable<string> ReadNamedDevices(JsonFields json)
    {
        const string Gpu = "gpu";
        string[] capabilities = [.. json.Lists("Capabilities").SelectMany(static all => all)];
        if (capabilities.Length == 0)
        {
            json.Only("Driver", "cdi");
            return json.Texts("DeviceIDs");
        }

        json.Only("Driver", "nvidia");
        if (!capabilities.Contains(Gpu)) throw json.Wrong("Capabilities", $"{Gpu}, or Driver cdi with DeviceIDs,");
        ValueList<string> ids = json.Texts("DeviceIDs");
        int count = json.Count("Count");
        if (count > SpecLimits.MaxItems)
            throw json.Wrong("Count", string.Create(CultureInfo.InvariantCulture, $"a number up to {SpecLimits.MaxItems}"));
        return ids.IsEmpty ? GpuSyntax.First(count) : ids.Select(GpuSyntax.NameOf);
    }
}
