namespace Cluster.Containers.Spec;

/// <summary>Reads the state of AppArmor from the kernel.</summary>
/// <param name="system">The directory /sys.</param>
internal sealed class AppArmorKernel(string system)
{
    private static readonly string[] HashFiles = ["sha256", "sha1"];

    private string Root => Path.Combine(system, "kernel/security/apparmor");

    public bool IsEnabled =>
        Path.Combine(system, "module/apparmor/parameters/enabled") is var file
        && File.Exists(file)
        && File.ReadAllText(file).StartsWith('Y');

    /// <summary>Returns the profile's mode, such as "enforce", or null if it is not loaded.</summary>
    /// <exception cref="IOException">The profiles cannot be read, as in many containers.</exception>
    public string? ModeOf(string profile)
    {
        string list = Path.Combine(Root, "profiles");
        if (!File.Exists(list))
        {
            throw new IOException("this node's profiles cannot be read: mount securityfs at /sys/kernel/security");
        }

        try
        {
            // Each line is a name and its mode, such as "web (enforce)".
            string prefix = profile + " (";
            return File.ReadLines(list)
                .FirstOrDefault(line => line.StartsWith(prefix, StringComparison.Ordinal))
                ?[prefix.Length..].TrimEnd(')');
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException("clusterd may not manage this node's profiles; it may itself run in a container", e);
        }
    }

    /// <summary>Returns the hash of the profile's rules. Empty if it is not loaded, or the kernel keeps no hashes.</summary>
    public string HashOf(string profile)
    {
        try
        {
            return Directory
                .EnumerateDirectories(Path.Combine(Root, "policy/profiles"), profile + ".*")
                .Where(directory => File.ReadAllText(Path.Combine(directory, "name")).TrimEnd() == profile)
                .SelectMany(directory => HashFiles.Select(name => Path.Combine(directory, name)))
                .Where(File.Exists)
                .Select(File.ReadAllText)
                .FirstOrDefault("");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
