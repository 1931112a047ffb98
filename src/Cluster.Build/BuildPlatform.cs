namespace Cluster.Build;

/// <summary>A node builds for its own platform only. People write that platform in several ways.</summary>
internal static class BuildPlatform
{
    /// <param name="platform">Such as <c>linux/amd64</c>, <c>linux/arm64/v8</c> or <c>x86_64</c>; empty: any.</param>
    /// <param name="architecture">The node's, as images name it.</param>
    public static bool IsOwn(string platform, string architecture)
    {
        string[] parts = platform.ToLowerInvariant().Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts is ["linux", .. var rest]) parts = rest;
        if (parts.Length == 0) return true;
        string named = parts[0] switch { "x86_64" or "x86-64" => "amd64", "aarch64" => "arm64", var other => other };
        return named == architecture
            && (parts.Length == 1
                || (parts.Length == 2 && (named, parts[1]) is ("amd64", "v1") or ("arm64", "v8") or ("arm", _)));
    }

    public static string Refusal(string platform, string architecture) =>
        $"--platform={platform}: images here are for this machine, linux/{architecture}: "
            + "leave the platform out, or build on a node of that platform";
}
