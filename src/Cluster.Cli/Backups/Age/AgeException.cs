namespace Cluster.Cli.Backups.Age;

/// <summary>An age file cannot be written or read. The message says why.</summary>
internal sealed class AgeException(string message) : IOException(message);
