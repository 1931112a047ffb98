using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.DockerFormat;

/// <summary>
/// Formats a container's host settings as Docker's HostConfig. Creating a container from the result gives an equal one.
/// </summary>
public static class HostConfigJson
{
    private const string SharedMemory = "/dev/shm";

    /// <summary>The default size of <see cref="SharedMemory"/>.</summary>
    private const long SharedMemoryBytes = 64 << 20;

    /// <summary>The prefix of a mode that shares another container's namespace.</summary>
    public const string OtherContainer = "container:";

    private const string Binds = "Binds", Mounts = "Mounts", Tmpfs = "Tmpfs", ShmSize = "ShmSize", Volumes = "Volumes";

    /// <summary>Returns null if the container has the default size.</summary>
    /// <param name="bytes">The requested maximum size, or 0 if it is unset.</param>
    public static Mount? SharedMemoryOf(long bytes) =>
        bytes is 0 or SharedMemoryBytes ? null : new Mount { Type = MountType.Tmpfs, Target = SharedMemory, TmpfsSizeBytes = bytes };

    public static JsonObject Of(StandaloneSpec spec)
    {
        ContainerSpec container = spec.Container;
        Privileges privileges = container.Privileges;
        Resources limits = spec.Resources.Limits;
        ILookup<string, Mount> mounts = MountsOf(spec);
        JsonObject json = new()
        {
            [Binds] = JsonText.Of(mounts[Binds].Select(mount => SentTextOf(spec, mount) ?? TextOf(mount))),
            [Mounts] = new JsonArray([.. mounts[Mounts].Select(TemplateJson.MountOf)]),
            [Tmpfs] = JsonText.Of(mounts[Tmpfs].Select(mount => KeyValuePair.Create(mount.Target, TmpfsOptionsOf(spec, mount)))),
            [ShmSize] = mounts[ShmSize].FirstOrDefault()?.TmpfsSizeBytes ?? SharedMemoryBytes,
            ["VolumesFrom"] = JsonText.Of(spec.VolumesFrom),
            ["NetworkMode"] = NetworkModeOf(spec),
            ["Links"] = JsonText.Of(spec.Links.Select(link => $"/{link.Container}:/{spec.Name}/{link.Alias}")),
            ["PortBindings"] = spec.SentPorts.IsEmpty ? LocalContainerJson.PortsOf(spec) : SentPortsOf(spec),
            ["PublishAllPorts"] = spec.PublishesAll,
            ["RestartPolicy"] = new JsonObject { ["Name"] = LocalRestartSyntax.Name(spec.Restart), ["MaximumRetryCount"] = spec.RestartAttempts },
            ["AutoRemove"] = spec.IsRemovedAtEnd,
            ["Memory"] = limits.MemoryBytes,
            ["MemoryReservation"] = spec.Resources.Reservations.MemoryBytes,
            ["MemorySwap"] = spec.Resources.SwapBytes switch { null => 0, < 0 => -1, var swap => limits.MemoryBytes + swap },
            ["MemorySwappiness"] = null,
            ["NanoCpus"] = limits.NanoCpus,
            ["PidsLimit"] = spec.Resources.PidsLimit,
            ["Ulimits"] = TemplateJson.UlimitsOf(container),
            ["OomScoreAdj"] = container.OomScoreAdj,
            ["Privileged"] = privileges.HasAll,
            ["ReadonlyRootfs"] = container.ReadOnlyRoot,
            ["Init"] = container.Init,
            ["GroupAdd"] = JsonText.Of(container.Groups),
            ["CapAdd"] = JsonText.Of(container.CapabilityAdd),
            ["CapDrop"] = JsonText.Of(container.CapabilityDrop),
            ["SecurityOpt"] = JsonText.Of(SecurityOf(privileges)),
            ["PidMode"] = spec.ProcessesOf.Length > 0 ? OtherContainer + spec.ProcessesOf : privileges.HasHostProcesses ? "host" : "",
            ["IpcMode"] = privileges.HasHostIpc ? "host" : "private",
            ["UTSMode"] = spec.HasHostUts ? "host" : "",
            ["CgroupnsMode"] = spec.HasPrivateCgroups ? "private" : "",
            ["Isolation"] = "default",
            ["Runtime"] = "runc",
            ["DeviceCgroupRules"] = JsonText.Of(spec.DeviceRules),
            ["Devices"] = new JsonArray([.. privileges.Devices.Where(static device => !DeviceSyntax.IsNamed(device)).Select(DeviceOf)]),
            ["DeviceRequests"] = NamedDevices(privileges),
            ["Sysctls"] = JsonText.Of(container.Sysctls.Items),
            ["ExtraHosts"] = JsonText.Of(container.Hosts),
            ["Dns"] = JsonText.Of(container.Dns.Servers),
            ["DnsSearch"] = JsonText.Of(container.Dns.Search),
            ["DnsOptions"] = JsonText.Of(container.Dns.Options),
            ["LogConfig"] = new JsonObject
            {
                ["Type"] = spec.LogDriver?.Name ?? LogDriver.JsonFile,
                ["Config"] = JsonText.Of((spec.LogDriver?.Options ?? Labels.Empty).Items),
            },
        };
        CgroupJson.AddStorageOptions(json, spec.Resources.LayerBytes);
        return CgroupJson.AddTo(json, spec.Resources.Cgroup);
    }

