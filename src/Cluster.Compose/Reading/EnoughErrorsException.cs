namespace Cluster.Compose.Reading;

/// <summary>Stops reading at the error limit. Looking for more errors in a large file would only take time.</summary>
internal sealed class EnoughErrorsException : Exception;
