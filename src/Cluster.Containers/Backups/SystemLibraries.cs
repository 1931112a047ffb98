namespace Cluster.Containers.Backups;

/// <summary>Where this machine has what <c>cluster</c> loads. The daemon loads the same, so its memory map tells.</summary>
/// <param name="Loader">The dynamic loader, ld.so(8).</param>
/// <param name="Directories">The directories of the C library and of OpenSSL. They are one, unless /lib is not /usr/lib.</param>
internal sealed record SystemLibraries(string Loader, IReadOnlyList<string> Directories)
{
    private const string Replaced = " (deleted)";

    public static SystemLibraries OfThisProcess() => Parse(File.ReadLines("/proc/self/maps"));

    /// <param name="map">The lines of proc_pid_maps(5).</param>
    public static SystemLibraries Parse(IEnumerable<string> map)
    {
        // After an upgrade of a library, its path has the new file.
        string[] files =
        [
            .. map.Where(static line => line.Contains('/', StringComparison.Ordinal))
                .Select(static line => line[line.IndexOf('/', StringComparison.Ordinal)..])
                .Select(static path => path.Replace(Replaced, "", StringComparison.Ordinal))
                .Distinct(StringComparer.Ordinal),
        ];
        string loader = Named("ld-linux").Concat(Named("ld-2.")).FirstOrDefault()
            ?? throw new RuntimeException(
                "backups need the dynamic loader, but clusterd runs without one",
                IsTemporary: false
            );
        IEnumerable<string> libraries = [loader, .. Named("libc.so"), .. Named("libssl.so")];
        return new SystemLibraries(
            loader,
            [.. libraries.Select(static path => Path.GetDirectoryName(path)!).Distinct(StringComparer.Ordinal)]
        );

        IEnumerable<string> Named(string prefix) =>
            files.Where(path => Path.GetFileName(path).StartsWith(prefix, StringComparison.Ordinal));
    }
}
