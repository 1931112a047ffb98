namespace Cluster.Model.Objects;

/// <summary>A resource that is running out on a node, or that the node has recently stopped a container for.</summary>
/// <param name="Cause">Names the workload. It has no measurements, so that lasting pressure writes nothing.</param>
public sealed record NodePressure(PressureKind Kind, string Cause)
{
    public string Resource =>
        Kind switch
        {
            PressureKind.Memory => "memory",
            PressureKind.Disk => "disk",
            PressureKind.Processes => "PID",
            PressureKind.Cpu => "CPU",
            _ => "I/O",
        };
}

/// <summary>The numbers are stored and sent.</summary>
public enum PressureKind
{
    Memory = 1,
    Disk = 2,
    Processes = 3,
    Cpu = 4,
    Io = 5,
}
