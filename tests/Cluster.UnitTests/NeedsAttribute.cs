using System.Reflection;
using Cluster.UnitTests.Skipping;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Cluster.UnitTests;

/// <summary>
/// Marks tests that need more than a minimal Debian has. Outside <c>deploy/test</c>, they are skipped if something is
/// missing. They get the trait <c>Needs=packages</c>, by which <c>deploy/test</c> without arguments leaves them out.
/// </summary>
/// <param name="files">Names of programs on the PATH, or absolute paths.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
[TraitDiscoverer("Cluster.UnitTests.NeedsAttribute+Discoverer", "Cluster.UnitTests")]
public sealed class NeedsAttribute(params string[] files) : PrerequisiteAttribute, ITraitAttribute
{
    public override string? ReasonToSkip(MethodInfo test)
    {
        string[] missing = [.. files.Where(static file => !IsInstalled(file))];
        if (missing.Length == 0)
        {
            return null;
        }

        return $"needs {string.Join(", ", missing)}: {HowToRun(test, "unit")}";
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

    public sealed class Discoverer : ITraitDiscoverer
    {
        public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) =>
            [new("Needs", "packages")];
    }
}
