using System.Buffers.Binary;
using Cluster.Model.Volumes;

namespace Cluster.Model.Hashing;

/// <summary>
/// Computes the id of a task template: the first 128 bits of the SHA-256 of all fields whose change requires a new
/// container.
/// </summary>
public static class TemplateHash
{
    public static TemplateId Compute(
        ContainerSpec container,
        ResourceRequirements resources,
        NetworkMode network,
        ValueList<PortSpec> ports,
        LogDriver? logDriver,
        long forceUpdate,
        ValueList<NetworkAttachment> networks)
    {
        using CanonicalHash hash = new("cluster.template.1");
        AddContainer(hash, container);
        AddResources(hash, resources);
        hash.Add((long)network);
        hash.Add((long)ports.Count);
        foreach (PortSpec port in ports) AddPort(hash, port);
        hash.Add(logDriver is not null);
        if (logDriver is not null)
        {
            hash.Add(logDriver.Name);
            hash.Add(logDriver.Options);
        }

        hash.Add(forceUpdate);
        if (!networks.IsEmpty) AddNetworks(hash, networks);
        if (!container.Secrets.IsEmpty) AddSecrets(hash, container.Secrets);
        if (container.HealthCheck is { } check) AddCheck(hash, "health check", check);
        if (container.Readiness is { } readiness) AddCheck(hash, "readiness check", readiness);
        if (container.PrimaryCheck is { } primary) AddCheck(hash, "primary check", primary);
        foreach (NetworkAttachment attachment in networks)
            if (!attachment.Address.IsNone) hash.Add($"address {attachment.Address} on {attachment.Name}");
        if (container.DrainPeriod is { } drain) AddDrainPeriod(hash, drain);
        if (container.Privileges is var privileges && privileges != new Privileges()) AddPrivileges(hash, privileges);
        if (resources.SwapBytes is { } swap) AddSwap(hash, swap);
        foreach (Mount mount in container.Mounts)
            if (mount.Storage is { } storage) AddStorage(hash, mount.Target, storage);
        if (!resources.Generic.IsEmpty) hash.Add(resources.Generic);
        foreach (Mount mount in container.Mounts)
            if (mount.Subpath.Length > 0 || !mount.VolumeLabels.Items.IsEmpty) AddPart(hash, mount);
        if (container.Privileges is { SeccompProfile.Length: > 0 } or { AppArmorProfile.Length: > 0 }) AddProfiles(hash, container.Privileges);
        if (container.OpenStdin) hash.Add("open stdin");
        foreach (Mount mount in container.Mounts)
            if (mount.CreatesSource || mount.IsExternal) AddMissing(hash, mount);
        foreach (Mount mount in container.Mounts)
            if (!mount.TmpfsOptions.IsEmpty) AddTmpfsOptions(hash, mount);

        if (container.OneOff is { } origin) AddOrigin(hash, origin);
        foreach (AddedField added in container.AddedFields())
        {
            hash.Add(added.Name);
            hash.Add(added.Value.ToString());
        }

        if (resources.Cgroup != CgroupLimits.None) AddCgroup(hash, resources.Cgroup);
        if (resources.LayerBytes != 0) AddLayerLimit(hash, resources.LayerBytes);
        UInt128 id = BinaryPrimitives.ReadUInt128BigEndian(hash.Finish());
        return new TemplateId(id == UInt128.Zero ? UInt128.One : id);
    }

    private static void AddCgroup(CanonicalHash hash, CgroupLimits limits)
    {
        hash.Add("cgroup");
        hash.Add(limits.CpuShares);
        hash.Add(limits.CpuPeriod);
        hash.Add(limits.CpuQuota);
        hash.Add(limits.Cpus);
        hash.Add(limits.MemoryNodes);
        hash.Add((long)limits.IoWeight);
        hash.Add((long)limits.DeviceRates.Count);
        foreach (DeviceRate rate in limits.DeviceRates)
        {
            hash.Add((long)rate.Kind);
            hash.Add(rate.Device);
            hash.Add(rate.Rate);
        }
    }

    private static void AddLayerLimit(CanonicalHash hash, long bytes)
    {
        hash.Add("layer limit");
        hash.Add(bytes);
    }

