using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

/// <summary>Whether a machine can run a container by this spec: by the rules for those of services, and a few more.</summary>
public static class LocalContainerValidator
{
    /// <summary>The rules for services want a name of theirs.</summary>
    private const string SomeService = "container";

    public static Refusal? Validate(LocalContainerSpec spec) =>
        Name(spec.Name)
        ?? Missing(spec)
        ?? ServiceSpecValidator.Validate(new ServiceSpec
        {
            Name = SomeService,
            Container = spec.Container,
            Resources = spec.Resources,
            LogDriver = spec.LogDriver,
            Network = spec.Network,
            Networks = spec.Networks,
        })
        ?? CgroupLimitsValidator.Validate(spec.Cgroup, spec.Resources.Limits)
        ?? Shared(spec)
        ?? Addresses(spec)
        ?? Links(spec)
        ?? Ports(spec)
        ?? Restart(spec);

    private static Refusal? Name(string name) => name.Length == 0 || TextRules.IsObjectName(name)
        ? null
        : Refusal.Invalid($"Invalid container name ({name}): allowed are {TextRules.ObjectNameForm}");

    private static Refusal? Missing(LocalContainerSpec spec)
    {
        if (!spec.Container.Files.IsEmpty)
            return Refusal.Invalid("secrets and configs are for containers of services: 'cluster service create' makes them; or mount a file");
        return spec.Resources.Generic.Count > 0
            ? Refusal.Invalid("generic resources are given to containers of services: a container of this machine reserves CPUs and memory only")
            : null;
    }

    /// <summary>Docker's words, and who could have it instead.</summary>
    private static Refusal? Shared(LocalContainerSpec spec)
    {
        if (spec.VolumesFrom.Count > SpecLimits.MaxItems)
            return Refusal.Invalid($"volumes from {spec.VolumesFrom.Count} containers are too many (at most {SpecLimits.MaxItems})");
        if (spec.ProcessesOf.Length > 0 && spec.Container.Privileges.HasHostProcesses)
            return Refusal.Invalid($"conflicting options: it cannot be with the processes of the machine and of container {spec.ProcessesOf}");
        if (spec.NetworkOf.Length == 0) return null;
        string? conflict = !spec.Ports.IsEmpty || spec.PublishesAll ? "port publishing"
            : !spec.Networks.IsEmpty || spec.Network != NetworkMode.Bridge ? "another network"
            : !spec.Links.IsEmpty ? "links"
            : !spec.Container.Dns.Servers.IsEmpty ? "dns"
            : null;
        return conflict is null ? null : Refusal.Invalid(
            $"conflicting options: {conflict} and the container type network mode: give that to container {spec.NetworkOf}, whose network it is");
    }

    private static Refusal? Addresses(LocalContainerSpec spec)
    {
        foreach (WantedAddress own in spec.Addresses)
        {
            if (!own.Address.IsV4)
                return Refusal.Invalid(
                    $"address {own.Address} on network {own.Network}: only an IPv4 address can be chosen: the IPv6 one follows from it");
            if (spec.Networks.All(network => network.Name != own.Network))
                return Refusal.Invalid($"address {own.Address}: user specified IP address is supported on user defined networks only: "
                    + "give one with --network ('cluster network create --driver bridge')");
            if (spec.Addresses.Count(other => other.Network == own.Network) > 1)
                return Refusal.Invalid($"network {own.Network}: two addresses are given: a container has one there");
        }

        return null;
    }

    private static Refusal? Links(LocalContainerSpec spec)
    {
        if (spec.Links.Count > SpecLimits.MaxItems) return Refusal.Invalid($"{spec.Links.Count} links are too many (at most {SpecLimits.MaxItems})");
        foreach (LocalLink link in spec.Links)
        {
            if (!TextRules.IsObjectName(link.Alias))
                return Refusal.Invalid($"link {link.Container}:{link.Alias}: '{link.Alias}' is no name: allowed are {TextRules.ObjectNameForm}");
            if (spec.Networks.IsEmpty)
                return Refusal.Invalid(
                    $"link {link.Container}:{link.Alias}: there are names only on networks that somebody made: put both containers on one");
        }

        return null;
    }

    private static Refusal? Ports(LocalContainerSpec spec)
    {
        if (spec.Ports.Count > SpecLimits.MaxItems)
            return Refusal.Invalid($"{spec.Ports.Count} published ports are too many (at most {SpecLimits.MaxItems})");
        if (spec.PublishesAll && spec.Network != NetworkMode.Bridge)
            return Refusal.Invalid(
                $"all ports cannot be published with network {spec.Network.ToString().ToLowerInvariant()}: leave out one of the two");
        HashSet<LocalPort> seen = [];
        foreach (LocalPort port in spec.Ports)
        {
            PortSpec alone = new(port.Protocol, port.TargetPort, port.PublishedPort, PublishMode.Host);
            if (PortSpecValidator.Validate([alone], spec.Network) is { } refusal) return refusal;
            if (!port.Address.IsNone && !port.Address.IsV4)
                return Refusal.Unsupported($"a port on the address {port.Address} alone is not built yet: give an IPv4 address, or none for all");
            if (port.PublishedPort > 0 && !seen.Add(port with { TargetPort = 0 }))
                return Refusal.Invalid($"port {port.PublishedPort}/{PortSyntax.Name(port.Protocol)} is published twice");
        }

        return null;
    }

    private static Refusal? Restart(LocalContainerSpec spec)
    {
        if (spec.RestartAttempts != 0 && spec.Restart != LocalRestart.OnFailure)
            return Refusal.Invalid("maximum retry count cannot be used with restart policy other than on-failure");
        if (spec.RestartAttempts < 0) return Refusal.Invalid($"restart attempts {spec.RestartAttempts} are negative: 0 is unlimited");
        return spec.IsRemovedAtEnd && spec.Restart != LocalRestart.Never
            ? Refusal.Invalid("a container that goes when it has ended (--rm) cannot be started again (--restart): give one of the two")
            : null;
    }
}
