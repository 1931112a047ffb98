using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Labs;

/// <summary>Collections that take minutes begin first, so that the last one does not run alone at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest =
    [
        Import.ImportTests.Collection,
        QuorumLabCollection.Name, StackLabCollection.Name, ManualLabCollection.Name, ReleaseLabCollection.Name, ClientLabCollection.Name,
        Volumes.VolumeLabCollection.Name, Routes.RouteLabCollection.Name, SmallLabCollection.Name, Ssh.SshTests.Collection,
        Tour.GuideTests.Collection,
        Of<Recovery.BackupFailureTests>(), Problems.ProblemAlertTests.Name, Of<Recovery.DisasterRecoveryTests>(), Of<Recovery.RestoreDrillTests>(),
        Scopes.TeamDataTests.Name, Doctor.DoctorTests.Name, ImageLabCollection.Name, Tour.QuickStartTests.Collection,
        Of<Tour.Ipv6LabTests>(), Of<Network.DriverContractTests>(), Of<Network.FastPathContractTests>(),
        Packages.PackagedBinaryTests.Collection, Containers.EngineCollection.Name, Of<Network.Firewalls.HostFirewallTests>(),
    ];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(static collection => Array.IndexOf(Longest, collection.DisplayName) is var place and >= 0 ? place : Longest.Length);

    /// <summary>xunit's name for the collection of a class that declares none.</summary>
    private static string Of<TClass>() => $"Test collection for {typeof(TClass).FullName}";
}
