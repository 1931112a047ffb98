using System.IO.Pipelines;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.Standalone;
using Cluster.Api.V1;
using Cluster.Model.Volumes;
using Google.Protobuf;
using Grpc.Core;
using ExecInput = Cluster.Agent.Runtime.ExecInput;
using Task = System.Threading.Tasks.Task;
using V1 = Cluster.Api.V1;

namespace Cluster.Agent.Volumes;

/// <summary>
/// Carries out a request about the files or snapshots of a volume. It comes from a manager or from the local socket,
/// with the input and output of an exec.
/// </summary>
public sealed class VolumeRequests(IVolumeStore volumes, IVolumeFiles files, StandaloneContainers? containers)
{
    private const int PartBytes = 128 << 10;

    private readonly HeldVolumeRequests _held = new(files, containers, containers?.TimeProvider ?? TimeProvider.System);

    private Import.SyncRequests Sync => new(files.SyncTargets, containers?.TimeProvider ?? TimeProvider.System);

    public ServerServiceDefinition Bind() => LocalVolumeData.BindService(new LocalService(this));

    internal async Task<int> ServeAsync(ReadOnlyMemory<byte> message, IExecClient client, CancellationToken ct)
    {
        VolumeRequest request = VolumeRequest.Parser.ParseFrom(message.Span);
        (string volume, string? snapshot) = (request.Volume, request.Snapshot.Length > 0 ? request.Snapshot : null);
        if (request.Action == V1.VolumeAction.RemoveSnapshot && files.IsManaged(volume, request.Snapshot))
            throw new RuntimeException(
                $"snapshot {snapshot} is reserved for copies and moves of volume {volume}: the managers remove it", IsTemporary: false);
        if (request.Action == V1.VolumeAction.Take && VolumeSnapshotNames.IsCopy(request.Snapshot))
            throw new RuntimeException(
                "snapshots whose names begin with copy- are reserved for copies and moves", IsTemporary: false);
        await (request.Action switch
        {
            V1.VolumeAction.List => AnswerAsync(client, await ListAsync(request, ct), ct),
            V1.VolumeAction.Remove => RemoveAsync(volume, ct),
            V1.VolumeAction.Limit => files.LimitAsync(volume, request.SizeLimit, ct),
            V1.VolumeAction.Take => _held.CopyAsync(request, client, (shared, token) => TakeAsync(request, shared, token), ct),
            V1.VolumeAction.RemoveSnapshot => files.RemoveAsync(volume, request.Snapshot, ct),
            V1.VolumeAction.Restore when request.NewVolume.Length > 0 =>
                files.RestoreAsNewAsync(volume, request.Snapshot, request.NewVolume, ct),
            V1.VolumeAction.Restore => RestoreAsync(request, ct),
            V1.VolumeAction.Clone => _held.CopyAsync(request, client, (shared, token) => CloneAsync(request, shared, token), ct),
            V1.VolumeAction.Save => SendAsync(client, archive => files.SaveAsync(volume, snapshot, archive, ct), ct),
            V1.VolumeAction.Load => ReceiveAsync(client, archive => files.LoadAsync(volume, archive, ct), ct),
            V1.VolumeAction.Find => files.UseAsync(volume, snapshot, tree => tree.Find(request.Path) is { } found
                ? AnswerAsync(client, StandaloneContainerService.ToProto(found), ct)
                : Task.CompletedTask, ct),
            V1.VolumeAction.Read => files.UseAsync(volume, snapshot, async tree =>
            {
                if (snapshot is not null) await files.RequireSoundAsync(volume, snapshot, request.Path, ct);
                await SendAsync(client, archive => tree.ReadAsync(request.Path, archive, ct), ct);
            }, ct),
            V1.VolumeAction.Write => files.UseAsync(
                volume, null, tree =>
                    ReceiveAsync(client, archive => tree.WriteAsync(request.Path, archive, ct), ct), ct),
            V1.VolumeAction.Verify or V1.VolumeAction.AcceptDamage =>
                AnswerAsync(client, await VerifyRequests.ServeAsync(files, request, ct), ct),
            V1.VolumeAction.Send =>
                SendAsync(client, output => files.SendAsync(volume, request.Snapshot, request.Bases, output, ct), ct),
            V1.VolumeAction.Sync => Sync.ReceiveAsync(request, client, ct),
            V1.VolumeAction.SyncCheck => AnswerAsync(client, await Sync.CheckAsync(volume, ct), ct),
            V1.VolumeAction.SyncChanges => AnswerAsync(client, await Sync.FindChangesAsync(request, ct), ct),
            V1.VolumeAction.Stage => _held.StageAsync(request, client, ct),
            V1.VolumeAction.Commit => CommitAsync(request, ct),
            V1.VolumeAction.View => _held.ViewAsync(request, client, ct),
            V1.VolumeAction.Measure => MeasureAsync(request, client, ct),
            V1.VolumeAction.Deliver => DeliverAsync(request, client, ct),
            V1.VolumeAction.Close => _held.CloseAsync(volume, client, ct),
            V1.VolumeAction.Prepare => files.PrepareAsync(volume, ct),
            _ => throw new RuntimeException("the node's version of clusterd cannot do this", IsTemporary: false),
        });
        return 0;
    }

