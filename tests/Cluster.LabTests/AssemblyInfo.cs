using Cluster.LabTests.Skipping;
using Xunit;

[assembly: NeedsLab]
[assembly: TestFramework("Cluster.LabTests.Labs.InOrder", "Cluster.LabTests")]
[assembly: TestCollectionOrderer("Cluster.LabTests.Labs.LongestFirst", "Cluster.LabTests")]
