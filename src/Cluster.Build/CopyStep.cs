using System.Formats.Tar;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cluster.Build.Dockerfiles;
using Cluster.Build.Files;
using Cluster.Containers.Mounts;
using Cluster.Containers.Spec;
using Cluster.Model;
using Cluster.Model.Parsing;

namespace Cluster.Build;

/// <summary>COPY and ADD as they are meant: variables have their values.</summary>
/// <param name="Target">In the image, without the first slash.</param>
/// <param name="IsDirectory">The target is one, whether it is there or not.</param>
/// <param name="Owner">Empty: as the files have it, or root for those that somebody sent.</param>
internal sealed record CopyStep(
    Instruction Instruction, string Target, bool IsDirectory, string Owner, ModeChange? Mode)
{
    private const string Pivot = "/./";
    private const UnixFileMode DocumentMode = (UnixFileMode)0b110_100_100;

    /// <summary>Paths or patterns, without the first slash.</summary>
    public IReadOnlyList<string> Paths => [.. WrittenPaths.Select(Clean)];

    /// <summary>The addresses that ADD downloads.</summary>
    public IReadOnlyList<Uri> Addresses { get; private init; } = [];

    /// <summary>The digest that the download must have; empty: any.</summary>
    public string Checksum { get; private init; } = "";

    /// <summary>Here-documents, each as a file.</summary>
    public IReadOnlyList<(string Name, string Content)> Documents { get; private init; } = [];

    /// <summary>Everything but the files that decides what the layer holds.</summary>
    public IEnumerable<string> Settings =>
        [Instruction.ToString(), .. WrittenPaths, Target, Owner, $"{Mode}", .. Excluded];

    private string[] WrittenPaths { get; init; } = [];

    private string[] Excluded { get; init; } = [];

    private bool KeepsParents => Instruction.Switch("parents") ?? false;

    public static CopyStep Read(Instruction instruction, ImageSettings settings, Words words)
    {
        string text = instruction.Documents.Aggregate(
            instruction.Text, static (rest, document) => rest.Replace(document.Marker, "", StringComparison.Ordinal));
        string[] paths = [.. (instruction.List ?? words.Split(text)).Select(words.Expand)];
        if (paths.Length == 0 || paths.Length + instruction.Documents.Count < 2)
            throw instruction.Wrong(
                $"{instruction.Keyword} requires at least two arguments: a source and a destination");
        if (paths.Length - 1 > DockerfileLimits.MaxSources)
            throw instruction.Wrong(
                $"{instruction.Keyword} has more than {DockerfileLimits.MaxSources} sources: copy their directory");
        string target = paths[^1], mode = Flag("chmod"), checksum = Flag("checksum");
        bool isDirectory = target is ['.'] or "" || target.EndsWith('/') || target.EndsWith("/.", StringComparison.Ordinal);
        Uri[] addresses = [.. paths[..^1].Where(Download.IsAddress).Select(address => AddressOf(address, instruction))];
        if (checksum.Length > 0 && (addresses.Length != 1 || !checksum.StartsWith("sha256:", StringComparison.Ordinal)))
            throw instruction.Wrong("--checksum takes sha256:… and is for a single URL");
        return new CopyStep(
            instruction, Path.GetFullPath(target, settings.WorkingDirectory).Trim('/'), isDirectory, Flag("chown"),
            mode.Length == 0 ? null
                : ModeChange.Parse(mode)
                    ?? throw instruction.Wrong($"--chmod={mode}: write it as 755, +x or u=rwX,go=rX"))
        {
            WrittenPaths = [.. paths[..^1].Where(static path => !Download.IsAddress(path))],
            Addresses = addresses,
            Checksum = checksum,
            Excluded = [.. instruction.All("exclude").Select(words.Expand)],
            Documents =
            [
                .. instruction.Documents.Select(document =>
                    (document.Name, document.IsLiteral ? document.Content : words.ExpandDocument(document.Content))),
            ],
        };

        string Flag(string name) => words.Expand(instruction.Flags.GetValueOrDefault(name, ""));
    }

    /// <summary>The sources that <see cref="Paths"/> name in a tree.</summary>
    public IEnumerable<CopySource> SourcesIn(ArchiveTree files, bool isSent) => Paths.Select(path =>
        new CopySource(files, path, isSent) { Unpacks = Instruction.Switch("unpack") ?? Instruction.Keyword == "ADD" });

    /// <summary>A download is unpacked only on request.</summary>
    public CopySource SourceOf(ArchiveTree download) =>
        new(download, "*", IsSent: true) { Unpacks = Instruction.Switch("unpack") ?? false };

    public IEnumerable<CopySource> DocumentSources(DateTimeOffset now) => Documents.Select(document => new CopySource(
        ArchiveTree.OfFile(
            document.Name, new MemoryStream(Encoding.UTF8.GetBytes(document.Content)), DocumentMode, now),
        document.Name, IsSent: true));

    /// <summary>The layer.</summary>
    /// <param name="sources">The files to copy.</param>
    /// <param name="directory">For what is unpacked.</param>
    /// <param name="now">Of directories that are made.</param>
    /// <param name="layer">An archive.</param>
    /// <param name="image">What it comes upon.</param>
    public void Write(
        IReadOnlyList<CopySource> sources, string directory, DateTimeOffset now, Stream layer, ImageView image)
    {
        bool isDirectory = IsDirectory || KeepsParents || image.Look(Target) is { IsDirectory: true };
        if (sources.Count > 1 && !isDirectory && !sources.All(static source => source.Files.IsDirectory(source.Path)))
        {
            throw Instruction.Wrong(
                $"With more than one source file, the destination of {Instruction.Keyword} "
                    + "must be a directory and end with a /");
        }

        (int Uid, int Gid)? owner = Owner.Length > 0 ? OwnerIn(image.Users, Owner) : null;
        IgnoreRules excluded = Exclusions();
        using LayerWriter writer = new(layer, image.Look) { Now = now, Mode = Mode };
        (CopySource Source, string Path)[] found = [.. Find(sources, excluded)];
        if (found.Length == 0) writer.MakeDirectory(IsDirectory ? Target : "");
        foreach ((CopySource source, string path) in found)
        {
            using ArchiveTree? packed = source.Unpacks && ArchiveTree.Open(source.Files.Find(path)) is { } content
                ? ArchiveTree.TryRead(content, directory, isOwned: false)
                : null;
            writer.Owner = owner ?? (source.IsSent && packed is null ? (0, 0) : null);
            writer.Skips = below =>
                excluded.Ignores(KeepsParents ? $"{NameOf(source, path)}/{below}".TrimStart('/') : below);
            if (packed is not null) writer.CopyAll(packed, "", Target);
            else if (KeepsParents) writer.CopyWithParents(source.Files, path, Target, NameOf(source, path));
            else writer.Copy(source.Files, path, Target, isDirectory || found.Length > 1);
        }
    }

    /// <summary>
    /// Returns a digest of everything that the layer depends on: names, contents and permissions, but not timestamps.
    /// </summary>
    public string DigestOf(IEnumerable<CopySource> sources)
    {
        IgnoreRules excluded = Exclusions();
        return DigestOf(Find(sources, excluded), below => !KeepsParents && excluded.Ignores(below));
    }

    /// <summary>The same for the files of a bind mount.</summary>
    public static string DigestOf(CopySource source) => DigestOf([(source, source.Path)], static _ => false);

    /// <summary>
    /// Follows Docker when no group is given: a numeric user gets the same number as group, and a named user gets its
    /// own group.
    /// </summary>
    public static (int Uid, int Gid) OwnerIn(UserDatabase users, string owner)
    {
        ResolvedUser user = users.Resolve(owner, []);
        return ((int)user.Uid, (int)(owner.All(char.IsAsciiDigit) ? user.Uid : user.Gid));
    }

    private static string DigestOf(IEnumerable<(CopySource Source, string Path)> found, Func<string, bool> skips)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] buffer = new byte[128 << 10];
        foreach (((ArchiveTree files, _, _), string source) in found)
            foreach ((string path, TarEntry entry) in files.IsDirectory(source)
                ? files.Below(source).Where(file => !skips(file.Path))
                : [(source, files.Find(source)!)])
            {
                ArchiveTree.Open(entry); // the length counts from the position
                hash.AppendData(Encoding.UTF8.GetBytes(string.Create(
                    CultureInfo.InvariantCulture, $"{source}\0{path}\0{entry.EntryType}\0{entry.Mode}\0{entry.LinkName}\0{entry.Length}\0")));
                if (entry.DataStream is not { } content) continue;
                for (int count; (count = content.Read(buffer)) > 0;) hash.AppendData(buffer, 0, count);
            }

        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }

    /// <summary>A pattern may match nothing, as in <c>COPY package.json yarn.lock* ./</c>; a path must exist.</summary>
    private IEnumerable<(CopySource Source, string Path)> Find(IEnumerable<CopySource> sources, IgnoreRules excluded)
    {
        foreach (CopySource source in sources)
        {
            IReadOnlyList<string> found = source.Files.Match(source.Path);
            if (found.Count == 0 && !PathPattern.IsIn(source.Path))
            {
                throw new RuntimeException(
                    "COPY failed: file not found in build context or excluded by .dockerignore: "
                        + $"stat {source.Path}: file does not exist",
                    IsTemporary: false);
            }

            foreach (string path in found)
                if (source.Files.IsDirectory(path) || !excluded.Ignores(NameOf(source, path)))
                    yield return (source, path);
        }
    }

    /// <summary>
    /// The name of a file below the target: with --parents its path, from "/./" on if the source has that.
    /// </summary>
    private string NameOf(CopySource source, string path)
    {
        if (!KeepsParents) return Path.GetFileName(path);
        string written = WrittenPaths.FirstOrDefault(other => Clean(other) == source.Path) ?? "";
        int pivot = written.IndexOf(Pivot, StringComparison.Ordinal);
        int dropped = pivot < 0 ? 0 : Clean(written[..pivot]).Split('/', StringSplitOptions.RemoveEmptyEntries).Length;
        return string.Join('/', path.Split('/').Skip(dropped));
    }

    private IgnoreRules Exclusions() => IgnoreRules.Parse(string.Join('\n', Excluded)).OrReject();

    private static string Clean(string path) => Path.GetFullPath(path, "/").Trim('/');

    private static Uri AddressOf(string text, Instruction instruction)
    {
        if (instruction.Keyword != "ADD") throw instruction.Wrong($"COPY does not accept URLs: {text}: write ADD");
        return Uri.TryCreate(text, UriKind.Absolute, out Uri? address) && address.Scheme is "http" or "https"
            && !address.AbsolutePath.EndsWith(".git", StringComparison.Ordinal) ? address
            : throw instruction.Wrong($"ADD downloads files by http and https only: for {text} write RUN git clone");
    }
}
