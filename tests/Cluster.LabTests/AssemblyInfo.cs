using Xunit;

// Tests of real clusters mostly wait, so two processors carry several collections at once, each with a lab of its own.
// With more of them, daemons and containers get no processor for seconds.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
[assembly: TestCollectionOrderer("Cluster.LabTests.Labs.LongestFirst", "Cluster.LabTests")]
