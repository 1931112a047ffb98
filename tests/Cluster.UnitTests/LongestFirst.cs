using Xunit;
using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Cluster.UnitTests.LongestFirst", "Cluster.UnitTests")]

namespace Cluster.UnitTests;

/// <summary>Classes that take ten seconds or more begin in the first half, so that none of them runs alone at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest =
    [
        "QuorumTests", "RandomRequestTests", "NodeLockTests", "StackCommandTests", "ServiceCommandTests", "ClientWireTests", "CsiRandomTests",
        "NodeIdentityTests", "VolumeSnapshotsTests", "SilentClientTests", "QuorumRefusalTests", "OddRequestTests", "PythonInteropTests",
    ];

    /// <summary>The order is random otherwise, which mixes tests that wait with tests that compute.</summary>
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(static collection =>
            (uint)collection.UniqueID.GetHashCode() / (Longest.Contains(collection.DisplayName.Split('.')[^1]) ? 2 : 1));
}
