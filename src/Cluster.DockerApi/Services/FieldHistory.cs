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
        (Container + "OomScoreAdj", 46),
        (Container + "Privileges.AppArmorProfile", Clusters),
        (Container + "Privileges.All", Clusters),
        (Container + "Privileges.Devices", Clusters),
        (Container + "Privileges.PidMode", Clusters),
        (Container + "Privileges.IpcMode", Clusters),
        (Swap, 52),
        (Container + "DrainPeriod", Clusters),
        ("Mode.ReplicatedJob.Schedule", Clusters),
        ("Mode.GlobalJob.Schedule", Clusters),
        ("Mode.Replicated.Scaling", Clusters),
        ("UpdateConfig.ProgressDeadline", Clusters),
        ("RollbackConfig.ProgressDeadline", Clusters),
        ("DependsOn", Clusters),
        ("Routes", Clusters),
    ];

    private static readonly string[] PortFields = ["Affinity", "Policy", "HostIp"];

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

    /// <summary>Copies into the client's spec the service's current fields that the client does not know.</summary>
    public static void Keep(JsonObject sent, JsonObject present, ApiVersion version)
    {
        foreach ((string path, int since) in Fields)
            if (since > version.Minor && HolderOf(sent, path) is { } holder) Copy(NameOf(path), HolderOf(present, path), holder);
        KeepInMounts(sent, present, version);
        KeepStrategy(sent, present);
        if (HolderOf(sent, Ports)?["Ports"] is not JsonArray ports || HolderOf(present, Ports)?["Ports"] is not JsonArray before) return;
        foreach (JsonObject port in ports.OfType<JsonObject>())
        {
            JsonObject? same = before.OfType<JsonObject>().OrderBy(
                other => $"{other["PublishedPort"]}" != $"{port["PublishedPort"]}").FirstOrDefault(
                other => $"{other["TargetPort"]}/{other["Protocol"]}" == $"{port["TargetPort"]}/{port["Protocol"] ?? "tcp"}");
            foreach (string name in PortFields) Copy(name, same, port);
        }
    }

    /// <summary>
    /// Steps and pause belong to the strategy, so a client that names a strategy replaces all three. They also stay if
    /// the client sends no update policy at all, which means the default one.
    /// </summary>
    private static void KeepStrategy(JsonObject sent, JsonObject present)
    {
        if (present["UpdateConfig"] is not JsonObject before || !before.ContainsKey("Strategy")) return;
        sent["UpdateConfig"] ??= JsonNode.Parse("""{"Parallelism":1}""");
        if (sent["UpdateConfig"] is not JsonObject policy || policy.ContainsKey("Strategy")) return;
        foreach (string name in (string[])["Strategy", "Steps", "Pause"]) Copy(name, before, policy);
    }

    /// <summary>Without its subpath, a container would get the whole volume.</summary>
    private static void KeepInMounts(JsonObject sent, JsonObject present, ApiVersion version)
    {
        const string Mounts = Container + "Mounts";
        if (HolderOf(sent, Mounts)?["Mounts"] is not JsonArray mounts || HolderOf(present, Mounts)?["Mounts"] is not JsonArray before) return;
        foreach (JsonObject mount in mounts.OfType<JsonObject>())
        {
            if (before.OfType<JsonObject>().FirstOrDefault(other => $"{other["Target"]}" == $"{mount["Target"]}") is not { } same) continue;
            foreach ((string path, int since) in MountFields)
                if (since > version.Minor && HolderOf(mount, path) is { } holder) Copy(NameOf(path), HolderOf(same, path), holder);
        }
    }

    private static void Copy(string name, JsonObject? from, JsonObject to)
    {
        if (from?[name] is { } value && !to.ContainsKey(name)) to[name] = JsonNode.Parse(JsonText.Compact(value));
    }

    private static string NameOf(string path) => path[(path.LastIndexOf('.') + 1)..];

    /// <summary>
    /// Returns the object that contains the path's last field, or null if that object does not exist.
    /// </summary>
    private static JsonObject? HolderOf(JsonObject json, string path)
    {
        JsonObject? holder = json;
        foreach (string name in path.Split('.').SkipLast(1)) holder = holder?[name] as JsonObject;
        return holder;
    }
}
