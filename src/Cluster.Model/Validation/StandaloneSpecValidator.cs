using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

/// <summary>Validates a standalone container's spec with the rules for service containers, plus a few more.</summary>
public static class StandaloneSpecValidator
{
    /// <summary>The service rules require a service name.</summary>
    private const string SomeService = "container";

    /// <summary>Docker has no limit, and tools such as act put a hash of 64 digits into each name.</summary>
    public const int MaxName = 255;

    public const string NameForm = "1 to 255 letters, digits, '-', '_' and '.', the first a letter or digit";

    /// <summary>Whether a container or a network of one machine may have this name.</summary>
    public static bool IsName(string text) => text.Length is > 0 and <= MaxName && char.IsAsciiLetterOrDigit(text[0])
        && text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');

    /// <summary>A name that a machine accepts, but that is too long for the cluster and for DNS.</summary>
    public static bool IsLongName(string text) => text.Length > TextRules.MaxObjectName && IsName(text);

    /// <summary>The aliases that DNS can answer for. Compose sends the container's name as one, however long.</summary>
    public static ValueList<string> ResolvableOf(ValueList<string> aliases) =>
        [.. aliases.Where(static alias => alias.Length <= SpecLimits.MaxName || TextRules.IsHostname(alias))];

    public static ClusterError? Validate(StandaloneSpec spec) =>
        Name(spec.Name)
        ?? Missing(spec)
        ?? Csi.CsiVolumeSpecValidator.RefuseOutsideServices(spec.Container)
        ?? (spec.Container.Mounts.Any(static mount => mount.Data != default) ? ClusterError.Invalid("mount option data is only for services") : null)
        ?? (spec.Container.NeedsFourthLevel() ? ClusterError.Invalid("readiness, HTTP and TCP checks are only for services") : null)
            ?? ServiceSpecValidator.Validate(new ServiceSpec
        {
            Name = SomeService,
            Container = spec.Container with { Env = [.. spec.Container.Env.Select(WithValue)] },
            Resources = spec.Resources,
            LogDriver = spec.LogDriver,
            Network = spec.Network,
            Networks = [.. spec.Networks.Select(WithShortNames)],
        })
        ?? Domain(spec.DomainName)
        ?? HostUts(spec)
        ?? DeviceRules(spec.DeviceRules)
        ?? Shared(spec)
        ?? Addresses(spec)
        ?? Links(spec)
        ?? Ports(spec)
        ?? Restart(spec);

    /// <summary>A name without a value takes the variable out of the image's environment.</summary>
    private static string WithValue(string variable) =>
        variable.Contains('=', StringComparison.Ordinal) ? variable : variable + "=";

    /// <summary>The rules for services know no long names.</summary>
    private static NetworkAttachment WithShortNames(NetworkAttachment network, int index) => network with
    {
        Name = IsLongName(network.Name) ? $"{network.Name[..32]}...{index}" : network.Name,
        Aliases = [.. network.Aliases.Where(static alias => alias.Length <= SpecLimits.MaxName || !IsName(alias))],
    };

    private static ClusterError? Name(string name) => name.Length == 0 || IsName(name)
        ? null
        : ClusterError.Invalid($"Invalid container name ({name}): you can use {NameForm}");

    private static ClusterError? Domain(string name)
    {
        const int Longest = 64; // the kernel's limit
        return name.Length == 0 || (name.Length <= Longest && TextRules.IsHostname(name))
            ? null
            : ClusterError.Invalid(
                $"domain name '{name}' is not allowed: up to {Longest} characters, as in example.org");
    }

    private static ClusterError? HostUts(StandaloneSpec spec)
    {
        bool hasOwnName = spec.Container.Hostname is { Length: > 0 } || spec.DomainName.Length > 0;
        return spec.HasHostUts && hasOwnName
            ? ClusterError.Invalid("conflicting options: hostname and the UTS mode: with the mode host, leave out the host name and domain name")
            : null;
    }

