using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.DockerApi.Machine;

/// <summary>Facts about this machine, as the kernel reports them.</summary>
internal static class MachineFacts
{
    public static string Architecture => RuntimeInformation.OSArchitecture switch
    {
        System.Runtime.InteropServices.Architecture.X64 => "amd64",
        var other => other.ToString().ToLowerInvariant(),
    };

    /// <summary>Images are for this machine: a client may say so.</summary>
    /// <param name="platform">Such as <c>linux/amd64</c>, one half of that, or JSON as the OCI has it.</param>
    public static void Check(string platform)
    {
        if (platform.StartsWith('{') && RequestJson.Parse(platform, "platform") is JsonObject json)
            platform = $"{json["os"]}/{json["architecture"]}";
        if (platform.Split('/').Any(part => part != "linux" && part != Architecture && part != HardwareName))
            throw ApiException.Invalid($"platform '{platform}': images here are for this machine, linux/{Architecture}");
    }

    /// <summary>Checks each platform that the query names.</summary>
    public static void CheckPlatforms(ApiCall call)
    {
        foreach (string platform in call.Queries("platform").Concat(call.Queries("platforms")))
            if (platform.Length > 0) Check(platform);
    }

    public static string CgroupVersion => File.Exists("/sys/fs/cgroup/cgroup.controllers") ? "2" : "1";

    /// <summary>The architecture as <c>uname -m</c> prints it.</summary>
    public static string HardwareName => RuntimeInformation.OSArchitecture switch
    {
        System.Runtime.InteropServices.Architecture.X64 => "x86_64",
        System.Runtime.InteropServices.Architecture.Arm64 => "aarch64",
        var other => other.ToString().ToLowerInvariant(),
    };

    public static string Kernel => FirstLine("/proc/sys/kernel/osrelease");

    public static string OperatingSystem => Value("/etc/os-release", "PRETTY_NAME=").Trim('"');

    public static long MemoryBytes =>
        long.TryParse(Value("/proc/meminfo", "MemTotal:").Split(' ')[0], CultureInfo.InvariantCulture, out long kibibytes) ? kibibytes << 10 : 0;

    private static string FirstLine(string file) => File.Exists(file) ? File.ReadLines(file).FirstOrDefault() ?? "" : "";

    private static string Value(string file, string name) =>
        File.Exists(file) && File.ReadLines(file).FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal)) is { } line
            ? line[name.Length..].Trim()
            : "";
}
