using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cluster.Build.Dockerfiles;
using Cluster.Build.Files;
using Cluster.Containers.Copies;
using Cluster.Containers.Mounts;
using Cluster.Model.States;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Build.Mounts;

/// <summary>
/// The files that one RUN mounts, until it is disposed of. Secrets are files in memory, also those that become
/// variables: the container's spec is stored on the disk, so it holds only their paths.
/// </summary>
/// <param name="diskParent">The directory for copies of bound files.</param>
/// <param name="memoryParent">The directory for file systems in memory.</param>
internal sealed class StepMounts(string diskParent, string memoryParent) : IDisposable
{
    private const string Prefix = "build-", VariablesFile = "/dev/pipes/secret-variables";
    private const UnixFileMode Executable = (UnixFileMode)0b111_101_101, Readable = (UnixFileMode)0b100_100_100;

    private readonly List<Mount> _mounts = [];
    private readonly List<string> _onDisk = [], _inMemory = [];
    private readonly List<byte> _variables = [];

    public IReadOnlyList<Mount> Mounts => _mounts;

    /// <summary>Removes what the steps of an earlier daemon have left.</summary>
    public static void RemoveLeftovers(string diskParent, string memoryParent)
    {
        using StepMounts left = new(diskParent, memoryParent);
        left._onDisk.AddRange(Directory.GetDirectories(diskParent, Prefix + "*"));
        left._inMemory.AddRange(Directory.GetDirectories(memoryParent, Prefix + "*"));
    }

    /// <summary>A line for the shell that exports a value, whatever characters it has.</summary>
    public static byte[] Export(string variable, ReadOnlySpan<byte> value)
    {
        string quoted = Encoding.Latin1.GetString(value).Replace("'", @"'\''", StringComparison.Ordinal);
        return Encoding.Latin1.GetBytes($"export {variable}='{quoted}'\n");
    }

    public void Bind(string source, string target, bool isReadOnly) =>
        _mounts.Add(new Mount { Type = MountType.Bind, Source = source, Target = target, ReadOnly = isReadOnly });

    /// <summary>Copies a file or directory of a tree to the disk, and returns its path. No link leads out.</summary>
    public async Task<string> UnpackAsync(CopySource source, DateTimeOffset now, CancellationToken ct)
    {
        const string Name = "content";
        string own = NewDirectory(diskParent, _onDisk);
        await using FileStream archive = TemporaryFile.Open(diskParent);
        await Task.Run(() =>
        {
            using LayerWriter writer = new(archive, ImageView.Empty.Look) { Now = now, SkipsDevices = true };
            writer.Owner = source.IsSent ? (0, 0) : null;
            writer.Copy(source.Files, source.Path, Name, isDirectory: false);
        }, ct);
        archive.Position = 0;
        using SafeFileHandle root = Interop.OpenDirectoryPath(own);
        await new ArchiveUnpacker(root, "").UnpackAsync(archive, ct);
        return Path.Combine(own, Name);
    }

    /// <summary>Makes the directory of a new cache, empty or with the files that the mount names.</summary>
    public async Task<string> MakeCacheAsync(
        RunMount cache, CopySource? first, DateTimeOffset now, CancellationToken ct)
    {
        if (first is not null && !first.Files.IsDirectory(first.Path))
            throw new RuntimeException($"the source of the cache {cache.Id} is not a directory", IsTemporary: false);
        string path = first is null ? NewDirectory(diskParent, _onDisk) : await UnpackAsync(first, now, ct);
        Interop.ChangeLinkOwner(path, cache.Uid, cache.Gid);
        File.SetUnixFileMode(path, cache.Mode);
        return path;
    }

    /// <summary>Unlike the tmpfs of other containers, this one lets programs run.</summary>
    public void AddTmpfs(RunMount tmpfs)
    {
        string point = NewDirectory(memoryParent, _inMemory);
        string size =
            tmpfs.SizeBytes > 0 ? string.Create(CultureInfo.InvariantCulture, $",size={tmpfs.SizeBytes}") : "";
        Interop.Mount("tmpfs", point, "tmpfs", Interop.MsNoSetId | Interop.MsNoDevices, "mode=1777" + size);
        Bind(point, tmpfs.Target, tmpfs.IsReadOnly);
    }

    public void AddSecret(RunMount secret, byte[] content)
    {
        if (secret.Target.Length > 0) AddFile(secret.Target, content, secret.Mode, secret.Uid, secret.Gid);
        if (secret.Variable.Length > 0) _variables.AddRange(Export(secret.Variable, content));
    }

    /// <summary>Mounts a here-document that names its interpreter, and returns its path in the container.</summary>
    public string AddScript(HereDocument script)
    {
        string target = "/dev/pipes/" + script.Name;
        AddFile(target, Encoding.UTF8.GetBytes(script.Content), Executable, 0, 0);
        return target;
    }

    /// <summary>Returns the command, behind a shell that sets the secret variables if there are any.</summary>
    public IReadOnlyList<string> WithVariables(IReadOnlyList<string> command)
    {
        if (_variables.Count == 0) return command;
        AddFile(VariablesFile, [.. _variables], Readable, 0, 0);
        return ["/bin/sh", "-c", $". {VariablesFile} && exec \"$@\"", "sh", .. command];
    }

    public void Dispose()
    {
        foreach (string point in _inMemory)
        {
            Interop.Unmount(point);
            Interop.RemoveDirectory(point);
        }

        foreach (string path in _onDisk) FileTrees.Delete(path);
    }

    private void AddFile(string target, byte[] content, UnixFileMode mode, int uid, int gid)
    {
        string point = NewDirectory(memoryParent, _inMemory), path = Path.Combine(point, "content");
        Interop.MountMemory(point);
        File.WriteAllBytes(path, content);
        Interop.ChangeLinkOwner(path, uid, gid);
        File.SetUnixFileMode(path, mode);
        Bind(path, target, isReadOnly: true);
    }

    private static string NewDirectory(string parent, List<string> made)
    {
        made.Add(Path.Combine(parent, Prefix + RandomNumberGenerator.GetHexString(16, lowercase: true)));
        return Directory.CreateDirectory(made[^1]).FullName;
    }
}
