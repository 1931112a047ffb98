using Cluster.Api.V1;
using Cluster.Cli.Containers.Copying;
using Cluster.Client.Volumes;
using Cluster.Rpc;

namespace Cluster.Cli.Volumes;

/// <summary><c>volume save</c>: writes a volume or a snapshot as a tar archive.</summary>
internal sealed class VolumeSaveCommand : VolumeCommand
{
    private readonly Argument<string> _volume;
    private readonly Option<string> _output, _snapshot;

    public VolumeSaveCommand(CliContext context)
        : base(context, "save",
            "Save a volume as a tar archive, from a snapshot if it is in use: cluster volume save -o db.tar db")
    {
        _volume = One("VOLUME", "Volume name");
        _output = Text("--output", "File to write; it appears only when complete (default: standard output)", "-o");
        _snapshot = Text("--snapshot", "Save this snapshot instead of the current files");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        (string volume, string? snapshot, string? path) =
            (flags.GetRequiredValue(_volume), flags.GetValue(_snapshot), flags.GetValue(_output));
        if (path is null && Context.IsOutputTerminal)
            throw new CliException(
                "cannot write an archive to a terminal: name a file with -o, or redirect standard output");
        VolumeNode node = await VolumeNode.FindAsync(daemon, volume, snapshot, flags.GetValue(NodeFlag), ct);
        VolumeRequest request = new() { Action = VolumeAction.Save, Volume = volume, Snapshot = snapshot ?? "" };
        if (path is not null && !Path.GetFullPath(path).StartsWith("/dev/", StringComparison.Ordinal))
        {
            await WholeFile.WriteAsync(
                path, replaces: true, WholeFile.Private, file => node.RunAsync(request, null, file, ct));
            return;
        }

        await using Stream output =
            path is null
                ? Context.OpenOutput()
                : new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        await node.RunAsync(request, null, output, ct);
    }
}

/// <summary><c>volume load</c>: fills a new or empty volume from a tar archive.</summary>
internal sealed class VolumeLoadCommand : VolumeCommand
{
    private readonly Argument<string> _volume;
    private readonly Option<string> _input;

    public VolumeLoadCommand(CliContext context)
        : base(context, "load", "Load a tar archive into an empty volume, or into a new one on this machine or on --node: "
            + "cluster volume load -i db.tar db")
    {
        _volume = One("VOLUME", "Volume name");
        _input = Text("--input", "Archive to read, optionally gzipped (default: standard input)", "-i");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string volume = flags.GetRequiredValue(_volume);
        if (flags.GetValue(_input) is null && Context.IsInputTerminal)
            throw new CliException(
                "cannot read an archive from a terminal: name a file with -i, or redirect standard input");
        await using Stream input = flags.GetValue(_input) is { } path ? File.OpenRead(path) : Context.OpenInput();
        List<VolumeNode> nodes = await ListNodesAsync(flags, daemon, volume, withSize: false, ct);
        VolumeNode node = VolumeNode.ChooseFor(volume, nodes, $"volume {volume}", one => one.Find(volume) is not null)
            ?? (nodes is [var only] ? only : nodes.Find(static one => one.IsHere))
            ?? throw new CliException($"there is no volume {volume} yet: use --node to specify where to create it");
        await node.RunAsync(new VolumeRequest { Action = VolumeAction.Load, Volume = volume }, input, null, ct);
        await Output.WriteLineAsync(volume);
    }
}

/// <summary><c>volume cp</c>: copies files between a volume and this machine, by the rules of <c>cp</c>.</summary>
internal sealed class VolumeCopyCommand : VolumeCommand
{
    private const uint TypeMask = 0xF000, DirectoryType = 0x4000;

    private readonly Argument<string> _source, _target;
    private readonly Option<bool> _archive, _quiet;
    private readonly Option<string> _snapshot;

