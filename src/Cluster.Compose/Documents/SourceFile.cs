using Cluster.Compose.Variables;

namespace Cluster.Compose.Documents;

/// <summary>The file that a value comes from.</summary>
/// <param name="Name">The name used in errors.</param>
/// <param name="Directory">The base for its relative paths.</param>
/// <param name="Variables">Null means the stack's variables.</param>
internal sealed record SourceFile(string Name, string Directory, Interpolation? Variables = null)
{
    public string FullPath => Path.IsPathRooted(Name) ? Name : Path.Combine(Directory, Path.GetFileName(Name));
}
