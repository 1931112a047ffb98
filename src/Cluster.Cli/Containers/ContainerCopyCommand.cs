using Cluster.Api.V1;
using Cluster.Cli.Containers.Copying;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Cli.Containers;

/// <summary><c>cp</c>: copies files between a container and this machine.</summary>
internal sealed class ContainerCopyCommand : CliCommand
{
    private const int PartBytes = 64 << 10;
    private const uint TypeMask = 0xF000, DirectoryType = 0x4000;

    private readonly Argument<string> _source;
    private readonly Argument<string> _target;
    private readonly Option<bool> _archive;
    private readonly Option<bool> _followLink;
    private readonly Option<bool> _quiet;

    public ContainerCopyCommand(CliContext context)
        : base(context, "cp", "Copy files from or to a container on this machine, running or not: "
            + "cluster cp web:/etc/nginx .   or   cluster cp site.conf web:/etc/nginx/")
    {
        _source = One("SOURCE", "CONTAINER:PATH, or a local path, or - to read a tar archive from standard input");
        _target = One("TARGET", "Destination; - writes a tar archive to standard output");
        _archive = Switch("--archive", "Preserve user and group ids", "-a");
        _followLink = Switch("--follow-link", "Follow the source if it is a symbolic link", "-L");
        _quiet = Switch("--quiet", "Do not print the amount copied", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CopyPlace source = CopyPlace.Parse(flags.GetRequiredValue(_source)), target = CopyPlace.Parse(flags.GetRequiredValue(_target));
        if (source.IsLocal == target.IsLocal)
            throw new CliException("one side must be CONTAINER:PATH, and the other a local path, such as 'cluster cp web:/data .'");
        try
        {
            long copied = source.IsLocal ? await SendAsync(flags, daemon, source, target, ct) : await ReceiveAsync(flags, daemon, source, target, ct);
            if (!flags.GetValue(_quiet) && !target.IsStream)
                await Context.Error.WriteLineAsync($"Copied {HumanText.DecimalSize(copied)} to {target}");
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }
    }

    private async Task<long> SendAsync(ParseResult flags, DaemonConnection daemon, CopyPlace source, CopyPlace target, CancellationToken ct)
    {
        using AsyncClientStreamingCall<WriteContainerFilesRequest, WriteContainerFilesResponse> writing =
            daemon.Containers.WriteContainerFiles(cancellationToken: ct);
        if (source.IsStream)
        {
            await using Stream input = Context.OpenInput();
            return await SendAsync(writing, target.Container, target.Path, input, ct);
        }

        string path = Path.GetFullPath(source.Path);
        if (flags.GetValue(_followLink) && File.ResolveLinkTarget(path, returnFinalTarget: true) is { } linked) path = linked.FullName;
        bool isDirectory = Directory.Exists(path) && (new FileInfo(path).LinkTarget is null || source.IsContent);
        if (!isDirectory && !File.Exists(path) && new FileInfo(path).LinkTarget is null) throw new CliException($"no such file: {source}");
        CopyPlace found = source.IsContent ? source : source with { Path = path };
        (string directory, string name) = target.Receive(found, isDirectory, await LookAsync(daemon, target, ct));
        long copied = 0;
        await WrittenContent.PassAsync(
            archive => LocalArchive.WriteAsync(path, name, archive, flags.GetValue(_archive), ct),
            async archive => copied = await SendAsync(writing, target.Container, directory, archive, ct));
        return copied;
    }

    private static async Task<long> SendAsync(
        AsyncClientStreamingCall<WriteContainerFilesRequest, WriteContainerFilesResponse> writing, string container, string directory, Stream archive,
        CancellationToken ct)
    {
        long sent = 0;
        WriteContainerFilesRequest first = new() { Container = container, Directory = directory };
        await RequestParts.SendAsync(writing.RequestStream, first, archive, PartBytes, part =>
        {
            sent += part.Length;
            return new WriteContainerFilesRequest { Archive = ByteString.CopyFrom(part.Span) };
        }, ct);
        await writing;
        return sent;
    }

    private async Task<long> ReceiveAsync(ParseResult flags, DaemonConnection daemon, CopyPlace source, CopyPlace target, CancellationToken ct)
    {
        CopiedFile file = await FindAsync(daemon, source, ct);
        if (flags.GetValue(_followLink) && file.LinkTarget.Length > 0)
        {
            source = source with { Path = file.LinkTarget };
            file = await FindAsync(daemon, source, ct);
        }

        string path = source.IsContent ? source.Path.TrimEnd('.') + "." : source.Path;
        ReadContainerFilesRequest request = new() { Container = source.Container, Path = path };
        using AsyncServerStreamingCall<ReadContainerFilesResponse> reading = daemon.Containers.ReadContainerFiles(request, cancellationToken: ct);
        await reading.ResponseStream.MoveNext(ct);
        if (target.IsStream)
        {
            if (Context.IsOutputTerminal)
                throw new CliException("cannot write an archive to a terminal: redirect standard output to a file or a program");
            await using Stream output = Context.OpenOutput();
            return await CopyAsync(reading.ResponseStream, output, ct);
        }

        bool? isThere = Directory.Exists(target.Path) ? true : File.Exists(target.Path) ? false : null;
        (string directory, string name) = target.Receive(source, (file.Mode & TypeMask) == DirectoryType, isThere);
        if (!Directory.Exists(directory)) throw new CliException($"no such directory: '{directory}'");
        ArchiveReceiver receiver = new(
            Path.GetFullPath(Path.Combine(directory, name)), skipped: source.IsContent ? 0 : 1, flags.GetValue(_archive));
        await WrittenContent.PassAsync(archive => CopyAsync(reading.ResponseStream, archive, ct), archive => receiver.UnpackAsync(archive, ct));
        return receiver.Length;
    }

    private static async Task<long> CopyAsync(IAsyncStreamReader<ReadContainerFilesResponse> parts, Stream output, CancellationToken ct)
    {
        long copied = 0;
        while (await parts.MoveNext(ct))
        {
            await output.WriteAsync(parts.Current.Archive.Memory, ct);
            copied += parts.Current.Archive.Length;
        }

        return copied;
    }

    /// <summary>Returns true for a directory, false for any other file, and null if the path does not exist.</summary>
    private static async Task<bool?> LookAsync(DaemonConnection daemon, CopyPlace place, CancellationToken ct)
    {
        try
        {
            CopiedFile file = await FindAsync(daemon, place, ct);
            if (file.LinkTarget.Length > 0) return await LookAsync(daemon, place with { Path = file.LinkTarget }, ct);
            return (file.Mode & TypeMask) == DirectoryType;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound && !NotAContainerHint.IsAbout(e.Status.Detail))
        {
            return null;
        }
    }

    private static async Task<CopiedFile> FindAsync(DaemonConnection daemon, CopyPlace place, CancellationToken ct)
    {
        ReadContainerFilesRequest request = new() { Container = place.Container, Path = place.Path, OnlyAbout = true };
        using AsyncServerStreamingCall<ReadContainerFilesResponse> looking = daemon.Containers.ReadContainerFiles(request, cancellationToken: ct);
        await looking.ResponseStream.MoveNext(ct);
        return looking.ResponseStream.Current.File;
    }
}