    private static void AddOrigin(CanonicalHash hash, OneOffOrigin origin)
    {
        hash.Add("one-off");
        hash.Add(origin.ServiceId.Value);
        hash.Add((long)origin.Slot);
        hash.Add(origin.Labels);
    }

    private static void AddContainer(CanonicalHash hash, ContainerSpec container)
    {
        hash.Add(container.Image);
        hash.Add(container.Command);
        hash.Add(container.Args);
        hash.Add(container.Env);
        hash.Add(container.Hostname);
        hash.Add(container.WorkingDirectory);
        hash.Add(container.User);
        hash.Add(container.Groups);
        hash.Add(container.Labels);
        hash.Add((long)container.Mounts.Count);
        foreach (Mount mount in container.Mounts) AddMount(hash, mount);
        hash.Add(container.ReadOnlyRoot);
        hash.AddOptional(container.Init is { } init ? (init ? 1 : 0) : null);
        hash.Add(container.Tty);
        hash.Add(container.StopSignal);
        hash.AddOptional(container.StopGracePeriod?.Ticks);
        hash.Add(container.CapabilityAdd);
        hash.Add(container.CapabilityDrop);
        hash.Add(container.Hosts);
        hash.Add(container.Dns.Servers);
        hash.Add(container.Dns.Search);
        hash.Add(container.Dns.Options);
        hash.Add(container.Sysctls);
        hash.Add((long)container.Ulimits.Count);
        foreach (Ulimit ulimit in container.Ulimits)
        {
            hash.Add(ulimit.Name);
            hash.Add(ulimit.Soft);
            hash.Add(ulimit.Hard);
        }

        hash.Add((long)container.OomScoreAdj);
    }

    private static void AddMount(CanonicalHash hash, Mount mount)
    {
        hash.Add((long)mount.Type);
        hash.Add(mount.Source);
        hash.Add(mount.Target);
        hash.Add(mount.ReadOnly);
        hash.Add(mount.Propagation);
        hash.Add(mount.NoCopy);
        hash.Add(mount.TmpfsSizeBytes);
        hash.AddOptional(mount.TmpfsMode);
    }

    private static void AddStorage(CanonicalHash hash, string target, VolumeStorage storage)
    {
        hash.Add("storage");
        hash.Add(target);
        hash.Add(storage.FileSystem);
        hash.Add(storage.Device);
        hash.Add(storage.Options);
    }

    private static void AddPart(CanonicalHash hash, Mount mount)
    {
        hash.Add("part");
        hash.Add(mount.Target);
        hash.Add(mount.Subpath);
        hash.Add(mount.VolumeLabels);
    }

    /// <summary>Hashes how the mount handles a missing source.</summary>
    private static void AddMissing(CanonicalHash hash, Mount mount)
    {
        hash.Add("missing source");
        hash.Add(mount.Target);
        hash.Add(mount.CreatesSource);
        hash.Add(mount.IsExternal);
    }

    private static void AddTmpfsOptions(CanonicalHash hash, Mount mount)
    {
        hash.Add("tmpfs options");
        hash.Add(mount.Target);
        hash.Add(mount.TmpfsOptions);
    }

    private static void AddResources(CanonicalHash hash, ResourceRequirements resources)
    {
        hash.Add(resources.Limits.NanoCpus);
        hash.Add(resources.Limits.MemoryBytes);
        hash.Add(resources.Reservations.NanoCpus);
        hash.Add(resources.Reservations.MemoryBytes);
        hash.Add(resources.PidsLimit);
    }

    /// <summary>
    /// Hashes networks by id, because a network recreated under the same name is a different one. The same holds for
    /// secrets and configs.
    /// </summary>
    private static void AddNetworks(CanonicalHash hash, ValueList<NetworkAttachment> networks)
    {
        hash.Add("networks");
        hash.Add((long)networks.Count);
        foreach (NetworkAttachment network in networks)
        {
            hash.Add(network.Name);
            hash.Add(network.Id.Value);
            hash.Add(network.Aliases);
        }
    }

