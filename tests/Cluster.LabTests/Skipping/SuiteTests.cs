using System.Reflection;
using Cluster.LabTests.Labs;
using Cluster.UnitTests.Skipping;
using Xunit;

namespace Cluster.LabTests.Skipping;

[Trait("Suite", "hosts")]
[Trait("Suite", "smoke")]
public sealed class SuiteTests
{
    /// <summary>A test without a trait, or with a misspelled one, would never run.</summary>
    [Fact]
    public void Every_test_is_in_a_suite_that_runs_native_binaries()
    {
        string script = File.ReadAllText(Path.Combine(Path.GetDirectoryName(Lab.Script)!, "test.d", "suites.sh"));

        IEnumerable<string> strays =
            from type in typeof(SuiteTests).Assembly.GetTypes()
            from test in type.GetMethods()
            where test.IsDefined(typeof(FactAttribute))
            let suites = PrerequisiteAttribute.SuitesOf(test).Except(["smoke"]).ToList()
            where
                suites.Count == 0
                || suites.Exists(suite => !script.Contains($"prepare_{suite}()", StringComparison.Ordinal))
            select $"{type.Name}.{test.Name}";

        Assert.Empty(strays);
    }
}
