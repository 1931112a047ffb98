namespace Cluster.Volumes.Places;

/// <summary>A place exists, but has no files that this node can save, such as a socket or a network share.</summary>
internal sealed class NoFilesException(string message) : IOException(message);
