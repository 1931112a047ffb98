using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>Decides whether a node's volume is the expected data, and says what to do if it is not. Pure.</summary>
public static class VolumeProblems
{
    /// <summary>Returns null if a task may use the volume.</summary>
    /// <param name="expected">The data that was assigned.</param>
    /// <param name="found">The identity of the node's volume of that name, or null if it has none.</param>
    public static string? Find(ExpectedVolume expected, VolumeIdentity? found)
    {
        string name = expected.Name;
        string adopt = $"'cluster volume adopt --node NODE {name}'";
        const string release = "'cluster service update --release-volumes SERVICE'";
        if (found is not { } identity)
        {
            return $"volume {name} is missing on this node: restore it, use the volume of another node with {adopt}, "
                + $"or give the data up with {release}";
        }

        if (identity.Satisfies(expected.Identity))
        {
            return null;
        }

        string problem =
            identity.Id == expected.Identity.Id
                ? "is older than the data that was last in use"
                : "is a different volume than the one that was last in use";
        return $"volume {name} on this node {problem}: use it anyway with {adopt}, "
            + $"or give the former data up with {release}";
    }
}
