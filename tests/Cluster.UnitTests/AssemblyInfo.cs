using Xunit;

[assembly: TestFramework("Cluster.UnitTests.Skipping.SkippingFramework", "Cluster.UnitTests")]

// Many tests wait for sockets and disks, so two processors have room for more than two at a time.
[assembly: CollectionBehavior(MaxParallelThreads = 5)]
