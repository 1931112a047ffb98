using System.Reflection;
using Cluster.UnitTests.Skipping;

namespace Cluster.LabTests.Skipping;

/// <summary>
/// Skips every test of this assembly outside <c>deploy/test</c>, also for root: these tests create namespaces and
/// containers on the machine, and need the binaries and packages that the script provides.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class NeedsLabAttribute : PrerequisiteAttribute
{
    public override string ReasonToSkip(MethodInfo test) => $"needs root and a lab: {HowToRun(test)}";
}
