using System.Globalization;
using Cluster.Model.Routes;

namespace Cluster.Compose.Export;

/// <summary>Writes a service in Compose syntax, the inverse of the readers in <c>Sections/</c>.</summary>
/// <param name="services">The full names of the stack's services.</param>
internal sealed class ServiceWriter(ExportedNames names, IReadOnlySet<string> services)
{
    public MapWriter Write(ServiceSpec service)
    {
        ContainerSpec container = service.Container;
        MapWriter map = new MapWriter()
            .Text("image", container.Image)
            .Texts("entrypoint", container.GivenEntrypoint())
            .Texts("command", container.GivenArgs())
            .Pairs("environment", container.Env
                .Select(static entry => entry.Split('=', 2)).Select(static parts => KeyValuePair.Create(parts[0], parts[^1])))
            .Text("hostname", container.Hostname)
            .Text("working_dir", container.WorkingDirectory)
            .Text("user", container.User)
            .Texts("group_add", container.Groups)
            .Pairs("labels", ExportedNames.Own(container.Labels))
            .Texts("tmpfs", container.Mounts.Where(static mount => !mount.TmpfsOptions.IsEmpty)
                .Select(static mount => $"{mount.Target}:{string.Join(',', TmpfsSyntax.OptionsOf(mount))}"))
            .Maps("volumes", container.Mounts.Where(static mount => mount.TmpfsOptions.IsEmpty).Select(mount => MountOf(
                IsDeclared(mount) ? mount with { Source = names.KeyOf(mount.Source) } : mount)))
            .Flag("read_only", container.ReadOnlyRoot)
            .Plain("init", container.Init is { } init ? init ? "true" : "false" : null)
            .Flag("tty", container.Tty)
            .Flag("stdin_open", container.OpenStdin)
            .Text("stop_signal", container.StopSignal)
            .Span("stop_grace_period", container.StopGracePeriod)
            .Span("x-cluster-drain", container.DrainPeriod)
            .Texts("x-cluster-routes", service.Routes.Select(RouteSyntax.Format))
            .Texts("cap_add", container.CapabilityAdd)
            .Texts("cap_drop", container.CapabilityDrop)
            .Texts("extra_hosts", container.Hosts)
            .Texts("dns", container.Dns.Servers)
            .Texts("dns_search", container.Dns.Search)
            .Texts("dns_opt", container.Dns.Options)
            .Pairs("sysctls", container.Sysctls.Items)
            .Number("oom_score_adj", container.OomScoreAdj)
            .Maps("secrets", container.Secrets.Where(static file => file.Kind == SecretKind.Secret).Select(SecretOf))
            .Maps("configs", container.Secrets.Where(static file => file.Kind == SecretKind.Config).Select(FileOf))
            .Maps("ports", service.Ports.Select(PortOf))
            .Map("deploy", DeployWriter.Write(service));
        MapWriter limits = new();
        foreach (Ulimit limit in container.Ulimits)
            limits.Map(limit.Name, new MapWriter().Number("soft", limit.Soft, long.MinValue).Number("hard", limit.Hard, long.MinValue));
        map.Map("ulimits", limits);
        if (container.HealthCheck is { } check) map.Map("healthcheck", HealthCheckOf(check, "x-cluster-"));
        if (container.Readiness is { } readiness) map.Map("x-cluster-readiness", HealthCheckOf(readiness, prefix: ""));
        if (container.PrimaryCheck is { } primary) map.Map("x-cluster-primary", HealthCheckOf(primary, prefix: ""));
        if (service.LogDriver is { } driver) map.Map("logging", new MapWriter().Text("driver", driver.Name).Pairs("options", driver.Options.Items));
        Privileges(map, container.Privileges);
        Sections.CgroupSection.Write(map, service.Resources);
        if (service.Resources is { SwapBytes: { } swap, Limits.MemoryBytes: var memory })
            map.Number("memswap_limit", swap == -1 ? -1 : memory + swap);
        MapWriter others = new();
        foreach (ServiceDependency other in service.DependsOn.Where(other => services.Contains(other.Service)))
            others.Map(names.ServiceKeyOf(other.Service), new MapWriter().Text("condition", PolicyNames.Of(other.Condition)));
        return Networks(map.Map("depends_on", others), service);
    }

    private MapWriter Networks(MapWriter map, ServiceSpec service)
    {
        if (service.Networks.IsEmpty) return map.Text("network_mode", service.Network.ToString().ToLowerInvariant());
        MapWriter networks = new();
        foreach (NetworkAttachment network in service.Networks)
            networks.Declare(
                names.KeyOf(network.Name),
                new MapWriter().Texts("aliases", network.Aliases.Where(alias => alias != names.ServiceKeyOf(service.Name)))
                    .Text("ipv4_address", network.Address.IsNone ? null : network.Address.ToString()));
        return map.Map("networks", networks);
    }