    private static void AddSecrets(CanonicalHash hash, ValueList<SecretReference> files)
    {
        hash.Add("files");
        hash.Add((long)files.Count);
        foreach (SecretReference file in files)
        {
            hash.Add((long)file.Kind);
            hash.Add(file.Name);
            hash.Add(file.Id.Value);
            hash.Add(file.Target);
            hash.Add((long)file.Uid);
            hash.Add((long)file.Gid);
            hash.Add((long)file.Mode);
        }
    }

    private static void AddCheck(CanonicalHash hash, string kind, HealthCheck check)
    {
        hash.Add(kind);
        hash.Add(check.Test);
        hash.AddOptional(check.Interval?.Ticks);
        hash.AddOptional(check.Timeout?.Ticks);
        hash.AddOptional(check.Retries);
        hash.AddOptional(check.StartPeriod?.Ticks);
        hash.AddOptional(check.StartInterval?.Ticks);
    }

    private static void AddDrainPeriod(CanonicalHash hash, TimeSpan drain)
    {
        hash.Add("drain period");
        hash.Add(drain.Ticks);
    }

    private static void AddPrivileges(CanonicalHash hash, Privileges privileges)
    {
        hash.Add("privileges");
        hash.Add(privileges.HasAll);
        hash.Add(privileges.NoNewPrivileges);
        hash.Add(privileges.IsUnconfined);
        hash.Add(privileges.HasHostProcesses);
        hash.Add(privileges.HasHostIpc);
        hash.Add(privileges.Devices);
    }

    private static void AddProfiles(CanonicalHash hash, Privileges privileges)
    {
        hash.Add("profiles");
        hash.Add(privileges.SeccompProfile);
        hash.Add(privileges.AppArmorProfile);
    }

    private static void AddSwap(CanonicalHash hash, long bytes)
    {
        hash.Add("swap");
        hash.Add(bytes);
    }

    private static void AddPort(CanonicalHash hash, PortSpec port)
    {
        hash.Add((long)port.Protocol);
        hash.Add((long)port.TargetPort);
        hash.Add((long)port.PublishedPort);
        hash.Add((long)port.Mode);
        if (port is { Mode: PublishMode.Host, Restriction: { } restriction }) hash.Add(restriction.ToString());
    }
}

/// <summary>
/// Derives the task template from a service spec. Fields outside the template (name, labels, replicas, restart policy,
/// placement) can change without replacing a container.
/// </summary>
public static class TaskTemplates
{
    public static TaskTemplate From(ServiceSpec spec) => new()
    {
        Id = IdOf(spec),
        Container = spec.Container.AsRun(),
        Resources = spec.Resources,
        Network = spec.Network,
        Ports = PortsOf(spec),
        LogDriver = spec.LogDriver,
        ForceUpdate = spec.ForceUpdate,
        Networks = spec.Networks,
    };

    public static TemplateId IdOf(ServiceSpec spec) =>
        TemplateHash.Compute(spec.Container, spec.Resources, spec.Network, PortsOf(spec), spec.LogDriver, spec.ForceUpdate, spec.Networks);

    /// <summary>
    /// Whether a container created from the template matches the spec. The stop periods are ignored, because they can
    /// change while it runs.
    /// </summary>
    public static bool IsOf(ServiceSpec spec, TaskTemplate template)
    {
        (TimeSpan? grace, TimeSpan? drain) = StopPeriods.Of(template.Container);
        return IdOf(spec with { Container = spec.Container with { StopGracePeriod = grace, DrainPeriod = drain } }) == template.Id;
    }

    /// <summary>
    /// Whether the template's id is the hash of its content. Checked for templates received from outside.
    /// </summary>
    public static bool IsConsistent(TaskTemplate template) =>
        template.Id == TemplateHash.Compute(
            template.Container, template.Resources, template.Network, template.Ports, template.LogDriver, template.ForceUpdate, template.Networks);

    /// <summary>An ingress port counts once, so that another address for it replaces no task.</summary>
    private static ValueList<PortSpec> PortsOf(ServiceSpec spec)
    {
        HashSet<PortSpec> seen = [];
        return spec.Ports.Select(static port => port.ForContainer).Where(port => port.PublishedPort == 0 || seen.Add(port)).ToValueList();
    }
}
