using System.Globalization;

namespace Cluster.Model.Volumes;

/// <summary>
/// Tells apart local volumes of one name, and older from newer data of one volume. It is stored with the data, and from
/// <see cref="FeatureLevels.Third"/> on in the cluster's state. The default value means "not known".
/// </summary>
/// <param name="Id">Random, and the same in all replicas, snapshots and backups of the volume.</param>
/// <param name="Generation">
/// Grows when another node begins to write the volume, or it is restored or adopted. It is derived from the time, so
/// that it keeps growing when the cluster is restored to an older state.
/// </param>
public readonly record struct VolumeIdentity(UInt128 Id, long Generation)
{
    private const char Separator = '/';

    public bool IsNone => Id == UInt128.Zero;

    public string IdText => IsNone ? "" : Base36.Format(Id);

    /// <summary>Returns the generation for data that changes hands at this time.</summary>
    public static long GenerationAt(DateTimeOffset time) => time.ToUnixTimeMilliseconds();

    /// <summary>Reads the format of <see cref="ToString"/>.</summary>
    public static bool TryParse(string? text, out VolumeIdentity identity)
    {
        identity = default;
        if (text?.Split(Separator) is not [var idText, var generationText])
        {
            return false;
        }

        if (!Base36.TryParse(idText, out UInt128 id) || id == UInt128.Zero)
        {
            return false;
        }

        if (!long.TryParse(generationText, NumberStyles.None, CultureInfo.InvariantCulture, out long generation))
        {
            return false;
        }

        identity = new VolumeIdentity(id, generation);
        return true;
    }

    /// <summary>Whether this data may be used where <paramref name="expected"/> is. Anything satisfies none.</summary>
    public bool Satisfies(VolumeIdentity expected) =>
        expected.IsNone || (Id == expected.Id && Generation >= expected.Generation);

    /// <summary>Returns the next generation of the same volume, which is at least <paramref name="minimum"/>.</summary>
    public VolumeIdentity Next(long minimum) => this with { Generation = Math.Max(Generation + 1, minimum) };

    public override string ToString() =>
        IsNone ? "" : string.Create(CultureInfo.InvariantCulture, $"{IdText}{Separator}{Generation}");
}
