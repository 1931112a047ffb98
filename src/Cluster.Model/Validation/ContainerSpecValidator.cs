using System.Net;
using Cluster.Model.Parsing;
using Cluster.Model.SystemCalls;

namespace Cluster.Model.Validation;

/// <summary>Validates the container part of a service spec.</summary>
internal static class ContainerSpecValidator
{
    private const int LowestOomScore = -1000;
    private const int HighestOomScore = 1000;

    private const int MaxAppArmorName = 255;

    private static readonly TimeSpan LongestGrace = TimeSpan.FromDays(1);

    private static readonly string[] UlimitNames =
    [
        "core", "cpu", "data", "fsize", "locks", "memlock", "msgqueue", "nice", "nofile", "nproc", "rss", "rtprio", "rttime", "sigpending", "stack",
    ];

    public static ClusterError? Validate(ContainerSpec container, NetworkMode network) =>
        Image(container.Image)
        ?? TextRules.Texts("command", container.Command)
        ?? TextRules.Texts("arguments", container.Args)
        ?? (container.LacksProgram() ? ClusterError.Invalid("an empty entrypoint needs a command") : null)
        ?? Environment(container.Env)
        ?? Hostname(container.Hostname)
        ?? WorkingDirectory(container.WorkingDirectory)
        ?? User(container)
        ?? TextRules.Labels("container labels", container.Labels)
        ?? MountValidator.Validate(container.Mounts)
        ?? Csi.CsiDriver.Validate(container.Labels)
        ?? Stop(container)
        ?? Capabilities(container.CapabilityAdd)
        ?? Capabilities(container.CapabilityDrop)
        ?? Devices(container.Privileges.Devices)
        ?? Profiles(container.Privileges)
        ?? Hosts(container.Hosts)
        ?? Dns(container.Dns)
        ?? Sysctls(container.Sysctls, network)
        ?? Ulimits(container.Ulimits)
        ?? OomScore(container.OomScoreAdj)
        ?? AddedField.Validate(container.AddedFields())
        ?? SecretReferenceValidator.Validate(container.Secrets, container.Mounts, container.Env)
        ?? HealthCheckValidator.Validate(container.HealthCheck)
            ?? HealthCheckValidator.ValidatePassive("readiness", container.Readiness)
            ?? HealthCheckValidator.ValidatePassive("primary", container.PrimaryCheck);

    private static ClusterError? Image(string image)
    {
        if (image.Length == 0) return ClusterError.Invalid("no image is given: name one, such as lab/web:1");
        return ImageReference.Parse(image).Error;
    }

    private static ClusterError? Environment(ValueList<string> env)
    {
        if (TextRules.Texts("environment", env) is { } size) return size;
        foreach (string entry in env)
        {
            int equals = entry.IndexOf('=', StringComparison.Ordinal);
            if (equals < 0) return ClusterError.Invalid($"environment variable '{entry}' has no value: write NAME=value");
            if (EnvironmentSyntax.NameProblem(entry[..equals]) is { } problem)
                return ClusterError.Invalid($"environment variable '{entry}': {problem}");
        }

        return null;
    }

    private static ClusterError? Hostname(string? hostname) =>
        hostname is null || hostname.Contains(TextRules.Placeholder, StringComparison.Ordinal) || TextRules.IsHostname(hostname)
            ? null
            : ClusterError.Invalid($"hostname '{hostname}' is not allowed: labels of 1 to 63 letters, digits, '-' and '_', separated by dots");

    private static ClusterError? WorkingDirectory(string? directory) =>
        directory is null || (directory[0] == '/' && !TextRules.HasControlCharacter(directory))
            ? null
            : ClusterError.Invalid($"working directory '{directory}' is not an absolute path");

    private static ClusterError? User(ContainerSpec container)
    {
        if (container.User is { } user
            && (user.Length > 256 || user.Any(c => char.IsWhiteSpace(c) || char.IsControl(c)) || user.Count(c => c == ':') > 1 || user[0] == ':'))
            return ClusterError.Invalid($"user '{user}' is not user[:group], names or numbers");
        foreach (string group in container.Groups)
            if (group.Length is 0 or > 256 || group.Any(c => char.IsWhiteSpace(c) || c == ':' || char.IsControl(c)))
                return ClusterError.Invalid($"group '{group}' is not a name or number");
        return TextRules.Texts("groups", container.Groups);
    }

    private static ClusterError? Stop(ContainerSpec container)
    {
        if (container.StopSignal is { } signal && SignalName.NumberOf(signal) is null)
            return ClusterError.Invalid($"unknown stop signal '{signal}': give a Linux signal, such as SIGTERM or 15");
        return (container.StopGracePeriod is { } grace ? TextRules.Span("stop grace period", grace, LongestGrace) : null)
            ?? (container.DrainPeriod is { } drain ? TextRules.Span("drain period", drain, LongestGrace) : null);
    }

