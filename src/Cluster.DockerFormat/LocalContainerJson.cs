using Cluster.Api.V1;
using Cluster.DockerFormat.Volumes;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Time;
using ContainerSpec = Cluster.Model.Specs.ContainerSpec;
using StandaloneSpec = Cluster.Model.Specs.StandaloneSpec;
using Mount = Cluster.Model.Specs.Mount;
using MountType = Cluster.Model.States.MountType;

namespace Cluster.DockerFormat;

/// <summary>A standalone container as <c>inspect</c> shows it, in the shape of Docker's API.</summary>
public static class LocalContainerJson
{
    /// <summary>Docker's value for an unset time, which its clients parse.</summary>
    private const string Never = "0001-01-01T00:00:00Z";

    /// <summary>Adds the container's size, for clients that request it.</summary>
    public static void AddSize(JsonObject container, ContainerSize size)
    {
        container["SizeRw"] = size.WrittenBytes;
        container["SizeRootFs"] = size.WrittenBytes + size.ImageBytes;
    }

    public static JsonObject Of(LocalContainer container) => Of(container, []);

    /// <param name="container">The container to show.</param>
    /// <param name="ofImage">The ports that its image exposes, such as <c>80/tcp</c>.</param>
    public static JsonObject Of(LocalContainer container, IEnumerable<string> ofImage)
    {
        StandaloneSpec spec = container.Spec.ToModel();
        JsonObject ports = PortsOf(spec);
        string[] exposed = [.. spec.ExposedPorts.Concat(ofImage).Distinct().Where(port => !ports.ContainsKey(port))];
        string[] process = [.. LocalContainerText.Process(container)];
        return new JsonObject
        {
            ["Id"] = container.Id,
            ["Created"] = TimeOf(container.CreatedAtTicks),
            ["Path"] = process.FirstOrDefault() ?? "",
            ["Args"] = JsonText.Of(process.Skip(1)),
            ["State"] = State(container),
            ["Image"] = container.ImageDigest,
            ["Name"] = "/" + spec.Name,
            ["RestartCount"] = container.Status.Restarts,
            ["Platform"] = "linux",
            ["HostConfig"] = HostConfigJson.Of(spec),
            ["Mounts"] = new JsonArray([.. MountsOf(container, spec)]),
            ["Config"] = Config(spec, container.Id, ports.Select(static port => port.Key).Concat(exposed)),
            ["NetworkSettings"] = Networks(container, spec, exposed),
        };
    }

    /// <summary>Returns the container's networks, in the form that lists also use.</summary>
    public static JsonObject NetworksOf(LocalContainer container, StandaloneSpec spec)
    {
        JsonObject json = [];
        if (spec.NetworkOf.Length > 0) return json;
        foreach (NetworkAttachment network in container.Spec.Networks)
        {
            string address = container.NetworkAddresses.FirstOrDefault(own => own.NetworkId == network.Id)?.Address ?? "";
            JsonObject chosen = new(spec.Addresses.Where(own => own.Network == network.Name)
                .Select(static own => KeyValuePair.Create("IPv4Address", (JsonNode?)own.Address.ToString())));
            JsonObject endpoint = EndpointOf(container, network.Id, address);
            endpoint["IPAMConfig"] = chosen.Count > 0 ? chosen : null;
            endpoint["Links"] = spec.Links.IsEmpty ? null : JsonText.Of(spec.Links.Select(static link => $"{link.Container}:{link.Alias}"));
            endpoint["Aliases"] = JsonText.Of(network.Aliases);
            endpoint["DNSNames"] =
                JsonText.Of(network.Aliases.Prepend(spec.Name).Append(ShortIdOf(container.Id)).Distinct());
            json[network.Name] = endpoint;
        }

        if (json.Count > 0 || spec.HasNoNetwork()) return json;
        string mode = HostConfigJson.NetworkModeOf(spec);
        json[mode] = EndpointOf(container, networkId: "", container.Status.Addresses.FirstOrDefault() ?? "");
        json[mode]!["NetworkID"] = mode;
        return json;
    }

