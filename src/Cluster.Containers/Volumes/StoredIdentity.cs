using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Cluster.Model.Volumes;

namespace Cluster.Containers.Volumes;

/// <summary>The identity of a volume as its node and its snapshots keep it. The default value means none.</summary>
/// <param name="Identity">What the node reports.</param>
/// <param name="NextGeneration">
/// If not 0, the volume has come from another node, and gets at least this generation when a container first uses it.
/// </param>
internal readonly record struct StoredIdentity(VolumeIdentity Identity, long NextGeneration = 0)
{
    /// <summary>
    /// The label that carries the identity in a snapshot. Older releases pass it on like any other label. It is never
    /// among the labels of a volume that this release shows.
    /// </summary>
    public const string Label = "cluster.volume.identity";

    private const char Separator = '+';

    public bool IsNone => Identity.IsNone;

    public static StoredIdentity New()
    {
        UInt128 random = BinaryPrimitives.ReadUInt128LittleEndian(RandomNumberGenerator.GetBytes(16));
        return new StoredIdentity(new VolumeIdentity(random | UInt128.One, Generation: 1));
    }

    /// <summary>Reads the format of <see cref="ToString"/>. Returns none for any other text.</summary>
    public static StoredIdentity Parse(string text)
    {
        if (text.Split(Separator) is not [var identityText, var nextText])
        {
            return default;
        }

        if (!VolumeIdentity.TryParse(identityText, out VolumeIdentity identity))
        {
            return default;
        }

        bool isNumber = long.TryParse(nextText, NumberStyles.None, CultureInfo.InvariantCulture, out long next);
        return isNumber ? new StoredIdentity(identity, next) : default;
    }

    /// <summary>
    /// Returns none unless the label was written for this volume: older releases also copy it to a volume that is
    /// restored under another name.
    /// </summary>
    public static StoredIdentity FromLabels(string volume, Labels labels)
    {
        string prefix = volume + ":";
        string text = labels.Get(Label) ?? "";
        return text.StartsWith(prefix, StringComparison.Ordinal) ? Parse(text[prefix.Length..]) : default;
    }

    public Labels AddTo(string volume, Labels labels) => IsNone ? labels : labels.With(Label, $"{volume}:{this}");

    /// <summary>Returns the same volume with a higher generation of at least <paramref name="minimum"/>.</summary>
    public StoredIdentity Raise(long minimum) => new(Identity.Next(Math.Max(minimum, NextGeneration)));

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Identity}{Separator}{NextGeneration}");
}