    private static ClusterError? Capabilities(ValueList<string> names)
    {
        foreach (string name in names)
            if (CapabilityName.Normalise(name) is null)
                return ClusterError.Invalid($"unknown capability '{name}': give a name of capabilities(7), such as NET_ADMIN, or ALL");
        return TextRules.Texts("capabilities", names);
    }

    private static ClusterError? Devices(ValueList<string> devices)
    {
        foreach (string device in devices)
            if (DeviceSyntax.Validate(device) is { } wrong) return wrong;
        return TextRules.Texts("devices", devices);
    }

    private static ClusterError? Profiles(Privileges privileges)
    {
        if (privileges.AppArmorProfile is { Length: > 0 } name && (name.Length > MaxAppArmorName || TextRules.HasControlCharacter(name)))
            return ClusterError.Invalid($"AppArmor profile '{name}' is not allowed: the name of a profile has up to {MaxAppArmorName} characters");
        if (privileges.SeccompProfile.Length == 0) return null;
        if (privileges.IsUnconfined) return ClusterError.Invalid("seccomp is unconfined and has a profile: give one of them");
        return privileges.SeccompProfile.Length > SpecLimits.MaxText
            ? ClusterError.Invalid($"the seccomp profile has {privileges.SeccompProfile.Length} characters (at most {SpecLimits.MaxText})")
            : SeccompProfileReader.Read(privileges.SeccompProfile).Error;
    }

    private static ClusterError? Hosts(ValueList<string> hosts)
    {
        foreach (string host in hosts)
        {
            int colon = host.IndexOf(':', StringComparison.Ordinal);
            if (colon <= 0 || !TextRules.IsHostname(host[..colon])
                || (host[(colon + 1)..] != ContainerSpec.HostGateway && !IPAddress.TryParse(host[(colon + 1)..], out _)))
                return ClusterError.Invalid(
                    $"host entry '{host}' is not name:address, such as db:10.0.0.5, or name:{ContainerSpec.HostGateway} for the container's node");
        }

        return TextRules.Texts("host entries", hosts);
    }

    private static ClusterError? Dns(DnsSpec dns)
    {
        foreach (string server in dns.Servers)
            if (!IPAddress.TryParse(server, out _)) return ClusterError.Invalid($"DNS server '{server}' is not an address");
        foreach (string domain in dns.Search)
            if (domain != "." && !TextRules.IsHostname(domain.TrimEnd('.')))
                return ClusterError.Invalid($"DNS search domain '{domain}' is not a domain");
        foreach (string option in dns.Options)
            if (option.Length == 0 || option.Any(c => char.IsWhiteSpace(c) || char.IsControl(c)))
                return ClusterError.Invalid($"DNS option '{option}' is not an option of resolv.conf(5)");
        return TextRules.Texts("DNS servers", dns.Servers) ?? TextRules.Texts("DNS search domains", dns.Search)
            ?? TextRules.Texts("DNS options", dns.Options);
    }

    /// <summary>Allows only namespaced sysctls, because the others would change the node.</summary>
    private static ClusterError? Sysctls(Labels sysctls, NetworkMode network)
    {
        foreach (string key in sysctls.Items.Keys)
        {
            if (!SysctlName.IsOfContainer(key))
                return ClusterError.Invalid(
                    $"sysctl '{key}' is not namespaced: you can use net.*, fs.mqueue.*, "
                        + "kernel.domainname and the System V IPC ones of kernel.*");
            if (network == NetworkMode.Host && SysctlName.IsOfNetwork(key))
                return ClusterError.Invalid($"sysctl '{key}' would change the node: net.* is not allowed with network host");
        }

        return TextRules.Labels("sysctls", sysctls);
    }

    private static ClusterError? Ulimits(ValueList<Ulimit> ulimits)
    {
        HashSet<string> seen = [];
        foreach (Ulimit ulimit in ulimits)
        {
            if (!UlimitNames.Contains(ulimit.Name))
                return ClusterError.Invalid($"unknown ulimit '{ulimit.Name}': you can use {string.Join(", ", UlimitNames)}");
            if (!seen.Add(ulimit.Name)) return ClusterError.Invalid($"ulimit {ulimit.Name} is given twice");
            bool inOrder = ulimit.Soft >= -1 && ulimit.Hard >= -1 && (ulimit.Hard == -1 || (ulimit.Soft != -1 && ulimit.Soft <= ulimit.Hard));
            if (!inOrder)
                return ClusterError.Invalid(
                    $"ulimit {ulimit.Name}={ulimit.Soft}:{ulimit.Hard}: the soft limit is above the hard one, or one is below -1 (unlimited)");
        }

        return null;
    }

    private static ClusterError? OomScore(int score) => score is >= LowestOomScore and <= HighestOomScore
        ? null
        : ClusterError.Invalid($"OOM score adjustment {score} is not allowed: {LowestOomScore} to {HighestOomScore}");
}
