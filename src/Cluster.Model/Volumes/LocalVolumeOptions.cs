namespace Cluster.Model.Volumes;

/// <summary>What the options of Docker's local driver make of a volume.</summary>
/// <param name="Labels">The volume's labels, which also carry its <see cref="SizeLimit"/>.</param>
/// <param name="Storage">Null means a directory on the node.</param>
public sealed record LocalVolumeOptions(Labels Labels, VolumeStorage? Storage)
{
    /// <param name="labels">The labels that the user has given.</param>
    /// <param name="options">Options such as <c>type=nfs</c> and <c>size=10G</c>.</param>
    public static Result<LocalVolumeOptions> Parse(Labels labels, IEnumerable<string> options)
    {
        LocalVolumeOptions parsed = new(labels, Storage: null);
        foreach (string option in options)
        {
            if (option.Split('=', 2) is not [string key, string value])
            {
                return ClusterError.Invalid($"volume option '{option}' has no value: write type=nfs");
            }

            Result<LocalVolumeOptions> next = parsed.With(key, value);
            if (next.Error is { } error)
            {
                return error;
            }

            parsed = next.Value;
        }

        return parsed;
    }

    /// <summary>Returns a mount with one more option.</summary>
    public static Result<Mount> Apply(Mount mount, string key, string value)
    {
        Result<LocalVolumeOptions> next = new LocalVolumeOptions(mount.VolumeLabels, mount.Storage).With(key, value);
        if (next.Error is { } error)
        {
            return error;
        }

        return mount with
        {
            VolumeLabels = next.Value.Labels,
            Storage = next.Value.Storage,
        };
    }

    public Result<LocalVolumeOptions> With(string key, string value)
    {
        if (key == SizeLimit.Option)
        {
            if (SizeLimit.Parse(value).Error is { } wrongSize)
            {
                return wrongSize;
            }

            return this with
            {
                Labels = Labels.With(SizeLimit.Label, value),
            };
        }

        Result<VolumeStorage> storage = (Storage ?? new VolumeStorage()).With(key, value);
        if (storage.Error is { } error)
        {
            return error;
        }

        return this with
        {
            Storage = storage.Value,
        };
    }

    /// <summary>Returns the options as Docker shows them.</summary>
    public IEnumerable<KeyValuePair<string, string>> Pairs()
    {
        IEnumerable<KeyValuePair<string, string>> pairs = Storage?.Pairs() ?? [];
        return SizeLimit.TextOf(Labels) is { } size ? pairs.Append(new(SizeLimit.Option, size)) : pairs;
    }
}
