using System.Globalization;
using Cluster.Model;
using Cluster.Model.Parsing;
using Cluster.Model.Placement;
using Cluster.Model.SystemCalls;

namespace Cluster.Containers.Spec;

/// <summary>
/// Builds the OCI spec of a task's container with Docker's defaults. Pure; any error is the task's fault.
/// </summary>
internal static class OciSpecBuilder
{
    /// <summary>moby: oci/defaults.go.</summary>
    private static readonly string[] MaskedPaths =
    [
        "/proc/asound", "/proc/acpi", "/proc/interrupts", "/proc/kcore", "/proc/keys", "/proc/latency_stats", "/proc/timer_list",
        "/proc/timer_stats", "/proc/sched_debug", "/proc/scsi", "/sys/firmware", "/sys/devices/virtual/powercap",
    ];

    private static readonly string[] ReadonlyPaths = ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"];

    private const string InitTarget = "/sbin/docker-init";

    public static OciSpec Build(OciSpecInput input)
    {
        ContainerSpec container = input.Plan.Container;
        Privileges privileges = container.Privileges;
        IReadOnlyList<string> capabilities = privileges.HasAll ? [.. input.Host.Capabilities] : Capabilities.Of(container, input.Host);
        List<OciMount> mounts = Mounts(input);
        OciDeviceRule[] deviceRules = [.. input.Devices.Rules, .. input.Plan.DeviceRules.Select(RuleOf)];
        return new OciSpec
        {
            Process = Process(input, capabilities),
            Root = new OciRoot("rootfs", container.ReadOnlyRoot),
            Hostname = input.Plan.HasHostUts ? "" : Hostname(input.Plan, input.Host),
            Mounts = mounts,
            Linux = new OciLinux
            {
                Sysctl = Sysctls.Of(container, input.Plan.Network.Mode, input.Plan.DomainName),
                Resources = ResourceLimits.With(
                    ResourceLimits.Of(input.Plan.Resources, input.Host, deviceRules), input.Plan.Resources.Cgroup, input.DeviceRates, input.Host),
                Devices = input.Devices.Devices.Count > 0 ? input.Devices.Devices : null,
                RootfsPropagation =
                    mounts.Exists(static mount => mount.Options.Contains("shared") || mount.Options.Contains("rshared")) ? "shared" : null,
                CgroupsPath = input.CgroupsPath,
                Namespaces = Namespaces(input),
                Seccomp = FilterOf(privileges, new FilterTarget(
                    capabilities, PlatformNames.Architecture($"{input.Host.Architecture}"), input.Host.Kernel)),
                MaskedPaths = privileges.HasAll ? [] : MaskedPaths,
                ReadonlyPaths = privileges.HasAll ? [] : ReadonlyPaths,
            },
            Hooks = input.Devices.Hooks,
        };
    }

    /// <summary>
    /// As in Docker, the default is the first 12 characters of the id, or the host's name on the host network.
    /// </summary>
    public static string Hostname(ContainerPlan plan, HostFacts host) =>
        plan.Container.Hostname is { Length: > 0 } given ? given
        : plan.HasHostUts || plan.Network.Mode == NetworkMode.Host ? host.Hostname
        : plan.TaskId.ShortText;

    /// <summary>
    /// Merges as Docker does: a command replaces the image's entrypoint and command; arguments replace only its
    /// command.
    /// </summary>
    internal static IReadOnlyList<string> Arguments(ContainerSpec container, Images.ImageConfig image)
    {
        List<string> arguments = [.. container.Command.IsEmpty ? image.Entrypoint : container.Command];
        if (!container.Args.IsEmpty) arguments.AddRange(container.Args);
        else if (container.Command.IsEmpty) arguments.AddRange(image.Command);
        if (arguments.Count > 0) return arguments;
        throw new RuntimeException($"no command: neither the service nor the image {container.Image} specifies one", IsTemporary: false);
    }

    /// <summary>As in Docker, a custom profile also applies to a privileged container.</summary>
    private static OciSeccomp? FilterOf(Privileges privileges, FilterTarget target)
    {
        if (privileges.SeccompProfile.Length == 0)
            return privileges.HasAll || privileges.IsUnconfined ? null : OciSeccomp.Of(DefaultFilter.For(target));
        return OciSeccomp.Of(SeccompProfileReader.Read(privileges.SeccompProfile).OrReject().For(target));
    }