    /// <summary>
    /// The container's interface on a network, or without an id on the node's bridge. The gateway is always that of the
    /// bridge: the default route leads there, and the node answers there.
    /// </summary>
    private static JsonObject EndpointOf(LocalContainer container, string networkId, string address)
    {
        if (container.Status.State != LocalContainerState.Running) address = "";
        _ = NetworkAddress.TryParse(address, out NetworkAddress own);
        ContainerSubnet? known =
            own.IsNone ? null : container.Subnets.FirstOrDefault(one => one.NetworkId == networkId);
        _ = Subnet.TryParse(known?.Subnet, out Subnet subnet);
        _ = Subnet.TryParse(known?.Ipv6Subnet, out Subnet ipv6);
        _ = Subnet.TryParse(
            container.Subnets.FirstOrDefault(static one => one.NetworkId.Length == 0)?.Subnet, out Subnet bridge);
        return new JsonObject
        {
            ["NetworkID"] = networkId,
            ["EndpointID"] = container.Id,
            ["Gateway"] = own.IsNone || bridge.IsNone ? "" : bridge.At(1).ToString(),
            ["IPAddress"] = address,
            ["IPPrefixLen"] = subnet.PrefixLength,
            ["MacAddress"] = NetworkJson.MacAddressOf(address),
            ["IPv6Gateway"] = "",
            ["GlobalIPv6Address"] = ipv6.IsNone ? "" : ipv6.AddressOf(own).ToString(),
            ["GlobalIPv6PrefixLen"] = ipv6.PrefixLength,
            ["DriverOpts"] = null,
            ["GwPriority"] = 0,
        };
    }

    /// <summary>The host name of a container that was given none, and one of its names on networks.</summary>
    private static string ShortIdOf(string id) =>
        TaskId.TryParse(id, out TaskId known) ? known.ShortText : id;

    /// <summary>Includes mounts from other containers, and anonymous volumes.</summary>
    public static IEnumerable<JsonNode> MountsOf(LocalContainer container, StandaloneSpec spec)
    {
        Mount[] shared = [.. container.SharedMounts.Select(static mount => mount.ToModel())];
        return spec.Container.Mounts.Where(own => shared.All(other => other.Target.TrimEnd('/') != own.Target.TrimEnd('/'))).Concat(shared)
            .Select(mount => MountOf(mount, container.VolumeDirectory, HostConfigJson.SentTextOf(spec, mount)));
    }

    private static JsonNode MountOf(Mount mount, string volumes, string? sent) => new JsonObject
    {
        ["Type"] = mount.Type.ToString().ToLowerInvariant(),
        ["Name"] = mount.Type == MountType.Volume ? mount.Source : "",
        ["Source"] = mount.Type != MountType.Volume ? mount.Source : SourceOf(mount.Source, volumes),
        ["Destination"] = mount.Target,
        ["Driver"] = mount.Type == MountType.Volume ? VolumeJson.Driver : "",
        ["Mode"] = sent?.Split(':') is [_, _, var options] ? options : "",
        ["RW"] = !mount.ReadOnly,
        ["Propagation"] = mount.Propagation ?? (mount.Type == MountType.Bind ? "rprivate" : ""),
    };

    /// <summary>Returns a volume's directory. Empty for an unnamed volume, or if the volume root is unknown.</summary>
    private static string SourceOf(string volume, string volumes) =>
        volume.Length > 0 && volumes.Length > 0 ? Path.Join(volumes, volume) : "";

    private static JsonObject State(LocalContainer container)
    {
        string state = LocalContainerText.State(container);
        JsonObject json = new()
        {
            ["Status"] = state,
            ["Running"] = state is "running" or "restarting" or "paused",
            ["Paused"] = state == "paused",
            ["Restarting"] = state == "restarting",
            ["OOMKilled"] = container.Status.OutOfMemory,
            ["Dead"] = false,
            ["Pid"] = container.Status.Pid,
            ["ExitCode"] = container.Status.State == LocalContainerState.Running ? 0 : container.Status.ExitCode,
            ["Error"] = container.Status.Error,
            ["StartedAt"] = TimeOf(container.Status.StartedAtTicks),
            ["FinishedAt"] = TimeOf(container.Status.FinishedAtTicks),
        };
        if (container.Status.Health is { } health) json["Health"] = Health(container, health);
        return json;
    }

