namespace Cluster.Model.Placement;

/// <summary>Decides which nodes can run an image, by Swarm's rule (swarmkit manager/scheduler/filter.go).</summary>
public static class PlatformRules
{
    /// <summary>
    /// Whether one of the platforms matches the node. An empty list matches every node, and a node that reports no
    /// platform matches every list.
    /// </summary>
    public static bool Suit(this ValueList<ImagePlatform> platforms, NodeDescription node)
    {
        if (platforms.IsEmpty) return true;
        foreach (ImagePlatform platform in platforms)
            if (platform.Suits(node)) return true;
        return false;
    }

    public static bool Suits(this ImagePlatform platform, NodeDescription node) =>
        IsSame(platform.Os, node.Os)
        && (IsSame(platform.Architecture, node.Architecture)
            || PlatformNames.Architecture(platform.Architecture) == PlatformNames.Architecture(node.Architecture));

    private static bool IsSame(string wanted, string present) =>
        wanted.Length == 0 || present.Length == 0 || wanted.Equals(present, StringComparison.OrdinalIgnoreCase);
}

/// <summary>Normalizes architecture names from the kernel's form to Go's, which images use.</summary>
public static class PlatformNames
{
    public static string Architecture(string name) => name.ToLowerInvariant() switch
    {
        "x86_64" or "x64" => "amd64",
        "aarch64" => "arm64",
        "i386" or "i686" or "x86" => "386",
        "armv7l" or "armhf" => "arm",
        string other => other,
    };
}