    private async Task<NodeVolumes> ListAsync(VolumeRequest request, CancellationToken ct)
    {
        NodeVolumes answer = new() { Lack = files.Lack ?? "", TakesGroups = true };
        answer.Volumes.Add((await volumes.ListAsync(request.WithSize, ct)).Where(volume => IsMeant(volume.Name))
            .Select(VolumeServices.ToProto));
        answer.Unprepared.Add(
            answer.Volumes.Where(one => one.Storage is null && !files.IsPrepared(one.Name)).Select(static one => one.Name));
        answer.Snapshots.Add(
            (await files.ListAsync(ct)).Where(one => IsMeant(one.Volume)).Select(static one => new NodeSnapshot
        {
            Volume = one.Volume,
            Name = one.Name,
            TakenAtTicks = ClusterTime.FromUtc(one.TakenAt).Ticks,
            SizeBytes = one.SizeBytes,
        }));
        return answer;

        bool IsMeant(string name) => request.Volume.Length == 0 || request.Volume == name;
    }

    private async Task RemoveAsync(string volume, CancellationToken ct)
    {
        if ((await volumes.ListAsync(withSize: false, ct)).Any(one => one.Name == volume))
        {
            await volumes.RemoveAsync(volume, ct);
            containers?.Events.Tell(ObjectEvent.OfVolume("destroy", volume, Labels.Empty));
        }

        // In a cluster, a copy may be all that is left of another node's volume.
        foreach (VolumeSnapshot snapshot in (await files.ListAsync(ct)).Where(one => one.Volume == volume))
            if (!files.IsManaged(volume, snapshot.Name))
                await files.RemoveAsync(volume, snapshot.Name, ct);
    }

    private async Task TakeAsync(VolumeRequest request, ISharedPause shared, CancellationToken ct)
    {
        string[] group = [request.Volume, .. request.Places];
        await RequireFreeAsync(group, request.Snapshot, ct);
        IReadOnlyList<VolumeSnapshot> taken =
            await files.TakeAsync([.. group.Select(volume => new SnapshotKey(volume, request.Snapshot))], shared, ct);
        if (taken.FirstOrDefault(static one => !one.IsConsistent) is not { } busy) return;
        foreach (VolumeSnapshot snapshot in taken) await files.RemoveAsync(snapshot.Volume, snapshot.Name, ct);
        throw new RuntimeException(files.DescribeBusy(busy.Volume), IsTemporary: false);
    }

    private Task CloneAsync(VolumeRequest request, ISharedPause shared, CancellationToken ct) => request.Places.Count == request.NewVolumes.Count
        ? files.CloneAsync([(request.Volume, request.NewVolume), .. request.Places.Zip(request.NewVolumes)], Labels.From(request.Labels), shared, ct)
        : throw new RuntimeException("new_volumes: each of the places needs one", IsTemporary: false);

    private async Task CommitAsync(VolumeRequest request, CancellationToken ct)
    {
        Labels labels = Labels.From(request.Labels);
        if (VolumeValidator.Validate(labels, null) is { } error)
            throw new RuntimeException($"the backup has invalid labels: {error.Message}", IsTemporary: false);
        await RequireFreeAsync([request.Volume], request.KeepAs, ct);
        Model.Volumes.VolumeIdentity identity = Model.Volumes.VolumeIdentity.TryParse(request.Identity, out var known) ? known : default;
        string? keepAs = request.KeepAs.Length > 0 ? request.KeepAs : null;
        await files.CommitAsync(request.Stage, request.Volume, keepAs, new BackupTags(identity, null, labels), ct);
    }

    private async Task MeasureAsync(VolumeRequest request, IExecClient client, CancellationToken ct)
    {
        IReadOnlyDictionary<string, long> sizes = request.OnlyExistence
            ? (await files.Places.FindPathsAsync(request.Places)).Distinct().ToDictionary(static path => path, static _ => 0L)
            : await files.Places.MeasureAsync(request.Places, ct);
        await AnswerAsync(client, new PlaceSizes { Bytes = { sizes.ToDictionary() } }, ct);
    }