    public VolumeCopyCommand(CliContext context)
        : base(context, "cp", "Copy files from or to a volume on any node: "
            + "cluster volume cp site:/index.html .   or   cluster volume cp public/. site:/")
    {
        _source =
            One("SOURCE", "VOLUME:PATH, or a local path, or - to read a tar archive from standard input");
        _target = One("TARGET", "Destination; - writes a tar archive to standard output");
        _archive = Switch("--archive", "Preserve user and group ids", "-a");
        _snapshot = Text("--snapshot", "Copy from this snapshot of the volume");
        _quiet = Switch("--quiet", "Do not print the amount copied", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CopyPlace source = CopyPlace.Parse(flags.GetRequiredValue(_source));
        CopyPlace target = CopyPlace.Parse(flags.GetRequiredValue(_target));
        if (source.IsLocal == target.IsLocal)
            throw new CliException("one side must be VOLUME:PATH, and the other a local path, such as "
                + "'cluster volume cp db:/ .'");
        string? snapshot = flags.GetValue(_snapshot);
        if (source.IsLocal && snapshot is not null)
            throw new CliException("snapshots are read-only: --snapshot can only be used to copy from a volume");
        VolumeRequest request =
            new() { Volume = source.IsLocal ? target.Container : source.Container, Snapshot = snapshot ?? "" };
        VolumeNode node = await VolumeNode.FindAsync(daemon, request.Volume, snapshot, flags.GetValue(NodeFlag), ct);
        long copied = source.IsLocal
            ? await SendAsync(node, request, source, target, flags.GetValue(_archive), ct)
            : await ReceiveAsync(node, request, source, target, flags.GetValue(_archive), ct);
        if (!flags.GetValue(_quiet) && !target.IsStream)
            await Context.Error.WriteLineAsync($"Copied {HumanText.DecimalSize(copied)} to {target}");
    }

    private async Task<long> SendAsync(
        VolumeNode node, VolumeRequest request, CopyPlace source, CopyPlace target, bool keepsOwners,
        CancellationToken ct)
    {
        if (source.IsStream)
        {
            await using Stream input = Context.OpenInput();
            return await node.RunAsync(
                new(request) { Action = VolumeAction.Write, Path = target.Path }, input, null, ct);
        }

        string path = Path.GetFullPath(source.Path);
        bool isLink = new FileInfo(path).LinkTarget is not null;
        bool isDirectory = Directory.Exists(path) && (!isLink || source.IsContent);
        if (!isDirectory && !isLink && !File.Exists(path)) throw new CliException($"no such file: {source}");
        bool? isThere = await IsDirectoryAsync(node, request, target.Path + "/.", ct)
            ?? await IsDirectoryAsync(node, request, target.Path, ct);
        (string directory, string name) =
            target.Receive(source.IsContent ? source : source with { Path = path }, isDirectory, isThere);
        long copied = 0;
        await WrittenContent.PassAsync(
            archive => LocalArchive.WriteAsync(path, name, archive, keepsOwners, ct),
            async archive => copied =
                await node.RunAsync(new(request) { Action = VolumeAction.Write, Path = directory }, archive, null, ct));
        return copied;
    }

    private async Task<long> ReceiveAsync(
        VolumeNode node, VolumeRequest request, CopyPlace source, CopyPlace target, bool keepsOwners,
        CancellationToken ct)
    {
        bool isDirectory = await IsDirectoryAsync(node, request, source.Path, ct)
            ?? throw new CliException($"no such file: {source}");
        string path = source.IsContent ? source.Path.TrimEnd('.') + "." : source.Path;
        VolumeRequest read = new(request) { Action = VolumeAction.Read, Path = path };
        if (target.IsStream)
        {
            if (Context.IsOutputTerminal)
                throw new CliException(
                    "cannot write an archive to a terminal: redirect standard output to a file or a program");
            await using Stream output = Context.OpenOutput();
            return await node.RunAsync(read, null, output, ct);
        }

        bool? isThere = Directory.Exists(target.Path) ? true : File.Exists(target.Path) ? false : null;
        (string directory, string name) = target.Receive(source, isDirectory, isThere);
        if (!Directory.Exists(directory)) throw new CliException($"no such directory: '{directory}'");
        ArchiveReceiver receiver =
            new(Path.GetFullPath(Path.Combine(directory, name)), skipped: source.IsContent ? 0 : 1, keepsOwners);
        await WrittenContent.PassAsync(
            archive => node.RunAsync(read, null, archive, ct), archive => receiver.UnpackAsync(archive, ct));
        return receiver.Length;
    }

    /// <summary>Returns null if the path does not exist.</summary>
    private static async Task<bool?> IsDirectoryAsync(
        VolumeNode node, VolumeRequest request, string path, CancellationToken ct) =>
        await node.AskAsync(new(request) { Action = VolumeAction.Find, Path = path }, ct) is { Length: > 0 } found
            ? (CopiedFile.Parser.ParseFrom(found).Mode & TypeMask) == DirectoryType
            : null;
}
