namespace Cluster.DockerFormat;

/// <summary>Builds messages about images.</summary>
public static class ImageText
{
    /// <summary>Whether the reference is an image id, because the image never had a name or has lost it.</summary>
    public static bool IsId(string reference) => ImageReference.Parse(reference) is { IsOk: true, Value: { IsName: false, Digest: null } };

    /// <summary>Returns the message for an image loaded from an archive, with its name or id.</summary>
    public static string Loaded(string reference) =>
        IsId(reference) ? $"Loaded image ID: {reference}" : $"Loaded image: {reference}";
}
