using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Model.Naming;

/// <summary>
/// Generates a name for an object that the user did not name: the last part of the image name, plus digits that make it
/// unique.
/// </summary>
public static class GeneratedName
{
    private const int Digits = 5;

    /// <param name="image">The image reference as the user wrote it.</param>
    /// <param name="id">A random number.</param>
    /// <param name="otherwise">The fallback for images without a name.</param>
    public static string Of(string image, UInt128 id, string otherwise)
    {
        string name = ImageReference.Parse(image) is { IsOk: true, Value: var reference } ? reference.Path.Split('/')[^1] : otherwise;
        name = new string([.. name.Where(static c => char.IsAsciiLetterOrDigit(c) || c == '-').Take(SpecLimits.MaxName - Digits - 1)]);
        return $"{name}-{Base36.Format(id)[^Digits..]}";
    }
}
