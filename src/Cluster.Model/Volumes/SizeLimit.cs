using Cluster.Model.Parsing;

namespace Cluster.Model.Volumes;

/// <summary>
/// The size limit of a local volume: the option <c>size</c> of Docker's local driver. It is kept in the volume's labels,
/// so that it travels with the volume's snapshots.
/// </summary>
public static class SizeLimit
{
    public const string Option = "size";

    /// <summary>The limit from <c>volume create</c>, a mount or a Compose file, as the user wrote it.</summary>
    public const string Label = "cluster.size";

    /// <summary>The limit from <c>volume update</c>, which takes precedence.</summary>
    public const string OverrideLabel = "cluster.size.override";

    /// <summary>For <c>volume update</c>: removes the override.</summary>
    public const string Default = "default";

    private const long SmallestBytes = 1 << 20;

    /// <returns>The limit in bytes. Zero means none.</returns>
    public static Result<long> Parse(string text)
    {
        Result<long> bytes = ByteSize.Parse(text);
        if (bytes.Error is { } error)
        {
            return error with { Message = $"volume size: {error.Message}" };
        }

        // A fraction of a byte is more likely a missing unit than a wish for no limit.
        bool isZero = !text.Any(static digit => digit is >= '1' and <= '9');
        if (!isZero && bytes.Value < SmallestBytes)
        {
            return ClusterError.Invalid($"volume size: '{text}' is too small: use at least 1m, or 0 for no limit");
        }

        return bytes;
    }

    /// <summary>Returns the limit that counts, as the user wrote it, or null.</summary>
    public static string? TextOf(Labels labels) => labels.Get(OverrideLabel) ?? labels.Get(Label);

    /// <summary>Returns the limit that counts, in bytes. Zero means none, also for a label that is not a size.</summary>
    public static long Of(Labels labels)
    {
        Result<long> bytes = Parse(TextOf(labels) ?? "0");
        return bytes.IsOk ? bytes.Value : 0;
    }

    /// <summary>Returns the labels after <c>volume update --size</c>.</summary>
    public static Labels Override(Labels labels, string size) =>
        size == Default ? labels.Without(OverrideLabel) : labels.With(OverrideLabel, size);

    public static ClusterError? Validate(Labels labels, VolumeStorage? storage)
    {
        if (TextOf(labels) is null)
        {
            return null;
        }

        if (storage is not null)
        {
            return ClusterError.Invalid(
                "volume option size cannot be combined with type, o or device: it limits only a volume that its node stores"
            );
        }

        return Parse(labels.Get(Label) ?? "0").Error ?? Parse(labels.Get(OverrideLabel) ?? "0").Error;
    }
}
