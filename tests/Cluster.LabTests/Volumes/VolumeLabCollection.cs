using System.Diagnostics.CodeAnalysis;
using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Volumes;

/// <summary>One manager and one worker: the smallest cluster in which a volume can move or fail over.</summary>
public sealed class TwoMachinesFixture() : LabFixture(managers: 1, workers: 1);

[CollectionDefinition(Name)]
[SuppressMessage("Naming", "CA1711", Justification = "A collection in the sense of xUnit.")]
public sealed class VolumeLabCollection : ICollectionFixture<TwoMachinesFixture>
{
    public const string Name = "volume lab";
}
