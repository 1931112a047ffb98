namespace Cluster.Model.Parsing;

/// <summary>Normalizes a registry address to the name used in image references.</summary>
public static class RegistryName
{
    /// <summary>Docker Hub, the registry of images whose reference names none.</summary>
    public const string Default = "docker.io";

    /// <param name="text">May include a scheme and a path, as other tools write it, such as
    /// <c>https://index.docker.io/v1/</c>.</param>
    public static Result<string> Parse(string text)
    {
        int scheme = text.IndexOf("://", StringComparison.Ordinal);
        string host = (scheme < 0 ? text : text[(scheme + "://".Length)..]).Split('/')[0];

        // A name that is not a registry would be parsed as part of the image path.
        return ImageReference.Parse(host + "/x") is { IsOk: true, Value: var image } && image.Path is "x" or "library/x"
            ? image.Domain
            : ClusterError.Invalid($"'{text}' is not the address of a registry: write it as in image names, such as registry.example.org:5000");
    }
}
