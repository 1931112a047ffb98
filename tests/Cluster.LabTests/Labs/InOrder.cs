using System.Reflection;
using Cluster.UnitTests.Skipping;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Cluster.LabTests.Labs;

/// <summary>
/// Begins collections in the order of <see cref="LongestFirst"/>. xunit itself lets them race for the free places, so that a long one may
/// begin last. Those of the suite <c>soak</c> run at the end, each alone: one lab with databases keeps two CPUs busy.
/// </summary>
public sealed class InOrder(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    /// <summary>
    /// Tests of real clusters mostly wait, so two processors carry several collections at once, each with a lab of its own. With more of them,
    /// daemons and containers get no processor for seconds. Assemblies take three times the CPU time of native binaries.
    /// </summary>
    private static readonly int CollectionsAtOnce = File.Exists($"{Environment.GetEnvironmentVariable("CLUSTER_PROGRAMS")}/dotnet-root") ? 2 : 4;

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override async void RunTestCases(IEnumerable<IXunitTestCase> tests, IMessageSink results, ITestFrameworkExecutionOptions options)
        {
            using Runner runner = new(TestAssembly, tests, DiagnosticMessageSink, results, options);
            await runner.RunAsync();
        }
    }

    private sealed class Runner(
        ITestAssembly assembly, IEnumerable<IXunitTestCase> tests, IMessageSink diagnostics, IMessageSink results,
        ITestFrameworkExecutionOptions options)
        : SkippingRunner(assembly, tests, diagnostics, results, options)
    {
        protected override async Task<RunSummary> RunTestCollectionsAsync(IMessageBus messages, CancellationTokenSource cancellation)
        {
            RunSummary all = new();
            var collections = OrderTestCollections().ToLookup(static collection => collection.Item2.Exists(RunsAlone));
            await RunAsync(collections[false], CollectionsAtOnce);
            await RunAsync(collections[true], atOnce: 1);
            return all;

            Task RunAsync(IEnumerable<Tuple<ITestCollection, List<IXunitTestCase>>> some, int atOnce) =>
                Parallel.ForEachAsync(some, new ParallelOptions { MaxDegreeOfParallelism = atOnce }, async (collection, _) =>
                {
                    if (cancellation.IsCancellationRequested) return;
                    RunSummary one = await RunTestCollectionAsync(messages, collection.Item1, collection.Item2, cancellation);
                    lock (all) all.Aggregate(one);
                });
        }

        private static bool RunsAlone(IXunitTestCase test) => test.Traits.GetValueOrDefault("Suite")?.Contains("soak") == true;
    }
}