    public static string NetworkModeOf(StandaloneSpec spec) => spec.NetworkOf.Length > 0 ? OtherContainer + spec.NetworkOf
        : spec.Networks.IsEmpty || spec.Bridge != BridgeConnection.Unchanged ? spec.Network.ToString().ToLowerInvariant()
        : spec.Networks[0].Name;

    /// <summary>Anonymous volumes belong in Docker's Config.</summary>
    public static JsonObject VolumesOf(StandaloneSpec spec) =>
        new(MountsOf(spec)[Volumes].Select(static mount => KeyValuePair.Create(mount.Target, (JsonNode?)new JsonObject())));

    /// <summary>The ports that were chosen since stand in NetworkSettings.</summary>
    private static JsonObject SentPortsOf(StandaloneSpec spec)
    {
        JsonObject json = [];
        foreach (string text in spec.SentPorts)
        {
            if (text.Split(' ') is not [var target, var address, var port]) continue;
            JsonNode binding = new JsonObject { ["HostIp"] = address, ["HostPort"] = port };
            (json[target] ??= new JsonArray()).AsArray().Add(binding);
        }

        return json;
    }

    /// <summary>The text in Binds that a client sent for this mount; null: it sent none.</summary>
    internal static string? SentTextOf(StandaloneSpec spec, Mount mount) => spec.SentBinds.FirstOrDefault(
        text => VolumeSyntax.Parse(text) is { IsOk: true, Value: var sent } && sent == mount);

    /// <summary>The options as the client sent them, because it compares the texts.</summary>
    private static string TmpfsOptionsOf(StandaloneSpec spec, Mount mount)
    {
        string? sent = spec.SentTmpfs.FirstOrDefault(text => TmpfsSyntax.Parse(text) is { IsOk: true, Value: var said } && said == mount);
        return sent?.Split(':', 2) is [_, var options] ? options : string.Join(',', TmpfsSyntax.OptionsOf(mount));
    }

    /// <summary>By the field in which a client sent them, or else the shortest that says all of them.</summary>
    private static ILookup<string, Mount> MountsOf(StandaloneSpec spec) => spec.Container.Mounts.ToLookup(mount => mount switch
    {
        { Type: MountType.Tmpfs, TmpfsOptions.IsEmpty: false } => Tmpfs,
        _ when spec.SentMountTargets.Contains(mount.Target) => Mounts,
        _ when SentTextOf(spec, mount) is not null => Binds,
        { Type: MountType.Tmpfs, Target: SharedMemory, ReadOnly: false, TmpfsMode: null, TmpfsSizeBytes: not (0 or SharedMemoryBytes) } => ShmSize,
        { Type: MountType.Tmpfs } => Tmpfs,
        _ when VolumeSyntax.Parse(TextOf(mount)) is not { IsOk: true, Value: var said } || said != mount => Mounts,
        { Source: "" } => Volumes,
        _ => Binds,
    });

    private static string TextOf(Mount mount)
    {
        string options = Join(',', mount.ReadOnly ? "ro" : "", mount.NoCopy ? "nocopy" : "", mount.Propagation ?? "");
        return Join(':', mount.Source, mount.Target, options);
    }

    private static string Join(char separator, params string[] parts) => string.Join(separator, parts.Where(static part => part.Length > 0));

    private static IEnumerable<string> SecurityOf(Privileges privileges)
    {
        if (privileges.NoNewPrivileges) yield return "no-new-privileges";
        if (privileges.IsUnconfined) yield return $"{SecurityOptionSyntax.Seccomp}=unconfined";
        if (privileges.SeccompProfile.Length > 0) yield return $"{SecurityOptionSyntax.Seccomp}={privileges.SeccompProfile}";
        if (privileges.AppArmorProfile.Length > 0) yield return $"apparmor={privileges.AppArmorProfile}";
    }

    private static JsonNode DeviceOf(string text)
    {
        DeviceMapping device = DeviceSyntax.Parse(text).Value;
        return new JsonObject { ["PathOnHost"] = device.Host, ["PathInContainer"] = device.Container, ["CgroupPermissions"] = device.Access };
    }

    /// <summary>Returns the devices that have Container Device Interface names.</summary>
    private static JsonArray NamedDevices(Privileges privileges)
    {
        string[] names = [.. privileges.Devices.Where(DeviceSyntax.IsNamed)];
        return names.Length == 0 ? [] : new JsonArray(new JsonObject { ["Driver"] = "cdi", ["DeviceIDs"] = JsonText.Of(names) });
    }
}
