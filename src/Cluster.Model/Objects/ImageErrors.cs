namespace Cluster.Model.Objects;

/// <summary>Error texts for unavailable images. Code that reads the errors matches on these texts.</summary>
public static class ImageErrors
{
    /// <summary>The prefix of a task's error when its image is unavailable. The wording is Docker's.</summary>
    public const string NoImage = "No such image: ";

    /// <summary>Precedes the node's platform in a task's error, when the image's index has no entry for it.</summary>
    public const string NoVariant = "the image has no variant for ";

    /// <summary>
    /// The managers' response when no other node has an image. The node then asks the registry, whose response matters
    /// more to the user.
    /// </summary>
    public const string NoHolder = "no other node has it";
}
