using Xunit;

[assembly: TestFramework("Cluster.UnitTests.Skipping.SkippingFramework", "Cluster.Simulation")]
