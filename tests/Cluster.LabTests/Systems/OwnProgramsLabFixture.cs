using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Systems;

/// <summary>A manager and a worker whose programs are in a directory that the test fills before it starts the lab.</summary>
public sealed class OwnProgramsLabFixture() : LabFixture(managers: 1, workers: 1), IDisposable
{
    public string Location { get; } = Directory.CreateTempSubdirectory("programs-").FullName;

    protected override string Programs => Location;

    public void Dispose() => Directory.Delete(Location, recursive: true);
}
