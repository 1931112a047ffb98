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
    public override string ReasonToSkip(MethodInfo test) => $"needs root and a lab: {HowToRun(test, TierOf(test))}";

    /// <summary>deploy/test assigns the same folders to its tiers.</summary>
    private static string TierOf(MethodInfo test)
    {
        string? folder = test.ReflectedType!.Namespace!.Split('.').ElementAtOrDefault(2);
        return folder switch
        {
            "Containers" or "Network" or "Packages" => "hosts",
            "Machines" => "machines",
            "Databases" or "Soak" => "soak",
            "Long" => "long",
            "Stock" => "stock",
            _ => "lab",
        };
    }
}
