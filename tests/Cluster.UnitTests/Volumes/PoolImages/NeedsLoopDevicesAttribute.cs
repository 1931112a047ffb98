using System.Reflection;
using Cluster.UnitTests.Skipping;

namespace Cluster.UnitTests.Volumes.PoolImages;

/// <summary>Marks tests that mount images. They belong to the suite <c>pools</c>.</summary>
public sealed class NeedsLoopDevicesAttribute : PrerequisiteAttribute
{
    public override string ReasonToSkip(MethodInfo test) => $"needs root and xfsprogs: {HowToRun(test)}";
}
