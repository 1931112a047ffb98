using System.Reflection;

namespace Cluster.UnitTests.Skipping;

/// <summary>
/// Marks the tests of a method, a class or an assembly that a plain <c>dotnet test</c> may have to skip.
/// <see cref="SkippingRunner"/> ignores it under <c>deploy/test</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
public abstract class PrerequisiteAttribute : Attribute
{
    /// <summary>What the test lacks and the command that runs it, or null if the test can run.</summary>
    public abstract string? ReasonToSkip(MethodInfo test);

    protected static string HowToRun(MethodInfo test, string tier) =>
        $"run 'sudo deploy/test --filter {test.ReflectedType!.Name}.{test.Name} {tier}'";
}
