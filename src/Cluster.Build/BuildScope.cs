using Cluster.Build.Files;

namespace Cluster.Build;

/// <summary>The parts that all steps of a build share.</summary>
/// <param name="Contexts">The client's files.</param>
/// <param name="Lease">Holds everything that the build makes.</param>
internal sealed record BuildScope(
    BuildRequest Request, BuildContexts Contexts, string Lease, IStepRunner Runner, IBuildClient Client)
{
    /// <summary>The hashed keys of the steps that ran without the cache, each with the platform that they ran for.</summary>
    public Dictionary<string, BuildPlatform?> NewSteps { get; } = new(StringComparer.Ordinal);
}

/// <summary>Files that a step copies or mounts.</summary>
/// <param name="Path">A path or a pattern in the tree, without the first slash.</param>
/// <param name="IsSent">The files come from the client, so their owners mean nothing.</param>
internal sealed record CopySource(ArchiveTree Files, string Path, bool IsSent)
{
    /// <summary>Tar archives are unpacked, as ADD does.</summary>
    public bool Unpacks { get; init; }
}
