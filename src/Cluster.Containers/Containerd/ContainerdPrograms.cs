using System.Globalization;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Containerd;

/// <summary>
/// Identifies the installed files of containerd and its shim. A running containerd starts the shim that is installed
/// now, and understands only one of its own version.
/// </summary>
/// <param name="Containerd">The path, size and modification time; empty if the file is missing.</param>
/// <param name="Shim">The same for the shim.</param>
internal sealed record ContainerdPrograms(string Containerd, string Shim)
{
    public const string ShimName = "containerd-shim-runc-v2";

    /// <summary>Stands for files that have been replaced, and so equals no installed ones.</summary>
    public static readonly ContainerdPrograms Replaced = new("replaced", "replaced");

    /// <summary>Finds the shim as containerd does: in the search path, and else beside containerd.</summary>
    /// <param name="binary">The name or path of containerd.</param>
    public static ContainerdPrograms Find(string binary)
    {
        string? searchPath = Environment.GetEnvironmentVariable("PATH");
        FileInfo? containerd = FindFile(binary, searchPath);
        FileInfo? shim = FindFile(ShimName, $"{searchPath}:{containerd?.DirectoryName}");
        return new ContainerdPrograms(Describe(containerd), Describe(shim));
    }

    /// <summary>Returns what <see cref="Save"/> wrote, or null.</summary>
    public static ContainerdPrograms? Load(string file) =>
        File.Exists(file) && File.ReadAllLines(file) is [var containerd, var shim] ? new(containerd, shim) : null;

    public void Save(string file) => File.WriteAllLines(file, [Containerd, Shim]);

    /// <summary>Follows links, because an upgrade may replace only their target.</summary>
    private static FileInfo? FindFile(string name, string? directories)
    {
        foreach (string candidate in SearchPath.Candidates(name, directories))
        {
            try
            {
                FileInfo file = new(candidate);
                if (
                    file.Exists
                    && (file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is FileInfo { Exists: true } target
                )
                {
                    return target;
                }
            }
            catch (IOException)
            {
                // It is being replaced.
            }
        }

        return null;
    }

    private static string Describe(FileInfo? file) =>
        file is null
            ? ""
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks}"
            );
}
