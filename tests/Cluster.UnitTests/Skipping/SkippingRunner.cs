using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Cluster.UnitTests.Skipping;

/// <summary>
/// Skips tests as their <see cref="PrerequisiteAttribute"/> says. xunit's own <c>Skip</c> applies to one method, and
/// still starts the fixtures of its class and collection. Here, a skipped test starts no fixture.
/// </summary>
public class SkippingRunner(
    ITestAssembly assembly,
    IEnumerable<IXunitTestCase> tests,
    IMessageSink diagnostics,
    IMessageSink results,
    ITestFrameworkExecutionOptions options
) : XunitTestAssemblyRunner(assembly, tests, diagnostics, results, options)
{
    protected override async Task<RunSummary> RunTestCollectionAsync(
        IMessageBus messageBus,
        ITestCollection testCollection,
        IEnumerable<IXunitTestCase> testCases,
        CancellationTokenSource cancellationTokenSource
    )
    {
        RunSummary summary = new();
        List<IXunitTestCase> runnable = [];
        foreach (IXunitTestCase test in testCases)
        {
            if (ReasonToSkip(test) is not { } reason)
            {
                runnable.Add(test);
                continue;
            }

            // With a reason, this runner only reports the test.
            XunitTestCaseRunner skipped = new(
                test,
                test.DisplayName,
                reason,
                constructorArguments: [],
                test.TestMethodArguments,
                messageBus,
                new ExceptionAggregator(),
                cancellationTokenSource
            );
            summary.Aggregate(await skipped.RunAsync());
        }

        if (runnable.Count > 0)
        {
            summary.Aggregate(
                await base.RunTestCollectionAsync(messageBus, testCollection, runnable, cancellationTokenSource)
            );
        }

        return summary;
    }

    private static string? ReasonToSkip(IXunitTestCase test)
    {
        if (DeployTest.IsRunning)
        {
            return null;
        }

        MethodInfo method = test.Method.ToRuntimeMethod();
        Type testClass = test.TestMethod.TestClass.Class.ToRuntimeType();
        PrerequisiteAttribute[] prerequisites =
        [
            .. testClass.Assembly.GetCustomAttributes<PrerequisiteAttribute>(),
            .. testClass.GetCustomAttributes<PrerequisiteAttribute>(),
            .. method.GetCustomAttributes<PrerequisiteAttribute>(),
        ];
        return prerequisites
            .Select(prerequisite => prerequisite.ReasonToSkip(method))
            .FirstOrDefault(static reason => reason is not null);
    }
}
