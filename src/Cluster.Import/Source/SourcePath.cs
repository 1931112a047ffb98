using System.Globalization;
using Cluster.Client.Ssh;
using Cluster.Import.Translation;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Import.Source;

/// <summary>The source of a bind mount on one node. It exists.</summary>
/// <param name="Path">As the mount spells it.</param>
/// <param name="RealPath">Without symbolic links.</param>
internal sealed record SourcePath(SourceNode Node, string Path, string RealPath)
{
    private const int FieldCount = 4;
    private const int TypeMask = 0xF000;
    private const int DirectoryType = 0x4000;
    private const int FileType = 0x8000;

    /// <summary>The beginnings of the names that <c>stat</c> gives to file systems that several machines can mount.</summary>
    private static readonly string[] SharedFileSystems =
    [
        "afs",
        "ceph",
        "cifs",
        "fhgfs",
        "fuse",
        "gfs",
        "gpfs",
        "lustre",
        "nfs",
        "ocfs",
        "smb",
        "v9fs",
    ];

    public bool IsDirectory { get; init; }

    /// <summary>Null unless it is a regular file.</summary>
    public HostFile? File { get; init; }

    /// <summary>Of the content, if the file fits into a secret and is not part of the system. Otherwise empty.</summary>
    public string Digest { get; init; } = "";

    public string FileSystem { get; init; } = "";

    public bool MayBeShared => SharedFileSystems.Any(name => FileSystem.StartsWith(name, StringComparison.Ordinal));

    /// <summary>Returns those of the paths that exist. One on a share that does not respond counts as missing.</summary>
    public static async Task<List<SourcePath>> ReadAsync(
        HostShell shell,
        SourceNode node,
        IReadOnlyList<string> paths,
        CancellationToken ct
    )
    {
        if (paths.Count == 0)
        {
            return [];
        }

        IEnumerable<string> calls = paths.Select(static path =>
            $"describe {ShellText.Quote(path)} {(HostPaths.IsSystem(path) ? -1 : SecretSpecValidator.MaxSecretBytes)}"
        );
        string script = $$"""
            describe() {
                digest=
                timeout -s KILL 20 test -e "$1" && real=$(readlink -f "$1") &&
                    status=$(stat -c '%s %u %g %f' "$real") && system=$(stat -f -c %T "$real") || real=
                if [ -f "$real" ] && [ "${status%% *}" -le "$2" ]; then digest=$(sha256sum <"$real"); fi
                printf '%s\0' "$real" "$status" "$system" "$digest"
            }
            {{string.Join('\n', calls)}}
            """;
        string output = await shell.RunAsync("inspecting bind mounts", script, Privilege.Root, ct);
        return
        [
            .. paths
                .Zip(output.Split('\0').Chunk(FieldCount))
                .Where(static found => found.Second[0].Length > 0)
                .Select(found => Parse(node, found.First, found.Second)),
        ];
    }

    private static SourcePath Parse(SourceNode node, string path, string[] fields)
    {
        string[] status = fields[1].Split(' ');
        int mode = Convert.ToInt32(status[3], fromBase: 16);
        HostFile file = new(
            Size: long.Parse(status[0], CultureInfo.InvariantCulture),
            Uid: (int)uint.Parse(status[1], CultureInfo.InvariantCulture),
            Gid: (int)uint.Parse(status[2], CultureInfo.InvariantCulture),
            Mode: mode & ~TypeMask
        );
        return new SourcePath(node, path, RealPath: fields[0])
        {
            IsDirectory = (mode & TypeMask) == DirectoryType,
            File = (mode & TypeMask) == FileType ? file : null,
            FileSystem = fields[2],
            Digest = fields[3],
        };
    }
}
