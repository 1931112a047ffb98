namespace Cluster.Setup;

/// <summary>The packages of one version, at most one for each architecture.</summary>
internal sealed class PackageSet
{
    /// <summary>The current directory, and where <c>deploy/package</c> writes in a clone.</summary>
    private static readonly string[] DefaultDirectories = [".", "out"];

    private readonly PackageFile[] _files;

    private PackageSet(PackageFile[] files) => _files = files;

    public PackageVersion Version => _files[0].Version;

    /// <summary>Returns null if no path is given, and the default directories have no package.</summary>
    public static PackageSet? Find(IReadOnlyList<string> paths)
    {
        if (paths.Count == 0)
        {
            PackageFile[]? found = DefaultDirectories
                .Where(Directory.Exists)
                .Select(NewestIn)
                .FirstOrDefault(static files => files.Length > 0);
            return found is null ? null : new PackageSet(found);
        }

        PackageFile[] given = [.. paths.SelectMany(Read)];
        if (Array.Find(given, file => file.Version != given[0].Version) is { } other)
        {
            throw new CliException($"--package: {given[0].Name} and {other.Name} are different versions: give one");
        }

        return new PackageSet(given);
    }

    public PackageFile? For(string architecture) => Array.Find(_files, file => file.Architecture == architecture);

    public string DescribeMissing(string architecture) =>
        $"there is no package for {architecture}: add cluster_{Version}_{architecture}.deb with --package";

    private static PackageFile[] Read(string path)
    {
        if (Directory.Exists(path))
        {
            return NewestIn(path) is { Length: > 0 } newest
                ? newest
                : throw new CliException($"--package: the directory {path} has no file {PackageFile.NameForm}");
        }

        if (!File.Exists(path))
        {
            throw new CliException($"--package: no such file or directory: {path}");
        }

        return
        [
            PackageFile.Of(path) ?? throw new CliException($"--package: {path} is not named {PackageFile.NameForm}"),
        ];
    }

    private static PackageFile[] NewestIn(string directory)
    {
        PackageFile[] all = [.. Directory.EnumerateFiles(directory).Select(PackageFile.Of).OfType<PackageFile>()];
        PackageVersion? newest = all.Select(static file => file.Version).Max(PackageVersion.Order);
        return Array.FindAll(all, file => file.Version == newest);
    }
}