    private static ClusterError? DeviceRules(ValueList<string> rules)
    {
        if (rules.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{rules.Count} device cgroup rules are too many (at most {SpecLimits.MaxItems})");
        return rules.Select(static rule => DeviceRule.Parse(rule).Error).FirstOrDefault(static error => error is not null);
    }

    private static ClusterError? Missing(StandaloneSpec spec)
    {
        if (!spec.Container.Secrets.IsEmpty)
            return ClusterError.Invalid(
                "secrets and configs are for containers of services: 'cluster service create' creates those; or mount a file");
        return spec.Resources.Generic.Count > 0
            ? ClusterError.Invalid("generic resources are given to containers of services: a container on this machine reserves CPUs and memory only")
            : null;
    }

    /// <summary>
    /// Validates what is shared with other containers. The errors use Docker's wording and name the container that
    /// could have the setting instead.
    /// </summary>
    private static ClusterError? Shared(StandaloneSpec spec)
    {
        if (spec.VolumesFrom.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"volumes from {spec.VolumesFrom.Count} containers are too many (at most {SpecLimits.MaxItems})");
        if (spec.ProcessesOf.Length > 0 && spec.Container.Privileges.HasHostProcesses)
            return ClusterError.Invalid($"conflicting options: cannot share the PID namespace of both the host and container {spec.ProcessesOf}");
        if (spec.NetworkOf.Length == 0) return null;
        string? conflict = !spec.Ports.IsEmpty || spec.PublishesAll ? "port publishing"
            : !spec.Networks.IsEmpty || spec.Network != NetworkMode.Bridge ? "another network"
            : !spec.Links.IsEmpty ? "links"
            : !spec.Container.Dns.Servers.IsEmpty ? "dns"
            : null;
        return conflict is null ? null : ClusterError.Invalid(
            $"conflicting options: {conflict} and the container type network mode: set that on container {spec.NetworkOf}, which owns the network");
    }

    private static ClusterError? Addresses(StandaloneSpec spec)
    {
        foreach (WantedAddress own in spec.Addresses)
        {
            if (!own.Address.IsV4)
                return ClusterError.Invalid(
                    $"address {own.Address} on network {own.Network}: only an IPv4 address can be chosen: the IPv6 one is derived from it");
            if (spec.Networks.All(network => network.Name != own.Network))
                return ClusterError.Invalid($"address {own.Address}: user specified IP address is supported on user defined networks only: "
                    + "give one with --network ('cluster network create --driver bridge')");
            if (spec.Addresses.Count(other => other.Network == own.Network) > 1)
                return ClusterError.Invalid($"network {own.Network}: two addresses are given: a container has one there");
        }

        return null;
    }

    private static ClusterError? Links(StandaloneSpec spec)
    {
        if (spec.Links.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{spec.Links.Count} links are too many (at most {SpecLimits.MaxItems})");
        foreach (LocalLink link in spec.Links)
        {
            if (!TextRules.IsObjectName(link.Alias))
                return ClusterError.Invalid(
                    $"link {link.Container}:{link.Alias}: '{link.Alias}' is not a valid name: you can use {TextRules.ObjectNameForm}");
            if (spec.Networks.IsEmpty)
                return ClusterError.Invalid(
                    $"link {link.Container}:{link.Alias}: names resolve only on user-defined networks: connect both containers to one");
        }

        return null;
    }

    private static ClusterError? Ports(StandaloneSpec spec)
    {
        if (spec.Ports.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{spec.Ports.Count} published ports are too many (at most {SpecLimits.MaxItems})");
        if (spec.PublishesAll && spec.Network != NetworkMode.Bridge)
            return ClusterError.Invalid(
                $"all ports cannot be published with network {spec.Network.ToString().ToLowerInvariant()}: leave out one of the two");
        HashSet<LocalPort> seen = [];
        foreach (LocalPort port in spec.Ports)
        {
            PortSpec alone = new(port.Protocol, port.TargetPort, port.PublishedPort, PublishMode.Host);
            if (PortSpecValidator.Validate([alone], spec.Network) is { } error) return error;
            if (!port.Address.IsNone && !port.Address.IsV4)
                return ClusterError.Unsupported(
                    $"a port on the address {port.Address} alone is not supported: give an IPv4 address, or none for all");
            if (port.Range is var (first, last) && (first < 1 || first > last || last > PortSyntax.LastPort))
                return ClusterError.Invalid($"{first}-{last} is not a range of ports");
            if (port is { PublishedPort: > 0, Range: null } && !seen.Add(port with { TargetPort = 0 }))
                return ClusterError.Invalid($"port {port.PublishedPort}/{PortSyntax.Name(port.Protocol)} is published twice");
        }

        return null;
    }

    private static ClusterError? Restart(StandaloneSpec spec)
    {
        if (spec.RestartAttempts != 0 && spec.Restart != LocalRestart.OnFailure)
            return ClusterError.Invalid("maximum retry count cannot be used with restart policy other than on-failure");
        if (spec.RestartAttempts < 0) return ClusterError.Invalid($"restart attempts {spec.RestartAttempts} are negative: 0 is unlimited");
        return spec.IsRemovedAtEnd && spec.Restart != LocalRestart.Never
            ? ClusterError.Invalid("--rm and --restart cannot be combined: give one of the two")
            : null;
    }
}
