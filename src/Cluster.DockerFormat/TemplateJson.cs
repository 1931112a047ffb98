using System.Text;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.DockerFormat;

/// <summary>A task template in the shape of Docker's TaskSpec. Unset fields are omitted.</summary>
public static class TemplateJson
{
    public static JsonObject Of(
        ContainerSpec container,
        ResourceRequirements resources,
        NetworkMode network,
        ValueList<NetworkAttachment> networks,
        LogDriver? logDriver,
        long forceUpdate)
    {
        JsonObject json = new()
        {
            ["ContainerSpec"] = Container(container),
            ["Resources"] =
                new JsonObject { ["Limits"] = Amount(resources.Limits, resources.PidsLimit), ["Reservations"] = Amount(resources.Reservations, 0) },
            ["Networks"] = networks.IsEmpty
                ? new JsonArray(new JsonObject { ["Target"] = network.ToString().ToLowerInvariant() })
                : new JsonArray([.. networks.Select(NetworkOf)]),
            ["ForceUpdate"] = forceUpdate,
        };
        GenericResourceJson.AddTo((JsonObject)json["Resources"]!["Reservations"]!, resources.Generic);
        if (resources.SwapBytes is { } swap) json["Resources"]!["SwapBytes"] = swap;
        if (resources.Cgroup != CgroupLimits.None) json["Resources"]!["Cgroup"] = CgroupJson.Of(resources.Cgroup);
        CgroupJson.AddStorageOptions((JsonObject)json["Resources"]!, resources.LayerBytes);
        if (logDriver is not null)
            json["LogDriver"] = new JsonObject { ["Name"] = logDriver.Name, ["Options"] = JsonText.Of(logDriver.Options.Items) };
        return json;
    }

    private static JsonObject Container(ContainerSpec container)
    {
        JsonObject json = new() { ["Image"] = container.Image };
        Map(json, "Labels", container.Labels);
        List(json, "Command", container.GivenEntrypoint());
        List(json, "Args", container.GivenArgs());
        Text(json, "Hostname", container.Hostname);
        List(json, "Env", container.Env);
        Text(json, "Dir", container.WorkingDirectory);
        Text(json, "User", container.User);
        List(json, "Groups", container.Groups);
        if (container.Init is { } init) json["Init"] = init;
        if (container.Tty) json["TTY"] = true;
        if (container.OpenStdin) json["OpenStdin"] = true;
        if (container.ReadOnlyRoot) json["ReadOnly"] = true;
        if (!container.Mounts.IsEmpty) json["Mounts"] = new JsonArray([.. container.Mounts.Select(MountOf)]);
        Text(json, "StopSignal", container.StopSignal);
        if (container.StopGracePeriod is { } grace) json["StopGracePeriod"] = JsonText.Of(grace);
        if (container.DrainPeriod is { } drain) json["DrainPeriod"] = JsonText.Of(drain);
        List(json, "Hosts", container.Hosts.Select(HostsLine).ToValueList());
        Dns(json, container.Dns);
        Map(json, "Sysctls", container.Sysctls);
        List(json, "CapabilityAdd", container.CapabilityAdd);
        List(json, "CapabilityDrop", container.CapabilityDrop);
        if (!container.Ulimits.IsEmpty) json["Ulimits"] = UlimitsOf(container);
        if (container.OomScoreAdj != 0) json["OomScoreAdj"] = container.OomScoreAdj;
        if (container.Privileges != new Privileges()) json["Privileges"] = PrivilegesOf(container.Privileges);
        Secrets(json, container.Secrets, SecretKind.Secret);
        Secrets(json, container.Secrets, SecretKind.Config);
        if (container.HealthCheck is { } check) json["Healthcheck"] = HealthCheckOf(check);
        if (container.Readiness is { } readiness) json["Readiness"] = HealthCheckOf(readiness);
        if (container.PrimaryCheck is { } primary) json["PrimaryCheck"] = HealthCheckOf(primary);
        foreach (AddedField added in container.AddedFields()) json[added.Name] = added.Value;
        return json;
    }

    internal static JsonArray UlimitsOf(ContainerSpec container) =>
        [.. container.Ulimits.Select(static u => (JsonNode?)new JsonObject { ["Name"] = u.Name, ["Soft"] = u.Soft, ["Hard"] = u.Hard })];

    /// <summary>
    /// Refers to the network by id, as Docker does, or by name if the managers have not resolved it yet.
    /// </summary>
    private static JsonNode NetworkOf(NetworkAttachment network)
    {
        JsonObject json = new() { ["Target"] = network.Id.IsNone ? network.Name : network.Id.ToString() };
        List(json, "Aliases", network.Aliases);
        if (!network.Address.IsNone) json["IPv4Address"] = network.Address.ToString();
        return json;
    }

    /// <summary>Formats a host as in /etc/hosts, with the address first.</summary>
    private static string HostsLine(string host) =>
        host.IndexOf(':', StringComparison.Ordinal) is > 0 and var colon ? $"{host[(colon + 1)..]} {host[..colon]}" : host;