    private async Task DeliverAsync(VolumeRequest request, IExecClient client, CancellationToken ct)
    {
        if (await files.Places.DeliverAsync(request.Stage, request.Path, request.IsFile, request.KeepAs, ct) is { } kept)
            await client.WriteAsync(ContainerStream.Stdout, System.Text.Encoding.UTF8.GetBytes(kept), ct);
    }

    private async Task RestoreAsync(VolumeRequest request, CancellationToken ct)
    {
        await RequireFreeAsync([request.Volume], request.KeepAs, ct);
        await files.RestoreAsync(
            request.Volume, request.Snapshot, request.KeepAs.Length > 0 ? request.KeepAs : null, ct);
    }

    private async Task RequireFreeAsync(string[] group, string name, CancellationToken ct)
    {
        if ((await files.ListAsync(ct)).FirstOrDefault(one => one.Name == name && group.Contains(one.Volume)) is { } present)
            throw new RuntimeException($"volume {present.Volume} already has a snapshot {name}", IsTemporary: false);
    }

    private static async Task AnswerAsync(IExecClient client, IMessage answer, CancellationToken ct)
    {
        foreach (byte[] part in answer.ToByteArray().Chunk(PartBytes))
            await client.WriteAsync(ContainerStream.Stdout, part, ct);
    }

    private static Task SendAsync(IExecClient client, Func<Stream, Task> writeAsync, CancellationToken ct) =>
        BulkPipe.PassAsync(writeAsync, async content =>
        {
            byte[] part = new byte[PartBytes];
            for (int read; (read = await content.ReadAtLeastAsync(part, PartBytes, throwOnEndOfStream: false, ct)) > 0;)
                await client.WriteAsync(ContainerStream.Stdout, part.AsMemory(0, read), ct);
        });

    /// <summary>Without the client's word for the end, the archive may be only a part.</summary>
    private static async Task ReceiveAsync(IExecClient client, Func<Stream, Task> readAsync, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await BulkPipe.PassAsync(
            async content =>
            {
                await foreach (ExecInput input in client.ReadAsync(ending.Token))
                {
                    if (input is ExecInput.End) return;
                    if (input is ExecInput.Typed typed) await content.WriteAsync(typed.Data, ending.Token);
                }

                throw new RuntimeException("the archive is incomplete", IsTemporary: true);
            },
            readAsync, ending);
    }

    private sealed class LocalService(VolumeRequests requests) : LocalVolumeData.LocalVolumeDataBase
    {
        public override async Task RunOnVolume(
            IAsyncStreamReader<Api.V1.ExecInput> requestStream, IServerStreamWriter<ExecOutput> responseStream,
            ServerCallContext context)
        {
            CancellationToken ct = context.CancellationToken;
            if (!await requestStream.MoveNext(ct) || requestStream.Current.Start is not { } start)
                throw new RpcException(
                    new Status(StatusCode.InvalidArgument, "start: the first message has the request"));
            ExecOutput end = new();
            try
            {
                RelayedExecClient client = new(requestStream, responseStream);
                end.ExitCode = await requests.ServeAsync(start.VolumeRequest.Memory, client, ct);
            }
            catch (Exception e) when (e is RuntimeException or InvalidProtocolBufferException)
            {
                end.Error = e.Message;
            }

            await responseStream.WriteAsync(end, ct);
        }
    }
}

/// <summary>Passes much data from a writer to a reader, of which one may block its thread.</summary>
public static class BulkPipe
{
    private static readonly PipeOptions Options = new(
        pauseWriterThreshold: 2 << 20, resumeWriterThreshold: 1 << 20, minimumSegmentSize: 128 << 10,
        useSynchronizationContext: false);

    /// <param name="writeAsync">Writes the content. If it fails, the reader gets the exception.</param>
    /// <param name="readAsync">Reads the content.</param>
    /// <param name="ending">Is cancelled when the reader has ended, so that the writer ends too.</param>
    public static async Task PassAsync(
        Func<Stream, Task> writeAsync, Func<Stream, Task> readAsync, CancellationTokenSource? ending = null)
    {
        Pipe pipe = new(Options);
        Task writing = WriteAsync(writeAsync, pipe.Writer);
        try
        {
            await readAsync(pipe.Reader.AsStream(leaveOpen: true));
        }
        finally
        {
            await pipe.Reader.CompleteAsync(new OperationCanceledException("the reader has ended"));
            if (ending is not null) await ending.CancelAsync();
            await writing;
        }
    }

    private static async Task WriteAsync(Func<Stream, Task> writeAsync, PipeWriter writer)
    {
        try
        {
            await writeAsync(writer.AsStream(leaveOpen: true));
            await writer.CompleteAsync();
        }
        catch (Exception e)
        {
            await writer.CompleteAsync(e);
        }
    }
}
