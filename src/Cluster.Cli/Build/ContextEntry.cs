namespace Cluster.Cli.Build;

/// <summary>A file, link or directory of a build context.</summary>
/// <param name="Name">The path relative to the context, with slashes.</param>
/// <param name="FullPath">The path on this machine.</param>
/// <param name="IsDirectory">False for a link to a directory.</param>
internal readonly record struct ContextEntry(string Name, string FullPath, bool IsDirectory);
