using Xunit;

namespace Cluster.LabTests.Labs;

/// <summary>A test that needs the programs of the last release, which <c>deploy/test</c> builds where git's history has them.</summary>
public sealed class ReleasedFactAttribute : FactAttribute
{
    private const string Variable = "CLUSTER_PROGRAMS_RELEASED";

    public ReleasedFactAttribute()
    {
        if (Programs is null)
            Skip = $"{Variable} names no directory with the programs of the last release: deploy/test builds them in a clone with its history";
    }

    public static string? Programs => Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } directory ? directory : null;
}
