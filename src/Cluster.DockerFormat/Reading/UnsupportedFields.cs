namespace Cluster.DockerFormat.Reading;

/// <summary>
/// The fields of Docker's API, up to the newest version served, that Docker acts on and no reader here takes.
/// They are refused, because a client would otherwise believe that they hold. A newer version adds its fields here.
/// </summary>
internal static class UnsupportedFields
{
    /// <summary>Each field is named with the object that holds it; those of a request's body stand alone.</summary>
    private static readonly HashSet<string> Names = new(StringComparer.OrdinalIgnoreCase)
    {
        // Containers and their mounts.
        "Shell", "BindOptions.NonRecursive", "BindOptions.ReadOnlyNonRecursive", "BindOptions.ReadOnlyForceRecursive",
        "TmpfsOptions.Options", "Mounts.ClusterOptions", "DeviceRequests.Options", "IPAMConfig.LinkLocalIPs",

        // Services.
        "TaskTemplate.PluginSpec", "TaskTemplate.NetworkAttachmentSpec", "Privileges.CredentialSpec",
        "Resources.MemorySwappiness", "GenericResources.NamedResourceSpec",
        "Limits.GenericResources", "LogDriver.Options", "Networks.DriverOpts", "Configs.Runtime",

        // Networks, volumes, secrets and logins.
        "ConfigOnly", "ConfigFrom", "Ingress", "IPAM.Options", "Driver", "Templating.Options",
        "identitytoken", "registrytoken",

        // The cluster: its spec is the body of an update, and a part of the body of init.
        "Labels", "Spec.Labels", "TaskDefaults", "Spec.TaskDefaults", "Raft.KeepOldSnapshots",
        "Raft.ElectionTick", "Raft.HeartbeatTick", "ExternalCAs.Options",
        "CAConfig.SigningCACert", "CAConfig.SigningCAKey", "CAConfig.ForceRotate",
    };

    /// <param name="path">Of the object, such as <c>HostConfig.Mounts[0]</c>; empty for the body.</param>
    /// <param name="name">Of the field.</param>
    public static bool Has(string path, string name) =>
        Names.Contains(path.Length == 0 ? name : $"{path[(path.LastIndexOf('.') + 1)..].Split('[')[0]}.{name}");
}
