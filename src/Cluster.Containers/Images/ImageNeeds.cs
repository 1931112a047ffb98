using Cluster.Containers.Wire.Images;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>What the cluster needs of this node's images at one moment, and what may be removed therefore. Pure.</summary>
internal sealed record ImageNeeds
{
    /// <summary>What needs each image, such as "service web", by digest or fully qualified name.</summary>
    public IReadOnlyDictionary<string, string> Users { get; init; } = new Dictionary<string, string>();

    /// <summary>The reason why no manager could be asked, or null if <see cref="Users"/> is complete.</summary>
    public string? Doubt { get; init; }

    /// <summary>The digests that the last response did not list as needed. They matter only in doubt.</summary>
    public IReadOnlySet<string> UnneededBefore { get; init; } = new HashSet<string>();

    /// <summary>Returns the keys by which a spec can name this record.</summary>
    public static string[] KeysOf(Image image) => [image.Target.Digest, ImageReference.KeyOf(image.Name)];

    public bool IsNeeded(Image image) => KeysOf(image).Any(Users.ContainsKey);

    /// <summary>
    /// Without a manager every image is kept, so that the node can restart its tasks. A full disk may be the very cause
    /// of the outage, though, so what was unneeded before and can be pulled again is not in doubt.
    /// </summary>
    public bool IsInDoubt(Image image) =>
        Doubt is not null && !(IsFromRegistry(image) && UnneededBefore.Contains(image.Target.Digest));

    public bool MayDelete(Image image) => !IsNeeded(image) && !IsInDoubt(image);

    /// <summary>Checks a user's removal, and returns the tags whose images must stay without them.</summary>
    /// <param name="all">All records.</param>
    /// <param name="gone">The records to remove.</param>
    /// <param name="force">Whether the user insists.</param>
    /// <exception cref="RuntimeException">The removal would take an image from the cluster.</exception>
    public IReadOnlyList<Image> CheckRemoval(IReadOnlyList<Image> all, IReadOnlyList<Image> gone, bool force)
    {
        foreach (Image tag in gone.Where(ImageRecords.IsTag))
        {
            if (!force && Users.TryGetValue(ImageReference.KeyOf(tag.Name), out string? user))
            {
                throw Refusal($"{user} uses {ImageNames.Familiar(tag.Name)} by its name: --force removes it anyway");
            }
        }

        HashSet<string> remaining = [.. all.Except(gone).Select(static image => image.Target.Digest)];
        List<Image> kept = [];
        foreach (IGrouping<string, Image> records in gone.GroupBy(static image => image.Target.Digest))
        {
            bool isWanted = Users.ContainsKey(records.Key) || records.Any(IsInDoubt);
            if (!isWanted || remaining.Contains(records.Key))
            {
                continue;
            }

            if (records.FirstOrDefault(ImageRecords.IsTag) is { } tag)
            {
                kept.Add(tag);
                continue;
            }

            CheckDeletion(records, force);
        }

        return kept;
    }

    private void CheckDeletion(IGrouping<string, Image> records, bool force)
    {
        string name = ImageNames.Familiar(records.First().Name);
        if (!Users.TryGetValue(records.Key, out string? user))
        {
            if (!force)
            {
                throw Refusal($"a service may need {name}, but {Doubt}: --force removes it anyway");
            }

            return;
        }

        if (!records.All(IsFromRegistry))
        {
            throw Refusal($"{user} needs {name}, which is in no registry: it is released when nothing needs it");
        }

        if (!force)
        {
            throw Refusal($"{user} needs {name}: --force removes it anyway, and the node pulls it again when needed");
        }
    }

    private static bool IsFromRegistry(Image image) => ImageInstaller.OriginOf(image) == ImageOrigin.Registry;

    private static RuntimeException Refusal(string message) => new(message, IsTemporary: false);
}