    /// <summary>Whether the mount's source stands under <c>volumes</c> at the top of the file.</summary>
    public static bool IsDeclared(Mount mount) => mount is { Type: MountType.Volume or MountType.Cluster, Source.Length: > 0 }
        && Model.Csi.CsiVolumeSpecValidator.GroupOf(mount.Source) is null;

    public static MapWriter MountOf(Mount mount) => new MapWriter()
        .Text("type", mount.Type.ToString().ToLowerInvariant())
        .Text("source", mount.Source.Length == 0 ? null : mount.Source)
        .Text("target", mount.Target)
        .Flag("read_only", mount.ReadOnly)
        .Text(Sections.ServiceMounts.DataKey, mount.Data == default ? null : Model.Volumes.MountData.NameOf(mount.Data))
        .Map("bind", new MapWriter().Text("propagation", mount.Propagation)
            .Plain("create_host_path", mount.Type != MountType.Bind ? null : mount.CreatesSource ? "true" : "false"))
        .Map("volume", new MapWriter().Flag("nocopy", mount.NoCopy).Pairs("labels", ExportedNames.Own(mount.VolumeLabels))
            .Text("subpath", mount.Type == MountType.Volume && mount.Subpath.Length > 0 ? mount.Subpath : null))
        .Map("image", new MapWriter().Text("subpath", mount.Type == MountType.Image && mount.Subpath.Length > 0 ? mount.Subpath : null))
        .Map("tmpfs", new MapWriter().Number("size", mount.TmpfsSizeBytes).Plain("mode", mount.TmpfsMode is { } mode ? Octal(mode) : null));

    private MapWriter SecretOf(SecretReference secret) =>
        secret.IsVariable ? new MapWriter().Text("source", names.KeyOf(secret.Name)).Text("x-cluster-env", secret.Variable) : FileOf(secret);

    private MapWriter FileOf(SecretReference file) => new MapWriter()
        .Text("source", names.KeyOf(file.Name))
        .Text("target", file.Target)
        .Number("uid", file.Uid)
        .Number("gid", file.Gid)
        .Plain("mode", file.Mode == SecretReference.DefaultMode ? null : Octal(file.Mode));

    public static MapWriter PortOf(PortSpec port) => new MapWriter()
        .Number("target", port.TargetPort)
        .Number("published", port.PublishedPort)
        .Text("host_ip", port.AddressText)
        .Texts("x-cluster-allow", port.Restriction?.Allow ?? [])
        .Text("protocol", port.Protocol.ToString().ToLowerInvariant())
        .Text("mode", port.Mode.ToString().ToLowerInvariant())
        .Text("x-cluster-" + PortSyntax.Affinity, port.KeepsClients ? PortSyntax.ClientAffinity : null)
        .Text("x-cluster-" + PortSyntax.Policy, port.IsLocalOnly ? PortSyntax.LocalPolicy : null);

    private static MapWriter HealthCheckOf(HealthCheck check, string prefix) => new MapWriter()
        .Texts("test", NetworkCheck.IsOne(check) ? [] : check.Test)
        .Text(prefix + "http", check.Test is [NetworkCheck.Http, var target] ? target : null)
        .Text(prefix + "tcp", check.Test is [NetworkCheck.Tcp, var port] ? port : null)
        .Span("interval", check.Interval)
        .Span("timeout", check.Timeout)
        .Plain("retries", check.Retries?.ToString(CultureInfo.InvariantCulture))
        .Span("start_period", check.StartPeriod)
        .Span("start_interval", check.StartInterval);

    private static void Privileges(MapWriter map, Privileges privileges)
    {
        List<string> security = [];
        if (privileges.NoNewPrivileges) security.Add("no-new-privileges:true");
        if (privileges.IsUnconfined) security.Add("seccomp:unconfined");
        if (privileges.SeccompProfile.Length > 0) security.Add("seccomp:" + privileges.SeccompProfile);
        if (privileges.AppArmorProfile.Length > 0) security.Add("apparmor:" + privileges.AppArmorProfile);
        map.Flag("privileged", privileges.HasAll).Texts("security_opt", security).Text("pid", privileges.HasHostProcesses ? "host" : null)
            .Text("ipc", privileges.HasHostIpc ? "host" : null);
        map.Texts("devices", privileges.Devices.Where(static device => !DeviceSyntax.IsNamed(device)));
    }

    private static string Octal(int mode) => "0" + Convert.ToString(mode, 8);
}
