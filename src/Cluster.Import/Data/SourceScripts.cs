using Cluster.Client.Ssh;

namespace Cluster.Import.Data;

/// <summary>The scripts that read a directory at the source, or one file of it. They write no file there.</summary>
internal static class SourceScripts
{
    /// <summary>Smaller files have no holes worth a second run of rsync.</summary>
    public const long MinSparseBytes = 64 << 10;

    /// <summary>The page size of Postgres. By default, rsync uses the square root of a file's size.</summary>
    private const int SmallBlockBytes = 8 << 10;

    /// <summary>The checksums of a larger file's small blocks would take too much memory.</summary>
    private const long MaxSmallBlockFileBytes = 8L << 30;

    /// <summary>
    /// rsync's "remote shell" connects it to the script's own input and output. Like ssh, it exits when the input ends,
    /// which rsync waits for. Only its background process keeps the output open, and that ends with rsync.
    /// </summary>
    private const string Send = """
        exec 3<&0 4>&1 >&2
        relay='exec 5<&0 2>/dev/null; cat <&5 >&4 & exec cat <&3 4>&- 5<&-'
        compression=
        if rsync --version | grep -q zstd; then compression='--compress --compress-level=1'; fi
        send() {
            rsync --rsh="sh -c '$relay'" --blocking-io $compression \
                --archive --hard-links --numeric-ids --modify-window=-1 --no-inc-recursive --force "$@" ./ node::volume/
        }
        """;

    public static string Check(string directory, string? file) =>
        $$"""
            fail() { echo "$1" >&2; exit 1; }
            command -v rsync >/dev/null || fail "rsync is not installed (Debian: apt-get install rsync)"
            rsync -@-1 --version >/dev/null 2>&1 || fail "rsync is too old: 3.1.3 or later is required"
            if rsync --version | grep -qE 'no (ACLs|xattrs)'; then fail "rsync was built without ACLs or xattrs"; fi
            find / -maxdepth 0 -printf '' 2>/dev/null || fail "GNU find is not installed (package findutils)"
            sed -z '' </dev/null 2>/dev/null || fail "GNU sed is not installed (package sed)"
            {{Enter(directory, file)}}
            """;

    /// <summary>Prints what <see cref="SourceListing"/> reads.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="file">The only file to list, or null.</param>
    /// <param name="isLive">Whether files may change meanwhile.</param>
    public static string List(string directory, string? file, bool isLive)
    {
        // A write through mmap updates a file's times only if its page is clean, and only on some file systems.
        const string flush = """
            case $(stat -f -c %T .) in
                ext2/ext3 | ext4 | xfs | btrfs) flushed=$(date +%s) && sync -f . || flushed=0 ;;
            esac
            """;

        // find exits with 1 if a directory vanishes. If one is unreadable, rsync fails too.
        string ofDirectory = $@"find . -printf '%y %D %i %C@ %s %b %P\0' {(isLive ? "|| [ $? = 1 ]" : "")}";

        // Changes beside a single file do not matter, so its directory gets no time.
        string ofFile =
            $@"find . -maxdepth 0 -printf '%y %D %i 0 0 0 \0' && find {Selection(file)} -printf '%y %D %i %C@ %s %b %f\0'";
        return $$"""
            {{Enter(directory, file)}}
            flushed=0
            {{(isLive ? flush : "")}}
            printf '%s\0' "$flushed"
            {{(file is null ? ofDirectory : ofFile)}}
            """;
    }

    /// <summary>
    /// Sends the files that have holes. They are rebuilt instead of patched, because some versions of rsync leave old
    /// bytes in a file when --sparse is combined with --inplace (github.com/RsyncProject/rsync/issues/450).
    /// </summary>
    public static string SendSparseFiles(string directory, string? file) =>
        $$"""
            {{Enter(directory, file)}}
            {{Send}}
            find {{Selection(file)}} -type f -size +{{MinSparseBytes}}c -printf '%S %p\0' 2>/dev/null |
                sed -znE 's/^(0[.0-9]*|[.0-9]+e-[0-9]+) //p' |
                send --sparse --partial --from0 --files-from=-
            """;

    /// <summary>Leaves out the same attributes as <c>volume load</c>: SELinux labels, and the raw forms of ACLs.</summary>
    public static string SendAll(string directory, string? file, long largestFileBytes)
    {
        string blockSize = largestFileBytes <= MaxSmallBlockFileBytes ? $"--block-size={SmallBlockBytes}" : "";
        string send = file is null
            ? "</dev/null send --delete-before"
            : $@"printf '%s\0' {Selection(file)} | send --from0 --files-from=-";
        return $$"""
            {{Enter(directory, file)}}
            {{Send}}
            {{send}} --inplace --acls --xattrs {{blockSize}} \
                --filter='-x system.*' --filter='-x trusted.SGI_ACL_*' --filter='-x security.selinux'
            """;
    }

    private static string Selection(string? file) => file is null ? "." : ShellText.Quote($"./{file}");

    private static string Enter(string directory, string? file) =>
        file is null
            ? Enter(directory)
            : $"{Enter(directory)}\n[ -f {Selection(file)} ] || {{ echo {ShellText.Quote($"{file} is missing, or not a file")} >&2; exit 1; }}";

    private static string Enter(string directory) =>
        directory.StartsWith('/')
            ? $"cd {ShellText.Quote(directory)} 2>/dev/null || {{ echo 'it is missing, or not a directory' >&2; exit 1; }}"
            : throw new CliException($"the directory of a volume must be an absolute path, not '{directory}'");
}
