namespace Cluster.Control.Protection;

/// <summary>Writes a writable volume or bind mount as the value of <c>--mount-add</c>, which replaces the whole mount.</summary>
internal static class MountText
{
    public static string Of(Mount mount) => string.Join(',', FieldsOf(mount).Select(Quote));

    private static IEnumerable<string> FieldsOf(Mount mount)
    {
        yield return $"type={mount.Type.ToString().ToLowerInvariant()}";
        yield return $"source={mount.Source}";
        yield return $"target={mount.Target}";
        if (mount.Propagation is { } propagation)
        {
            yield return $"bind-propagation={propagation}";
        }

        if (mount.CreatesSource)
        {
            yield return "bind-create-src";
        }

        if (mount.NoCopy)
        {
            yield return "volume-nocopy";
        }

        if (mount.Subpath.Length > 0)
        {
            yield return $"volume-subpath={mount.Subpath}";
        }

        foreach ((string key, string value) in mount.VolumeLabels.Items)
        {
            yield return $"volume-label={key}={value}";
        }

        foreach ((string key, string value) in mount.Storage?.Pairs() ?? [])
        {
            // The options of a share may have its password.
            bool isSecret = key == "o" && value.Contains("pass", StringComparison.OrdinalIgnoreCase);
            yield return $"volume-opt={key}={(isSecret ? "OPTIONS" : value)}";
        }
    }

    private static string Quote(string field) =>
        field.AsSpan().ContainsAny(',', '"') ? $"\"{field.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : field;
}
