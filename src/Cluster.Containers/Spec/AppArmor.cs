namespace Cluster.Containers.Spec;

/// <summary>
/// Checks that this machine can apply the AppArmor profile that a service requests. Without a profile there is nothing
/// to check.
/// </summary>
internal static class AppArmor
{
    /// <param name="profile">The profile's name. Empty if there is none.</param>
    /// <param name="system">The directory /sys.</param>
    public static void Check(string profile, string system = "/sys")
    {
        if (profile.Length > 0 && Problem(profile, system) is { } problem)
            throw new RuntimeException($"the AppArmor profile '{profile}' cannot be used: {problem}", IsTemporary: false);
    }

    private static string? Problem(string profile, string system)
    {
        string enabled = Path.Combine(system, "module/apparmor/parameters/enabled"), list = Path.Combine(system, "kernel/security/apparmor/profiles");
        if (!File.Exists(enabled) || !File.ReadAllText(enabled).StartsWith('Y')) return "this node's kernel runs without AppArmor";
        if (!File.Exists(list)) return "this node's profiles cannot be read: mount securityfs at /sys/kernel/security";

        // Each line is a name and its mode, such as "docker-default (enforce)".
        return File.ReadLines(list).Any(line => line.LastIndexOf(" (", StringComparison.Ordinal) is > 0 and var end && line[..end] == profile)
            ? null
            : "this node has not loaded it: do so with apparmor_parser";
    }
}
