namespace Cluster.DockerApi.Services;

/// <summary>
/// Records the API version that introduced each field of a service spec. An older client is not shown the field, and if
/// it sends back a spec without it, the service keeps its value. Cluster's own fields are kept in the same way for
/// every client.
/// </summary>
internal static class FieldHistory
{
    private const int Clusters = int.MaxValue;
    private const string Template = "TaskTemplate.", Container = Template + "ContainerSpec.", Ports = "EndpointSpec.Ports";

    /// <summary>Cluster had this field before Docker, and shows it to clients of every version.</summary>
    private const string Swap = Template + "Resources.SwapBytes";

    /// <summary>Taken from moby's API history. Parent fields come before their children.</summary>
    private static readonly (string Path, int Since)[] Fields =
    [
        (Template + "Placement.Platforms", 30),
        (Container + "Sysctls", 40),
        (Template + "Placement.MaxReplicas", 40),
        (Container + "CapabilityAdd", 41),
        (Container + "CapabilityDrop", 41),
        (Container + "Ulimits", 41),
        (Template + "Resources.Limits.Pids", 41),
        ("Mode.ReplicatedJob", 41),
        ("Mode.GlobalJob", 41),
        (Container + "Healthcheck.StartInterval", 44),
        (Container + "Privileges.NoNewPrivileges", 44),
        (Container + "Privileges.Seccomp", 44),
        (Container + "Privileges.AppArmor", 44),
        (Container + "OomScoreAdj", 46),
        (Container + "Privileges.AppArmorProfile", Clusters),
        (Container + "Privileges.All", Clusters),
        (Container + "Privileges.Devices", Clusters),
        (Container + "Privileges.PidMode", Clusters),
        (Container + "Privileges.IpcMode", Clusters),
        (Swap, 52),
        (Template + "Resources.Cgroup", Clusters),
        (Template + "Resources.StorageOpt", Clusters),
        (Template + "Placement.Priority", Clusters),
        (Container + "DrainPeriod", Clusters),
        (Container + "Readiness", Clusters),
        (Container + "PrimaryCheck", Clusters),
        (Container + Model.Volumes.MountData.FieldName, Clusters),
        ("Mode.ReplicatedJob.Schedule", Clusters),
        ("Mode.GlobalJob.Schedule", Clusters),
        ("Mode.Replicated.Scaling", Clusters),
        ("UpdateConfig.ProgressDeadline", Clusters),
        ("RollbackConfig.ProgressDeadline", Clusters),
        ("DependsOn", Clusters),
        ("Routes", Clusters),
        ("Members", Clusters),
    ];

    private static readonly string[] PortFields = ["Affinity", "Policy", "HostIp", "Allow"];

    private static readonly (string Path, int Since)[] MountFields =
    [
        ("BindOptions.CreateMountpoint", 42), ("VolumeOptions.Subpath", 45), ("TmpfsOptions.Options", 46),
        ("ImageOptions", 48), ("VolumeOptions.External", Clusters),
    ];

    /// <summary>Removes the fields that the client's version does not know.</summary>
    public static void Hide(JsonObject? spec, ApiVersion version)
    {
        if (spec is null) return;
        foreach ((string path, int since) in Fields)
            if (since > version.Minor && since != Clusters && path != Swap && HolderOf(spec, path) is { } holder)
                holder.Remove(NameOf(path));
    }

    /// <summary>Like <see cref="Hide"/>, for a task template.</summary>
    public static void HideInTemplate(JsonObject? template, ApiVersion version)
    {
        if (template is null) return;
        foreach ((string path, int since) in Fields)
        {
            if (since <= version.Minor || since == Clusters || path == Swap
                || !path.StartsWith(Template, StringComparison.Ordinal)) continue;
            if (HolderOf(template, path[Template.Length..]) is { } holder) holder.Remove(NameOf(path));
        }
    }

    /// <summary>
    /// Copies into the client's spec the service's current fields that the client does not know, also where it has left
    /// out the object that holds them. A client removes such a field by giving it as null.
    /// </summary>
    /// <returns>A warning for each new port number that has become private in this way.</returns>
    public static IReadOnlyList<string> Keep(JsonObject sent, JsonObject present, ApiVersion version)
    {
        foreach ((string path, int since) in Fields)
            if (since > version.Minor) Copy(path, present, sent);
        KeepInMounts(sent, present, version);
        KeepStrategy(sent, present);
        KeepNetworkCheck(sent, present);
        KeepAddresses(sent, present);
        return KeepInPorts(sent, present);
    }

    /// <summary>
    /// A port is the same as long as one of its two numbers stays. A number on several addresses is matched in order.
    /// </summary>
    private static List<string> KeepInPorts(JsonObject sent, JsonObject present)
    {
        JsonObject[] before = [.. HolderOf(present, Ports).Objects("Ports")];
        HashSet<JsonObject?> used = [];
        List<string> warnings = [];
        foreach (JsonObject port in HolderOf(sent, Ports).Objects("Ports"))
        {
            JsonObject? same = (
                from other in before
                let hasTarget = NumberOf(other, "TargetPort") == NumberOf(port, "TargetPort")
                let hasPublished = NumberOf(other, "PublishedPort") == NumberOf(port, "PublishedPort")
                let hasAddress = port.Field("HostIp") is null || $"{port.Field("HostIp")}" == $"{other["HostIp"]}"
                where hasTarget || (hasPublished && $"{other["PublishedPort"]}" != "0")
                orderby !hasPublished, !hasTarget, !hasAddress, used.Contains(other)
                select other).FirstOrDefault();
            used.Add(same);
            if (same is not null && DescribeInherited(port, same) is { } warning) warnings.Add(warning);
            foreach (string name in PortFields) Copy(name, same, port);
        }

        return warnings;
    }

