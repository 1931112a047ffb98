using System.Security.Cryptography;
using System.Text;

namespace Cluster.Model.Volumes;

/// <summary>
/// Anonymous volumes, from an image's <c>VOLUME</c> or <c>-v /data</c>. As in Docker, their name is 64 hexadecimal
/// digits, and a label marks them for <c>volume prune</c>.
/// </summary>
public static class AnonymousVolume
{
    /// <summary>The label that Docker uses.</summary>
    public const string Label = "com.docker.volume.anonymous";

    /// <summary>Marks the mount of a volume that was anonymous until an import named it.</summary>
    public const string ImportedLabel = "cluster.import.anonymous";

    public static readonly Labels Labels = Labels.Empty.With(Label, "");

    /// <summary>Derives the name from the id, so that the volume can be found again without storing its name.</summary>
    /// <param name="id">An id unique to this volume.</param>
    public static string NameOf(string id) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)));

    /// <summary>Whether the name has the form that <see cref="NameOf"/> gives.</summary>
    public static bool IsGenerated(string name) => name.Length == 2 * SHA256.HashSizeInBytes && name.All(char.IsAsciiHexDigitLower);

    public static bool Is(Labels labels) => labels.Get(Label) is not null;
}
