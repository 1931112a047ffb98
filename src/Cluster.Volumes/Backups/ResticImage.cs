using System.Formats.Tar;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Cluster.Agent.Hosting;
using Cluster.Model.Volumes;

namespace Cluster.Volumes.Backups;

/// <summary>
/// Packs the machine's own restic, a shell and their libraries as an image archive, so that backup jobs need no
/// registry.
/// </summary>
internal static class ResticImage
{
    private const string Certificates = "/etc/ssl/certs/ca-certificates.crt";
    private const UnixFileMode Everybody = (UnixFileMode)0b111_101_101;

    public static async Task<Stream> PackAsync(CancellationToken ct)
    {
        using MemoryStream layer = new();
        await using (TarWriter files = new(layer, leaveOpen: true))
        {
            await files.WriteEntryAsync(Entry(TarEntryType.Directory, "tmp", null), ct);
            foreach ((string inside, string path) in await FilesAsync(ct))
            {
                await using FileStream file = File.OpenRead(path);
                await files.WriteEntryAsync(Entry(TarEntryType.RegularFile, inside.TrimStart('/'), file), ct);
            }
        }

        string digest = Convert.ToHexStringLower(SHA256.HashData(layer.GetBuffer().AsSpan(0, (int)layer.Length)));
        string architecture = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64";
        (string Name, string Text)[] documents =
        [
            ("config.json", $$"""
                {"architecture":"{{architecture}}","os":"linux","config":{"Env":["PATH=/bin","HOME=/tmp"],"Cmd":["restic"]},
                 "rootfs":{"type":"layers","diff_ids":["sha256:{{digest}}"]} }
                """),
            ("manifest.json", $$"""[{"Config":"config.json","RepoTags":["{{VolumeSnapshotNames.ResticImage}}"],"Layers":["layer.tar"]}]"""),
        ];
        MemoryStream archive = new();
        await using (TarWriter image = new(archive, leaveOpen: true))
        {
            layer.Position = 0;
            await image.WriteEntryAsync(Entry(TarEntryType.RegularFile, "layer.tar", layer), ct);
            foreach ((string name, string text) in documents)
                await image.WriteEntryAsync(
                    Entry(TarEntryType.RegularFile, name, new MemoryStream(Encoding.UTF8.GetBytes(text))), ct);
        }

        archive.Position = 0;
        return archive;
    }

    /// <summary>Returns the path on this machine for each path in the image.</summary>
    private static async Task<SortedDictionary<string, string>> FilesAsync(CancellationToken ct)
    {
        SortedDictionary<string, string> files = new(StringComparer.Ordinal);
        foreach (string program in (string[])["restic", "sh", "cat"])
        {
            string path = files["/bin/" + program] = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
                .Select(directory => Path.Combine(directory, program)).FirstOrDefault(File.Exists)
                ?? throw new RuntimeException(
                    $"this node lacks {program} for backups: install it (Debian: apt-get install restic), or use "
                        + "--image restic/restic",
                    IsTemporary: false);

            // ldd fails for a static program, which needs nothing.
            string libraries = (await Tool.RunAsync("ldd", "libc-bin", [path], null, ct)).Output;
            foreach (string library in libraries.Split(' ', '\t', '\n').Where(static word => word.StartsWith('/')))
                files[library] = library;
        }

        if (File.Exists(Certificates)) files[Certificates] = Certificates;
        return files;
    }

    private static UstarTarEntry Entry(TarEntryType type, string name, Stream? content)
    {
        UstarTarEntry entry = new(type, name) { Mode = Everybody, ModificationTime = DateTimeOffset.UnixEpoch };
        if (content is not null) entry.DataStream = content;
        return entry;
    }
}