    private static OciProcess Process(OciSpecInput input, IReadOnlyList<string> capabilities)
    {
        ContainerSpec container = input.Plan.Container;
        IReadOnlyList<string> arguments = Arguments(container, input.Image);
        if (HasInit(input)) arguments = [InitTarget, "--", .. arguments];
        string directory = container.WorkingDirectory is { Length: > 0 } given ? given : input.Image.WorkingDirectory;
        if (directory.Length > 0 && directory[0] != '/')
        {
            throw new RuntimeException($"the working directory '{directory}' is not an absolute path", IsTemporary: false);
        }

        return new OciProcess
        {
            Terminal = container.Tty,
            User = OciUser.Of(input.User),
            Args = arguments,
            NoNewPrivileges = container.Privileges.NoNewPrivileges,
            ApparmorProfile = input.AppArmorProfile,
            Env = ProcessEnvironment.Merge(
                Hostname(input.Plan, input.Host), container.Tty, [.. input.Image.Env, .. input.Devices.Env], container.Env),
            Cwd = directory.Length == 0 ? "/" : directory,
            Capabilities = OciCapabilities.Of(input.User.Uid, capabilities),
            Rlimits = ProcessLimits.Of(container.Ulimits, input.Host),
            OomScoreAdj = Math.Max(container.OomScoreAdj, input.Host.LowestOomScoreAdj),
        };
    }

    /// <summary>Process 1 ignores signals for which it has no handler, so without an init Ctrl-C would not end most one-off commands.</summary>
    private static bool HasInit(OciSpecInput input) => input.Plan.Container.Init
        ?? (input.Plan.Container is { OneOff: not null, Privileges.HasHostProcesses: false } && input.Host.InitPath is not null);

    private static List<OciNamespace> Namespaces(OciSpecInput input)
    {
        List<OciNamespace> namespaces = [new("uts"), new("mount")];
        if (!input.Plan.Container.Privileges.HasHostProcesses) namespaces.Insert(0, new("pid", PathOf(input.Neighbour)));
        if (!input.Plan.Container.Privileges.HasHostIpc) namespaces.Insert(namespaces.Count - 2, new("ipc"));
        if (input.Plan.Network.NamespacePath is { } path) namespaces.Add(new OciNamespace("network", path));
        else if (input.Plan.Network.Mode != NetworkMode.Host) namespaces.Add(new OciNamespace("network"));
        if (input.Host.IsCgroupV2 || input.Plan.HasPrivateCgroups) namespaces.Add(new OciNamespace("cgroup"));
        if (input.Plan.HasHostUts) namespaces.Remove(new OciNamespace("uts"));
        return namespaces;
    }

    private static OciDeviceRule RuleOf(string text)
    {
        DeviceRule rule = DeviceRule.Parse(text).OrReject();
        return new OciDeviceRule(true, rule.Access, rule.Type, rule.Major, rule.Minor);
    }

    private static string? PathOf(uint? neighbour) =>
        neighbour is { } process ? string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/ns/pid") : null;

    /// <summary>The service's mounts replace the defaults, and parents come before the mounts inside them.</summary>
    private static List<OciMount> Mounts(OciSpecInput input)
    {
        List<OciMount> given = [.. input.Mounts];
        if (HasInit(input))
        {
            string init = input.Host.InitPath
                ?? throw new RuntimeException(
                    "the service asks for an init process, but this node has none: install tini-static "
                        + "(on Debian 12 and 13 and Ubuntu 24.04, it is in the package tini)",
                    IsTemporary: false);
            given.Add(new OciMount(InitTarget, "bind", init, ["bind", "ro"]));
        }

        given.AddRange(input.Devices.Mounts);
        List<OciMount> mounts =
            [.. DefaultMounts.For(input.Plan.Container.Privileges).Where(mount =>
                !given.Exists(other => other.Destination.Equals(mount.Destination, StringComparison.Ordinal)))];
        mounts.AddRange(given.OrderBy(mount => mount.Destination.Count(c => c == '/')).Select(WithReadOnlySubmounts));
        return mounts;
    }

    /// <summary>For runc, <c>ro</c> covers only the top of a recursive bind mount, and <c>rro</c> all that is mounted below.</summary>
    private static OciMount WithReadOnlySubmounts(OciMount mount) =>
        mount.Options.Contains("rbind") && mount.Options.LastOrDefault(static option => option is "ro" or "rw") == "ro"
            ? mount with { Options = [.. mount.Options, "rro"] }
            : mount;
}
