using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.Agent.Hosting;

/// <summary>Builds the node description, reading it from the kernel on every call.</summary>
public static class NodeDescriber
{
    internal const string MemoryInfo = "/proc/meminfo";

    /// <param name="engineVersion">The container runtime's version. May be empty while it is unknown.</param>
    /// <param name="engineLabels">The labels that the daemon was started with.</param>
    public static NodeDescription Describe(string engineVersion, Labels engineLabels) => new()
    {
        Hostname = Environment.MachineName,
        Os = "linux",
        Architecture = ArchitectureName(RuntimeInformation.OSArchitecture),
        Resources = new Resources(
            Environment.ProcessorCount * 1_000_000_000L, File.Exists(MemoryInfo) ? TotalMemoryBytes(File.ReadAllText(MemoryInfo)) : 0),
        EngineVersion = engineVersion,
        FeatureLevel = FeatureLevels.Supported,
        EngineLabels = engineLabels,
    };

    /// <summary>Returns Go's name for the architecture, as used in image manifests.</summary>
    internal static string ArchitectureName(Architecture architecture) => architecture switch
    {
        Architecture.X64 => "amd64",
        Architecture.Arm64 => "arm64",
        Architecture.X86 => "386",
        Architecture.Arm or Architecture.Armv6 => "arm",
        Architecture.S390x => "s390x",
        Architecture.Ppc64le => "ppc64le",
        Architecture.RiscV64 => "riscv64",
        Architecture.LoongArch64 => "loong64",
        _ => architecture.ToString().ToLowerInvariant(),
    };

    /// <summary>Parses the line <c>MemTotal: 16303224 kB</c>. Returns 0 if it is missing.</summary>
    internal static long TotalMemoryBytes(string memoryInfo) => MemoryBytes(memoryInfo, "MemTotal:");

    internal static long MemoryBytes(string memoryInfo, string name)
    {
        foreach (ReadOnlySpan<char> line in memoryInfo.AsSpan().EnumerateLines())
        {
            if (!line.StartsWith(name, StringComparison.Ordinal)) continue;
            ReadOnlySpan<char> value = line[name.Length..].Trim();
            int end = value.IndexOf(' ');
            return long.TryParse(end < 0 ? value : value[..end], NumberStyles.None, CultureInfo.InvariantCulture, out long kib) ? kib * 1024 : 0;
        }

        return 0;
    }
}