    private static string? DescribeInherited(JsonObject port, JsonObject from)
    {
        string number = NumberOf(port, "PublishedPort");
        if (number == NumberOf(from, "PublishedPort")) return null;
        List<string> inherited = [];
        if (port.SpellingOf("HostIp") is null && from["HostIp"] is { } address) inherited.Add($"the address {address}");
        if (port.SpellingOf("Allow") is null && from["Allow"] is not null) inherited.Add("the allow list");
        return inherited.Count == 0
            ? null
            : $"port {NameOfPort(port)} is private: it gets {string.Join(" and ", inherited)} of port {NameOfPort(from)}, "
                + "which has the same target; 'cluster service update --publish-add' changes that";
    }

    private static string NameOfPort(JsonObject port) => $"{port.Field("PublishedPort") ?? 0}:{NumberOf(port, "TargetPort")}";

    private static string NumberOf(JsonObject port, string field)
    {
        string protocol = $"{port.Field("Protocol")}".ToLowerInvariant();
        return $"{port.Field(field) ?? 0}/{(protocol.Length > 0 ? protocol : "tcp")}";
    }

    private static void KeepAddresses(JsonObject sent, JsonObject present)
    {
        const string Networks = Template + "Networks";
        JsonObject[] before = [.. HolderOf(present, Networks).Objects("Networks")];
        foreach (JsonObject network in HolderOf(sent, Networks).Objects("Networks"))
            Copy("IPv4Address", Array.Find(before, other => $"{other["Target"]}" == $"{network.Field("Target")}"), network);
    }

    /// <summary>Docker's client drops the key with which a Compose file sets an HTTP or TCP check.</summary>
    private static void KeepNetworkCheck(JsonObject sent, JsonObject present)
    {
        const string Check = Container + "Healthcheck", Test = Check + ".Test";
        string kind = $"{HolderOf(present, Test)?["Test"]?.AsArray().FirstOrDefault()}";
        if (kind is not (Model.Specs.NetworkCheck.Http or Model.Specs.NetworkCheck.Tcp)) return;
        Copy(Check, present, sent);
        Copy(Test, present, sent);
    }

    /// <summary>Steps and pause belong to the strategy, so a client that names a strategy replaces all three.</summary>
    private static void KeepStrategy(JsonObject sent, JsonObject present)
    {
        if (present["UpdateConfig"].Field("Strategy") is null) return;
        if (sent.Field("UpdateConfig") is JsonObject policy && policy.SpellingOf("Strategy") is not null) return;
        foreach (string name in (string[])["Strategy", "Steps", "Pause"]) Copy($"UpdateConfig.{name}", present, sent);
    }

    /// <summary>Without its subpath, a container would get the whole volume.</summary>
    private static void KeepInMounts(JsonObject sent, JsonObject present, ApiVersion version)
    {
        const string Mounts = Container + "Mounts";
        foreach (JsonObject mount in HolderOf(sent, Mounts).Objects("Mounts"))
        {
            JsonObject? same = HolderOf(present, Mounts).Objects("Mounts").FirstOrDefault(
                other => $"{other["Target"]}" == $"{mount.Field("Target")}"
                    && string.Equals($"{other["Type"]}", $"{mount.Field("Type")}", StringComparison.OrdinalIgnoreCase));
            foreach ((string path, int since) in MountFields)
                if (since > version.Minor) Copy(path, same, mount);
        }
    }

    private static void Copy(string path, JsonObject? from, JsonObject to)
    {
        string name = NameOf(path);
        if (from is null || HolderOf(from, path)?[name] is not { } value) return;
        if (MakeHolderOf(to, path) is { } holder && holder.SpellingOf(name) is null) holder[name] = JsonNode.Parse(JsonText.Compact(value));
    }

    /// <summary>Like <see cref="HolderOf"/>, but adds missing objects where that changes nothing else.</summary>
    private static JsonObject? MakeHolderOf(JsonObject json, string path)
    {
        JsonObject holder = json;
        foreach (string name in path.Split('.').SkipLast(1))
        {
            if (holder.Field(name) is null && InPlaceOfMissing(holder, name) is { } empty) holder[holder.SpellingOf(name) ?? name] = empty;
            if (holder.Field(name) is not JsonObject next) return null;
            holder = next;
        }

        return holder;
    }

    /// <summary>Returns an object that means the same as a missing one, or null if there is none.</summary>
    private static JsonNode? InPlaceOfMissing(JsonObject holder, string name) => name switch
    {
        "UpdateConfig" or "RollbackConfig" => JsonNode.Parse("""{"Parallelism":1}"""),
        "Healthcheck" or "ReplicatedJob" or "GlobalJob" => null,
        "Replicated" when holder.Any(static mode => mode.Value is not null) => null,
        _ => new JsonObject(),
    };

    private static string NameOf(string path) => path[(path.LastIndexOf('.') + 1)..];

    /// <summary>
    /// Returns the object that contains the path's last field, or null if that object does not exist.
    /// </summary>
    private static JsonObject? HolderOf(JsonObject json, string path)
    {
        JsonObject? holder = json;
        foreach (string name in path.Split('.').SkipLast(1)) holder = holder.Field(name) as JsonObject;
        return holder;
    }
}
