using Xunit;

// Tests of real clusters mostly wait, so two processors carry several collections at once, each with a lab of its own.
[assembly: CollectionBehavior(MaxParallelThreads = 6)]
[assembly: TestCollectionOrderer("Cluster.LabTests.Labs.LongestFirst", "Cluster.LabTests")]
