namespace Cluster.Compose.Sections;

/// <summary>Compose service keys that a cluster does not support.</summary>
internal static class ServiceKeys
{
    private const string Processors = "deploy.resources.limits.cpus limits a container's CPU use";

    /// <summary>
    /// Keys without which a service would behave differently or be less safe, each with an alternative.
    /// </summary>
    public static readonly IReadOnlyDictionary<string, string> Refused = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["cpu_rt_period"] = "real-time CPU scheduling is not supported",
        ["cpu_rt_runtime"] = "real-time CPU scheduling is not supported",
        ["credential_spec"] = "credential specs apply only to Windows containers",
        ["device_cgroup_rules"] = "name the devices themselves, under devices",
        ["models"] = "run the model in a service of its own, and give its address under environment",
        ["post_start"] = "run it first in the entrypoint, or make it a job (deploy.mode: replicated-job)",
        ["pre_start"] = "make it a job (deploy.mode: replicated-job), and wait for that with depends_on",
        ["pre_stop"] = "handle it in the program when it receives its stop_signal; stop_grace_period is how long it may take",
        ["provider"] = "run it in a service with an image, or give the address of what runs elsewhere under environment",
        ["use_api_socket"] =
            "mount the socket that clusterd --docker-socket PATH makes on a node, such as /run/cluster/docker.sock:/var/run/docker.sock",
        ["volume_driver"] = "configure volumes under 'volumes' at the top of the file",
        ["volumes_from"] = "name the same volumes in both services",
    };

    /// <summary>Keys that can be ignored: the stack behaves the same, though perhaps slower or faster.</summary>
    public static readonly IReadOnlyDictionary<string, string> Idle = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["annotations"] = "containers have labels only",
        ["attach"] = "no terminal is attached; cluster service logs shows a service's output",
        ["cgroup_parent"] = "a node puts its containers into its own cgroup",
        ["cpu_count"] = Processors,
        ["cpu_percent"] = Processors,
        ["cpu_shares"] = Processors,
        ["develop"] = "it is only for development",
        ["external_links"] = "use the full name of the other stack's service, on a shared network",
        ["mac_address"] = "the cluster assigns addresses",
        ["mem_swappiness"] = "memswap_limit sets a container's swap limit",
        ["oom_kill_disable"] = "a container that exceeds its memory limit is killed; oom_score_adj sets which is killed first when a node runs out",
        ["pull_refresh_after"] = "each deployment resolves the image name again",
    };

    /// <summary>
    /// Reads keys whose only accepted value is the behaviour here anyway, and keys that are handled elsewhere.
    /// </summary>
    public static void ReadWithoutEffect(FieldMap service)
    {
        // Profiles are handled by ActiveProfiles.
        _ = service["profiles"];
        ReadPullPolicy(service["pull_policy"].UnlessEmpty());
        service["isolation"].Choice(("default", true));
        service["userns_mode"].Choice(("host", true));
        if (service["runtime"] is { } runtime && runtime.Text() is { } name
            && name is not ("" or "runc" or "io.containerd.runc.v2"))
            runtime.Error($"'{name}' is not allowed: containers run with runc{(name == "nvidia" ? "; gpus: all gives them the GPUs" : "")}");
        foreach (Field group in (Field[])[service["cgroup"], service["cgroupns_mode"]])
            if (group.Choice(("private", true), ("host", false)) == false) group.Warn("this has no effect: a container sees its own cgroups only");
    }

    private static void ReadPullPolicy(Field pull) => pull.Parse<bool>(text =>
    {
        if (text == "never") pull.Warn("this has no effect: nodes pull missing images");
        return text is "always" or "missing" or "if_not_present" or "build" or "never" or "refresh" or "daily" or "weekly"
            || (text.StartsWith("every_", StringComparison.Ordinal) && text.Length > "every_".Length)
                ? true
                : ClusterError.Invalid(
                    $"'{text}' is not allowed: always, missing, if_not_present, build, never, refresh, daily, weekly, every_DURATION");
    });
}
