using System.Diagnostics;
using System.Globalization;
using Cluster.Containers.Images;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Copies;

/// <summary>Implements <see cref="IContainerFiles"/> on a handle to the container's root.</summary>
/// <param name="root">The root as the container's processes see it.</param>
/// <param name="mounts">The mount namespace that keeps the mounts alive. Null if the running container does.</param>
/// <param name="absent">Paths that are mounted only while the container runs; files written there would never be
/// seen.</param>
/// <param name="owner">Names the tree in messages.</param>
internal sealed class ContainerFiles(
    SafeFileHandle root, SafeFileHandle? mounts, IReadOnlyList<string> absent, string owner = "the container")
    : IContainerFiles
{
    private const int MostLinks = 40;

    public bool IsRunning => mounts is null;

    public ContainerFileInfo? Find(string path)
    {
        (string above, string name) = Split(path);
        using SafeFileHandle? directory = RootedPath.FindDirectory(root, above);
        if (directory is null || Interop.Look(directory, name) is not { } found) return null;
        string shown = path.TrimEnd('/');
        return new ContainerFileInfo(
            shown.Length == 0 ? "/" : shown[(shown.LastIndexOf('/') + 1)..], found.Size, found.Mode, found.ModifiedAt,
            found.IsLink ? TargetOf(above, name) : "");
    }

    /// <summary>Uses the system's tar, which follows no links and preserves owners, modes and links.</summary>
    public Task ReadAsync(string path, Stream archive, CancellationToken ct) =>
        // Clients expect the root to be named by a single slash.
        PackAsync(path, path.Trim('/').Length == 0 ? ["--absolute-names", "--transform=s,^\\./,/,S"] : [], archive, ct);

    /// <summary>Tar stops at mounted directories by itself, but has to be told of mounted files.</summary>
    public Task ExportAsync(IEnumerable<string> mounts, Stream archive, CancellationToken ct) => PackAsync(
        "/",
        [
            "--one-file-system", "--anchored", "--no-wildcards", "--transform=s,^\\./\\(.\\),\\1,S",
            .. mounts.Concat(Files.EtcFiles.Places).Select(MountedFileAt).OfType<string>()
                .Select(static file => $"--exclude=.{file}"),
        ],
        archive, ct);

    /// <summary>The path of a mounted file without links, as tar meets it; null for a directory.</summary>
    private string? MountedFileAt(string target)
    {
        using SafeFileHandle? file = Interop.OpenInRoot(root, "." + Absolute(target), Interop.OpenPath);
        if (file is null || Directory.Exists(Interop.PathOf(file))) return null;
        string top = new FileInfo(Interop.PathOf(root)).LinkTarget!.TrimEnd('/');
        string path = new FileInfo(Interop.PathOf(file)).LinkTarget!;
        return path.StartsWith(top, StringComparison.Ordinal) ? path[top.Length..] : target;
    }

    private async Task PackAsync(string path, string[] options, Stream archive, CancellationToken ct)
    {
        (string above, string name) = Split(path);
        using SafeFileHandle directory = RootedPath.FindDirectory(root, above) ?? throw Missing(path);
        ProcessStartInfo start = new("tar")
        {
            ArgumentList =
            {
                "--create", "--file=-", "--numeric-owner",
                string.Create(CultureInfo.InvariantCulture, $"--directory=/proc/{Environment.ProcessId}/fd/{directory.DangerousGetHandle()}"),
            },
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        foreach (string option in options) start.ArgumentList.Add(option);
        start.ArgumentList.Add("--");
        start.ArgumentList.Add(name);
        using Process process = Process.Start(start) ?? throw new RuntimeException("no process for tar", IsTemporary: true);
        try
        {
            Task<string> errors = process.StandardError.ReadToEndAsync(ct);
            await process.StandardOutput.BaseStream.CopyToAsync(archive, ct);
            await process.WaitForExitAsync(ct);
            const int changedMeanwhile = 1;
            if (process.ExitCode > changedMeanwhile)
                throw new RuntimeException($"{path} of {owner} cannot be read: {(await errors).Trim()}", IsTemporary: true);
        }
        finally
        {
            if (!process.HasExited) process.Kill();
        }
    }

    public async Task WriteAsync(string directory, Stream archive, CancellationToken ct)
    {
        string path = Absolute(directory).TrimEnd('/');
        if (absent.FirstOrDefault(place => (path + "/").StartsWith(place + "/", StringComparison.Ordinal)) is { } place)
            throw new RuntimeException($"{place} exists only while this container runs: start it first", IsTemporary: false);
        try
        {
            await using Stream plain = await OciArchive.DecompressAsync(archive, ct);
            await new ArchiveUnpacker(root, path).UnpackAsync(plain, ct);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or ImageFormatException)
        {
            throw new RuntimeException($"the archive cannot be unpacked at {directory} of {owner}: {e.Message}", IsTemporary: false, e);
        }
    }

    public void Dispose()
    {
        root.Dispose();
        mounts?.Dispose();
    }

    private static string Absolute(string path) => path.StartsWith('/') ? path : "/" + path;

    /// <summary>
    /// Splits a path into directory and name. For the root or a path ending in a dot, returns the directory itself and
    /// a dot.
    /// </summary>
    private static (string Above, string Name) Split(string path)
    {
        string whole = Absolute(path).TrimEnd('/');
        int slash = whole.LastIndexOf('/');
        return slash < 0 || whole[(slash + 1)..] is "." or ".." ? (whole, ".") : (whole[..slash], whole[(slash + 1)..]);
    }

    private RuntimeException Missing(string path) => new($"there is no {path} in {owner} any more", IsTemporary: false);

    /// <summary>
    /// Returns a link's target as a path in the container, following further links as far as they resolve.
    /// </summary>
    private string TargetOf(string above, string name)
    {
        string path = $"{above}/{name}";
        for (int i = 0; i < MostLinks; i++)
        {
            (above, name) = Split(path);
            using SafeFileHandle? directory = RootedPath.FindDirectory(root, above);
            if (directory is null || new FileInfo(RootedPath.Of(directory, name)).LinkTarget is not { } target) break;
            path = Path.GetFullPath(target, above.Length > 0 ? above : "/");
        }

        return path;
    }
}
