using Cluster.Api.V1;
using Cluster.Client.Ssh;
using Cluster.Client.Volumes;
using Cluster.Model.Validation;
using Google.Protobuf;
using Grpc.Core;
using Labels = Cluster.Model.Specs.Labels;

namespace Cluster.Import.Data;

/// <summary>
/// Copies a directory of an SSH host into a volume with rsync: first while a service writes to it, and again when that
/// has stopped. A pass overwrites the volume, and can be interrupted and repeated. It skips the files that have not
/// changed since this object's last pass, and compares the content of all others. One call at a time.
/// </summary>
/// <param name="source">The host.</param>
/// <param name="directory">An absolute path on the host.</param>
/// <param name="daemon">The cluster.</param>
/// <param name="node">The name or id of the node that gets the volume.</param>
/// <param name="volume">The volume's name.</param>
/// <param name="time">The clock.</param>
internal sealed class VolumeSync(
    HostShell source,
    string directory,
    DaemonConnection daemon,
    string node,
    string volume,
    TimeProvider time
)
{
    private const int MaxLivePasses = 5;

    /// <summary>Another live pass follows if the last one took at most this part of the time of the one before.</summary>
    private const double WorthwhileRatio = 0.7;

    /// <summary>Little changes during a pass this short.</summary>
    private static readonly TimeSpan ShortPass = TimeSpan.FromMilliseconds(500);

    private VolumeNode? _target;
    private SourceListing? _previous;
    private long _mark;
    private long _sentBytes;

    /// <summary>The labels of the volume, if it has to be created.</summary>
    public Labels Labels { get; init; } = Labels.Empty;

    /// <summary>The name of the only file of the directory that is copied, or null.</summary>
    public string? File { get; init; }

    /// <summary>Gets the number of compressed bytes that the current call has sent.</summary>
    public Action<long>? Progress { get; init; }

    /// <summary>Finds what has changed in a volume since the pass that returned the mark.</summary>
    public static async Task<VolumeChanges> ChangesSinceAsync(
        DaemonConnection daemon,
        string node,
        string volume,
        long mark,
        CancellationToken ct
    )
    {
        VolumeNode target = await FindNodeAsync(daemon, node, volume, ct);
        VolumeRequest request = new()
        {
            Action = VolumeAction.SyncChanges,
            Volume = volume,
            SyncMark = mark,
        };
        SyncChanges changes = SyncChanges.Parser.ParseFrom(await OnNodeAsync(target, target.AskAsync(request, ct)));
        DateTimeOffset? newest = changes.Count > 0 ? new DateTimeOffset(changes.NewestTicks, TimeSpan.Zero) : null;
        return new VolumeChanges(
            changes.Count,
            changes.SizeBytes,
            newest,
            [.. changes.Examples.Select(TextRules.Printable)]
        );
    }

    /// <summary>Checks the programs on both sides and the node's free space, and changes nothing.</summary>
    public async Task<SyncCheck> CheckAsync(CancellationToken ct)
    {
        await source.RunAsync($"checking {directory}", SourceScripts.Check(directory, File), Privilege.Root, ct);
        _target ??= await FindNodeAsync(daemon, node, volume, ct);
        VolumeRequest request = new() { Action = VolumeAction.SyncCheck, Volume = volume };
        SyncTargetState state = SyncTargetState.Parser.ParseFrom(
            await OnNodeAsync(_target, _target.AskAsync(request, ct))
        );
        SourceListing listing = await ListAsync(isLive: true, ct);
        SyncCheck check = new(listing.SizeBytes, listing.FileCount, state.FreeBytes, state.HasFiles);
        long neededBytes = check.SizeBytes - state.UsedBytes;
        if (neededBytes > state.FreeBytes)
        {
            throw new CliException(
                $"volume {volume} needs {HumanText.DecimalSize(neededBytes)} on node {_target.Name}, "
                    + $"but only {HumanText.DecimalSize(state.FreeBytes)} are available"
            );
        }

        return check;
    }

    /// <summary>Copies a directory that is in use. The result is not consistent, but leaves little for the final pass.</summary>
    public async Task<SyncResult> CopyLiveAsync(CancellationToken ct)
    {
        _sentBytes = 0;
        TimeSpan before = TimeSpan.MaxValue;
        for (int pass = 1; ; pass++)
        {
            long since = time.GetTimestamp();
            SourceListing listing = await CopyAsync(isLive: true, ct);
            TimeSpan duration = time.GetElapsedTime(since);
            bool isWorthRepeating = duration > ShortPass && duration / before <= WorthwhileRatio;
            if (!isWorthRepeating || pass == MaxLivePasses)
            {
                return ResultOf(listing);
            }

            before = duration;
        }
    }

    /// <summary>Makes the volume equal to a directory that is not in use. It is then on disk, and the managers know it.</summary>
    public async Task<SyncResult> CopyFinalAsync(CancellationToken ct)
    {
        _sentBytes = 0;
        SourceListing listing = await CopyAsync(isLive: false, ct);
        if (listing.FindChange(await ListAsync(isLive: false, ct)) is { } path)
        {
            throw Failure(
                $"{directory.TrimEnd('/')}{path} has changed during the final copy: stop everything that writes there"
            );
        }

        return ResultOf(listing);
    }

    private static async Task<VolumeNode> FindNodeAsync(
        DaemonConnection daemon,
        string node,
        string volume,
        CancellationToken ct
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(node);
        VolumeNode found = (await VolumeNode.ListAsync(daemon, new() { Node = node, Volume = volume }, ct)).Single();
        return found.Found.Error.Length == 0
            ? found
            : throw new CliException($"volume {volume} needs node {found.Name}, but {found.Found.Error}");
    }

    /// <summary>Adds the node's name to its errors.</summary>
    private static async Task<T> OnNodeAsync<T>(VolumeNode target, Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (CliException e) when (e.Message.Contains(HeldVolumeCall.UnknownAction, StringComparison.Ordinal))
        {
            throw new CliException(
                $"node {target.Name} runs an older version of clusterd, which cannot import volumes: upgrade it first"
            );
        }
        catch (CliException e)
        {
            throw new CliException(TextRules.Printable($"node {target.Name}: {e.Message}"));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw target.Daemon.Explain(e);
        }
    }

    private async Task<SourceListing> CopyAsync(bool isLive, CancellationToken ct)
    {
        SourceListing listing = await ListAsync(isLive, ct);
        IEnumerable<SyncFile> plan = listing.PlanAfter(_previous);
        bool hasSparseChanges = listing.HasSparseChangesAfter(_previous);

        // After a pass that fails, nothing is known about the volume.
        _previous = null;
        if (hasSparseChanges)
        {
            await SendAsync(SourceScripts.SendSparseFiles(directory, File), plan, isLive, ct);
            plan = listing.PlanAgain();
        }

        await SendAsync(SourceScripts.SendAll(directory, File, listing.LargestFileBytes), plan, isLive, ct);
        _previous = listing;
        return listing;
    }

    private async Task<SourceListing> ListAsync(bool isLive, CancellationToken ct)
    {
        using ScriptProcess find = await source.StartAsync(
            SourceScripts.List(directory, File, isLive),
            Privilege.Root,
            ct
        );
        try
        {
            SourceListing? listing = await SourceListing.ReadAsync(find.Output, ct);
            ScriptResult result = new(await find.WaitAsync(ct), "", find.Errors);
            return result.ExitCode == 0 && listing is not null
                ? listing
                : throw Failure($"listing {directory} failed: {result.Reason}");
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            throw Failure($"listing {directory} failed: {e.Message}");
        }
    }

    private async Task SendAsync(string script, IEnumerable<SyncFile> plan, bool isLive, CancellationToken ct)
    {
        _target ??= await FindNodeAsync(daemon, node, volume, ct);
        VolumeRequest request = new()
        {
            Action = VolumeAction.Sync,
            Volume = volume,
            Labels = { Labels.Items },
            SyncMark = _mark,
        };
        ExecStart start = new() { NodeId = _target.Found.NodeId, VolumeRequest = request.ToByteString() };
        using ScriptProcess rsync = await source.StartAsync(script, Privilege.Root, ct);
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = daemon.VolumeData.RunOnVolume(
            cancellationToken: ct
        );
        RsyncRelay relay = new(rsync, call, CountSent, time);
        RsyncOutcome outcome = await OnNodeAsync(_target, relay.RunAsync(start, plan, ct));
        bool isTolerable = isLive && outcome.MissedOnlyChangingFiles;
        if (!outcome.IsComplete && !isTolerable)
        {
            throw Failure($"copying {directory} to volume {volume} on node {_target.Name} failed: {outcome.Reason}");
        }

        _mark = outcome.Receiver.Mark;
    }

    private void CountSent(int bytes)
    {
        _sentBytes += bytes;
        Progress?.Invoke(_sentBytes);
    }

    private SyncResult ResultOf(SourceListing listing) => new(listing.SizeBytes, listing.FileCount, _sentBytes, _mark);

    private CliException Failure(string message) => new(TextRules.Printable($"{source.Name}: {message}"));
}

/// <summary>The disk space and files of the source, and the space that is available on the node.</summary>
internal sealed record SyncCheck(long SizeBytes, int Files, long FreeBytes, bool TargetHasFiles);

/// <summary>The mark is for <see cref="VolumeSync.ChangesSinceAsync"/>.</summary>
internal sealed record SyncResult(long SizeBytes, int Files, long SentBytes, long Mark);

/// <summary>Changed files and directories, with the files' total size. A deletion is a change of its directory.</summary>
internal sealed record VolumeChanges(
    long Count,
    long SizeBytes,
    DateTimeOffset? Newest,
    IReadOnlyList<string> Examples
);
