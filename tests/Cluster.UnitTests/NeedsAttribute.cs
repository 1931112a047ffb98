using System.Reflection;
using Cluster.UnitTests.Skipping;

namespace Cluster.UnitTests;

/// <summary>
/// Marks tests that need more than a minimal Debian has. Outside <c>deploy/test</c>, they are skipped if something is
/// missing.
/// </summary>
/// <param name="files">Names of programs on the PATH, or absolute paths.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class NeedsAttribute(params string[] files) : PrerequisiteAttribute
{
    public override string? ReasonToSkip(MethodInfo test)
    {
        string[] missing = [.. files.Where(static file => !IsInstalled(file))];
        if (missing.Length == 0)
        {
            return null;
        }

        return $"needs {string.Join(", ", missing)}: {HowToRun(test)}";
    }

    private static bool IsInstalled(string file)
    {
        if (Path.IsPathRooted(file))
        {
            return Path.Exists(file);
        }

        string[] directories = Environment.GetEnvironmentVariable("PATH")?.Split(':') ?? [];
        return directories.Any(directory => File.Exists(Path.Combine(directory, file)));
    }
}
