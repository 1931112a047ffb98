namespace Cluster.Containers.Spec;

/// <summary>Builds the environment of a container's first process.</summary>
internal static class ProcessEnvironment
{
    public const string DefaultPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <summary>
    /// Merges as Docker does: the defaults, then the image's variables, then the service's. A later entry replaces an
    /// earlier one of the same name, and a name without <c>=</c> removes it.
    /// </summary>
    public static IReadOnlyList<string> Merge(string hostname, bool hasTerminal, IEnumerable<string> image, IEnumerable<string> service)
    {
        string[] own = hasTerminal ? [DefaultPath, "HOSTNAME=" + hostname, "TERM=xterm"] : [DefaultPath, "HOSTNAME=" + hostname];
        return Add(own, image.Concat(service));
    }

    public static IReadOnlyList<string> Add(IEnumerable<string> variables, IEnumerable<string> later)
    {
        OrderedDictionary<string, string> merged = new(StringComparer.Ordinal);
        foreach (string variable in variables.Concat(later))
        {
            int equals = variable.IndexOf('=', StringComparison.Ordinal);
            if (equals < 0) merged.Remove(variable);
            else merged[variable[..equals]] = variable;
        }

        return [.. merged.Values];
    }
}
