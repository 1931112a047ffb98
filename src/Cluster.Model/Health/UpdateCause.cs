namespace Cluster.Model.Health;

/// <summary>Why an update was paused or rolled back. The numbers are stored and sent.</summary>
public enum UpdateCause
{
    None = 0,
    User = 1,

    /// <summary>The new tasks failed, or did not become ready in time.</summary>
    Tasks = 2,

    /// <summary>The new tasks responded worse than the old ones.</summary>
    Responses = 3,
    Dependency = 4,
}
