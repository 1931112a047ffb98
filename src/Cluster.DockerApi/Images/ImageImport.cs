using System.Formats.Tar;
using System.Text;
using Cluster.Api.V1;
using Cluster.DockerApi.Machine;
using Cluster.DockerApi.Streams;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.DockerApi.Images;

/// <summary><c>docker import</c>: makes an image of an archive, by a build that adds it to an empty image.</summary>
internal sealed class ImageImport(NodeConnection node)
{
    private const int PartBytes = 256 << 10, TarBlockBytes = 512, TarMagicAt = 257;
    private const string Archive = "rootfs.tar";

    /// <summary>The archive may be large, and /tmp is often in memory.</summary>
    private const string Directory = "/var/tmp";

    private static readonly string[] Settings =
        ["CMD", "ENTRYPOINT", "ENV", "EXPOSE", "HEALTHCHECK", "LABEL", "ONBUILD", "STOPSIGNAL", "USER", "VOLUME",
            "WORKDIR"];

    /// <summary>The first bytes of gzip, bzip2, xz and zstd.</summary>
    private static readonly byte[][] Packed =
        [[0x1f, 0x8b], [0x42, 0x5a, 0x68], [0xfd, 0x37, 0x7a], [0x28, 0xb5, 0x2f]];

    public async Task AnswerAsync(ApiCall call)
    {
        if (call.Query("fromSrc") != "-")
            throw ApiException.Unsupported("fromSrc: the node downloads no archives: use 'curl URL | docker import -'");
        if (call.Query("message").Length > 0)
            throw ApiException.Invalid("message: an imported image has no comment here: use --change 'LABEL ...'");
        MachineFacts.CheckPlatforms(call);
        string dockerfile = DockerfileOf(call);
        BuildStart start = new() { NoCache = true };
        if (ImageChangeRoutes.NewName(call) is { Length: > 0 } name) start.Names.Add(name);

        // Only root gets past this call, so nobody else can fill the disk.
        await node.Containers.ListContainersAsync(new ListContainersRequest(), node.Soon(call.Ct));
        await using FileStream context = OpenTemporaryFile();
        await WriteContextAsync(context, dockerfile, call);
        using AsyncDuplexStreamingCall<BuildImageRequest, BuildImageResponse> building =
            node.Builds.BuildImage(cancellationToken: call.Ct);
        await RequestParts.SendAsync(
            building.RequestStream, new BuildImageRequest { Start = start }, context, PartBytes,
            static part => new BuildImageRequest { Data = ByteString.CopyFrom(part.Span) }, call.Ct);
        while (await building.ResponseStream.MoveNext(call.Ct))
        {
            BuildImageResponse news = building.ResponseStream.Current;
            if (news.Error.Length > 0) throw ApiException.Invalid(news.Error);
            if (news.Digest.Length > 0)
                await new JsonLines(call).WriteAsync([new JsonObject { ["status"] = news.Digest }]);
        }
    }

    private static string DockerfileOf(ApiCall call)
    {
        string[] changes =
        [
            .. call.Queries("changes").SelectMany(
                static lines =>
                    lines.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)),
        ];
        if (changes.FirstOrDefault(
            static line => !Settings.Contains(line.Split(' ')[0].ToUpperInvariant())) is { } wrong)
            throw ApiException.Invalid($"changes: '{wrong}' is not one of {string.Join(", ", Settings)}");
        return string.Join('\n', ["FROM scratch", $"ADD {Archive} /", .. changes, ""]);
    }

    /// <summary>The file has no name, so nothing is left of it if the daemon dies.</summary>
    private static FileStream OpenTemporaryFile()
    {
        string path = Path.Combine(Directory, "clusterd-import-" + Path.GetRandomFileName());
        FileStream file = new(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        File.Delete(path);
        return file;
    }

    private static async Task WriteContextAsync(FileStream context, string dockerfile, ApiCall call)
    {
        await using (TarWriter tar = new(context, leaveOpen: true))
        {
            using MemoryStream text = new(Encoding.UTF8.GetBytes(dockerfile));
            await tar.WriteEntryAsync(
                new GnuTarEntry(TarEntryType.RegularFile, Archive) { DataStream = call.OpenBody() }, call.Ct);
            await tar.WriteEntryAsync(
                new GnuTarEntry(TarEntryType.RegularFile, "Dockerfile") { DataStream = text }, call.Ct);
        }

        // ADD would copy any other file as it is.
        byte[] first = new byte[TarBlockBytes];
        context.Position = TarBlockBytes;
        await context.ReadExactlyAsync(first, call.Ct);
        if (!first.AsSpan(TarMagicAt).StartsWith("ustar"u8) && !Packed.Any(magic => first.AsSpan().StartsWith(magic)))
            throw ApiException.Invalid("the file to import is not a tar archive");
        context.Position = 0;
    }
}