    private static JsonObject Health(LocalContainer container, LocalHealth health) => new()
    {
        ["Status"] = LocalContainerText.Health(container),
        ["FailingStreak"] = health.Failures,
        ["Log"] = new JsonArray([.. health.Checks.Select(static check => (JsonNode)new JsonObject
        {
            ["Start"] = TimeOf(check.BeganAtTicks),
            ["End"] = TimeOf(check.EndedAtTicks),
            ["ExitCode"] = check.ExitCode,
            ["Output"] = check.Output,
        })]),
    };

    private static JsonObject Config(StandaloneSpec spec, string id, IEnumerable<string> ports)
    {
        ContainerSpec container = spec.Container;
        JsonObject json = new()
        {
            ["Hostname"] = container.Hostname
                ?? (spec.HasHostUts || spec.Network == Model.Specs.NetworkMode.Host ? Environment.MachineName : ShortIdOf(id)),
            ["Domainname"] = spec.DomainName,
            ["User"] = container.User ?? "",
            ["AttachStdout"] = spec.IsAttached,
            ["AttachStderr"] = spec.IsAttached,
            ["OpenStdin"] = spec.IsInteractive,
            ["StdinOnce"] = spec.IsInteractiveOnce,
            ["Tty"] = container.Tty,
            ["Env"] = JsonText.Of(container.Env),
            ["Cmd"] = container.Args.IsEmpty ? null : JsonText.Of(container.Args),
            ["Entrypoint"] = container.Command.IsEmpty ? null : JsonText.Of(container.Command),
            ["Image"] = container.Image,
            ["WorkingDir"] = container.WorkingDirectory ?? "",
            ["Labels"] = JsonText.Of(container.Labels.Items),
            ["StopSignal"] = container.StopSignal ?? "",
            ["ExposedPorts"] = new JsonObject(ports.Select(static port => KeyValuePair.Create(port, (JsonNode?)new JsonObject()))),
            ["Volumes"] = HostConfigJson.VolumesOf(spec),
        };
        if (container.StopGracePeriod is { } grace) json["StopTimeout"] = (long)Math.Ceiling(grace.TotalSeconds);
        if (container.HealthCheck is { } check) json["Healthcheck"] = TemplateJson.HealthCheckOf(check);
        return json;
    }

    private static JsonObject Networks(LocalContainer container, StandaloneSpec spec, string[] exposed)
    {
        JsonObject networks = NetworksOf(container, spec);
        JsonObject json = new()
        {
            ["IPAddress"] = container.Status.Addresses.FirstOrDefault() ?? "",
            ["Ports"] = container.Status.State == LocalContainerState.Running
                ? WithExposed(PortsOf(spec), exposed)
                : new JsonObject(),
            ["Networks"] = networks,
        };
        foreach (string name in (string[])["Gateway", "IPPrefixLen", "MacAddress"])
            if (networks.FirstOrDefault().Value?[name] is { } first) json[name] = first.DeepClone();
        return json;
    }

    private static JsonObject WithExposed(JsonObject ports, IEnumerable<string> exposed)
    {
        foreach (string port in exposed) ports[port] = null;
        return ports;
    }

    /// <summary>Returns the ports, keyed by container port.</summary>
    internal static JsonObject PortsOf(StandaloneSpec spec)
    {
        JsonObject ports = [];
        foreach (IGrouping<string, Model.Specs.LocalPort> port in
            spec.Ports.GroupBy(static port => $"{port.TargetPort}/{PortSyntax.Name(port.Protocol)}"))
        {
            ports[port.Key] = new JsonArray([.. port.Select(static one => (JsonNode)new JsonObject
            {
                ["HostIp"] = one.Address.IsNone ? "0.0.0.0" : one.Address.ToString(),
                ["HostPort"] = $"{one.PublishedPort}",
            })]);
        }

        return ports;
    }

    private static string TimeOf(long ticks) => ticks == 0 ? Never : new ClusterTime(ticks).ToString();
}
