using System.Reflection;
using Cluster.UnitTests.Skipping;

namespace Cluster.Simulation.PlantedBugs;

/// <summary>Skips a test outside <c>deploy/test</c>: it needs git, and all patches take minutes to compile.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PatchesSourceAttribute : PrerequisiteAttribute
{
    public override string ReasonToSkip(MethodInfo test) => $"patches and rebuilds the source: {HowToRun(test)}";
}
