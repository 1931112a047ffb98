namespace Cluster.Age;

/// <summary>An age file cannot be written or read. The message says why.</summary>
public sealed class AgeException(string message) : IOException(message);
