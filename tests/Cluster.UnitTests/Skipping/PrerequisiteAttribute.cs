using System.Reflection;
using Xunit;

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

    /// <summary>The suites of <c>deploy/test</c> that the traits of the test and of its class name.</summary>
    public static IEnumerable<string> SuitesOf(MethodInfo test) =>
        from attribute in test.CustomAttributes.Concat(test.ReflectedType!.CustomAttributes)
        where attribute.AttributeType == typeof(TraitAttribute) && attribute.ConstructorArguments[0].Value is "Suite"
        select (string)attribute.ConstructorArguments[1].Value!;

    protected static string HowToRun(MethodInfo test)
    {
        string suite = SuitesOf(test).FirstOrDefault(static name => name != "long")
            ?? SuitesOf(test).FirstOrDefault("unit");
        return $"run 'sudo deploy/test --filter {test.ReflectedType!.Name}.{test.Name} {suite}'";
    }
}