    private static void Secrets(JsonObject json, ValueList<SecretReference> files, SecretKind kind)
    {
        JsonArray list = new([.. files.Where(file => file.Kind == kind).Select(file => new JsonObject
        {
            ["File"] = new JsonObject { ["Name"] = file.Target, ["UID"] = $"{file.Uid}", ["GID"] = $"{file.Gid}", ["Mode"] = file.Mode },
            [$"{kind}ID"] = file.Id.ToString(),
            [$"{kind}Name"] = file.Name,
        })]);
        if (list.Count > 0) json[$"{kind}s"] = list;
    }

    private static JsonObject PrivilegesOf(Privileges privileges)
    {
        JsonObject json = [];
        if (privileges.HasAll) json["All"] = true;
        if (privileges.NoNewPrivileges) json["NoNewPrivileges"] = true;
        if (privileges.IsUnconfined) json["Seccomp"] = new JsonObject { ["Mode"] = "unconfined" };
        if (privileges.SeccompProfile is { Length: > 0 } profile)
            json["Seccomp"] = new JsonObject { ["Mode"] = "custom", ["Profile"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(profile)) };
        if (privileges.AppArmorProfile == Privileges.NoAppArmorProfile) json["AppArmor"] = new JsonObject { ["Mode"] = "disabled" };
        else Text(json, "AppArmorProfile", privileges.AppArmorProfile);
        if (privileges.HasHostProcesses) json["PidMode"] = "host";
        if (privileges.HasHostIpc) json["IpcMode"] = "host";
        List(json, "Devices", privileges.Devices);
        return json;
    }

    internal static JsonObject HealthCheckOf(HealthCheck check)
    {
        JsonObject json = [];
        List(json, "Test", check.Test);
        Span(json, "Interval", check.Interval);
        Span(json, "Timeout", check.Timeout);
        if (check.Retries is { } retries) json["Retries"] = retries;
        Span(json, "StartPeriod", check.StartPeriod);
        Span(json, "StartInterval", check.StartInterval);
        return json;
    }

    private static void Span(JsonObject json, string name, TimeSpan? span)
    {
        if (span is { } given) json[name] = JsonText.Of(given);
    }

    private static void Dns(JsonObject json, DnsSpec dns)
    {
        JsonObject config = [];
        List(config, "Nameservers", dns.Servers);
        List(config, "Search", dns.Search);
        List(config, "Options", dns.Options);
        if (config.Count > 0) json["DNSConfig"] = config;
    }

    internal static JsonNode MountOf(Mount mount)
    {
        JsonObject json = new() { ["Type"] = mount.Type.ToString().ToLowerInvariant() };
        Text(json, "Source", mount.Source);
        json["Target"] = mount.Target;
        if (mount.ReadOnly) json["ReadOnly"] = true;
        if (BindOptions(mount) is { Count: > 0 } bind) json["BindOptions"] = bind;
        if (mount.Type == MountType.Volume && VolumeOptions(mount) is { Count: > 0 } options) json["VolumeOptions"] = options;
        if (mount.Type == MountType.Image && mount.Subpath.Length > 0) json["ImageOptions"] = new JsonObject { ["Subpath"] = mount.Subpath };
        if (mount.TmpfsSizeBytes > 0 || mount.TmpfsMode is not null || !mount.TmpfsOptions.IsEmpty)
            json["TmpfsOptions"] = new JsonObject { ["SizeBytes"] = mount.TmpfsSizeBytes, ["Mode"] = mount.TmpfsMode ?? 0x3FF };
        if (!mount.TmpfsOptions.IsEmpty)
            json["TmpfsOptions"]!["Options"] = new JsonArray([.. mount.TmpfsOptions.Select(
                static option => new JsonArray([.. option.Split('=').Select(static part => (JsonNode)part)]))]);
        return json;
    }

    private static JsonObject BindOptions(Mount mount)
    {
        JsonObject json = [];
        Text(json, "Propagation", mount.Propagation);
        if (mount.CreatesSource) json["CreateMountpoint"] = true;
        return json;
    }

    private static JsonObject VolumeOptions(Mount mount)
    {
        JsonObject json = [];
        if (mount.NoCopy) json["NoCopy"] = true;
        if (mount.IsExternal) json["External"] = true;
        Map(json, "Labels", mount.VolumeLabels);
        Text(json, "Subpath", mount.Subpath);
        if (mount.Storage is { } storage)
            json["DriverConfig"] = new JsonObject { ["Name"] = "local", ["Options"] = JsonText.Of(storage.Pairs()) };
        return json;
    }

    private static JsonObject Amount(Resources amount, long pids)
    {
        JsonObject json = [];
        if (amount.NanoCpus > 0) json["NanoCPUs"] = amount.NanoCpus;
        if (amount.MemoryBytes > 0) json["MemoryBytes"] = amount.MemoryBytes;
        if (pids > 0) json["Pids"] = pids;
        return json;
    }

    private static void Text(JsonObject json, string name, string? text)
    {
        if (!string.IsNullOrEmpty(text)) json[name] = text;
    }

    private static void List(JsonObject json, string name, ValueList<string> list)
    {
        if (!list.IsEmpty) json[name] = JsonText.Of(list);
    }

    private static void Map(JsonObject json, string name, Labels labels)
    {
        if (labels.Items.Count > 0) json[name] = JsonText.Of(labels.Items);
    }
}
