namespace Cluster.Containers.Images;

/// <summary>An image archive or a document in it is malformed. The message is for the user who created it.</summary>
internal sealed class ImageFormatException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>Whether the image is valid, but has no variant for this machine.</summary>
    public bool LacksPlatform { get; init; }
}
