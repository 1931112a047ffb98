using Cluster.Api.Calls;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Manager.Volumes;
using Cluster.Model.Clones;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Store;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Manager.StackOperations;

/// <summary>The leader's requests to the nodes that have the volumes of a stack. A failure is an <see cref="RpcException"/>.</summary>
internal sealed class NodeVolumeCalls(NodeExec nodes, VolumeDataService volumes, Observed<StoreSnapshot> committed)
{
    private const int MaxNodesAtOnce = 64;
    private const int MaxVolumesAtOnce = 16;

    /// <summary>One failure does not cancel the other calls: a node could complete its work after the clean-up.</summary>
    public static Task ForEachAsync<T>(IEnumerable<T> all, Func<T, Task> call, CancellationToken ct) =>
        Parallel.ForEachAsync(
            all,
            new ParallelOptions { MaxDegreeOfParallelism = MaxVolumesAtOnce, CancellationToken = ct },
            async (one, _) => await call(one)
        );

    /// <summary>Returns an answer for each node, in the order of their names.</summary>
    public async Task<IReadOnlyList<V1.NodeVolumes>> ListAsync(StoreSnapshot view, CancellationToken ct)
    {
        NodeRecord[] asked = [.. view.Nodes.OrderBy(static node => node.Name, StringComparer.Ordinal)];
        V1.NodeVolumes[] answers = new V1.NodeVolumes[asked.Length];
        ParallelOptions options = new() { MaxDegreeOfParallelism = MaxNodesAtOnce, CancellationToken = ct };
        await Parallel.ForAsync(0, asked.Length, options, async (i, token) =>
            answers[i] = await volumes.ListAsync(view, asked[i], new(), token)
        );
        return answers;
    }

    /// <summary>Takes the snapshots of all volumes at one instant.</summary>
    public Task TakeAsync(IEnumerable<StackVolume> all, string snapshot, CancellationToken ct) =>
        InOnePauseAsync(
            all,
            (group, pause) =>
                AskAsync(
                    group[0],
                    new()
                    {
                        Action = V1.VolumeAction.Take,
                        Snapshot = snapshot,
                        Places = { group.Skip(1).Select(static one => one.Name) },
                    },
                    $"the snapshot of {Describe(group)} failed",
                    ct,
                    pause
                ),
            ct
        );

    /// <summary>Replaces the files without keeping them. The node refuses this while a container uses the volume.</summary>
    public Task RestoreAsync(StackVolume volume, string snapshot, CancellationToken ct) =>
        AskAsync(
            volume,
            new() { Action = V1.VolumeAction.Restore, Snapshot = snapshot },
            $"{volume} was not restored",
            ct
        );

    /// <summary>Returns a warning if the snapshot may be left, and otherwise null.</summary>
    public async Task<string?> TryRemoveAsync(StackVolume volume, string snapshot, CancellationToken ct)
    {
        try
        {
            await AskAsync(
                volume,
                new() { Action = V1.VolumeAction.RemoveSnapshot, Snapshot = snapshot },
                $"snapshot {snapshot} of {volume} was not removed",
                ct
            );
            return null;
        }
        catch (RpcException e)
        {
            return e.Status.Detail;
        }
    }

    /// <summary>Has the node compare a snapshot with its checksums.</summary>
    public async Task RequireSoundAsync(StackVolume volume, string snapshot, CancellationToken ct)
    {
        string subject = $"snapshot {snapshot} of {volume}";
        byte[] response = await AskAsync(
            volume,
            new() { Action = V1.VolumeAction.Verify, Snapshot = snapshot },
            $"{subject} cannot be checked",
            ct
        );
        V1.SnapshotVerdict verdict = V1.SnapshotVerdicts.Parser.ParseFrom(response)
            .Verdicts.FirstOrDefault(one => one.Snapshot == snapshot)
            ?? throw Replies.Unmet($"{subject} was removed");
        if (verdict.Condition is V1.SnapshotCondition.Damaged or V1.SnapshotCondition.Unspecified)
        {
            throw Replies.Unmet($"{subject} is damaged or unreadable: {verdict.Detail}");
        }
    }

    /// <summary>Closes the volume for a moment, which a node refuses while a standalone container uses it.</summary>
    public Task RequireReplaceableAsync(StackVolume volume, CancellationToken ct) =>
        AskAsync(volume, new() { Action = V1.VolumeAction.Close }, $"{volume} cannot be replaced", ct);

    /// <summary>Copies all volumes at one instant. Returns when the managers know the copies.</summary>
    public async Task CopyAsync(IReadOnlyList<StackVolume> all, StackRecord clone, CancellationToken ct)
    {
        CloneNames names = new(clone);
        StackVolume[] copies = [.. all.Select(volume => volume with { Name = names.Of(volume.Name) })];
        StackVolume[] present =
        [
            .. copies.Where(copy => copy.Listed is { } listed && names.IsOwnVolume(listed.Name, listed.Labels)),
        ];

        // The copies that a former leader has made are kept only if they are complete: the rest would be from another instant.
        if (present.Length < copies.Length)
        {
            await ForEachAsync(
                present,
                copy =>
                    AskAsync(
                        copy,
                        new() { Action = V1.VolumeAction.Remove },
                        $"the unfinished {copy} was not removed",
                        ct
                    ),
                ct
            );
            await InOnePauseAsync(all, (group, pause) => CopyGroupAsync(group, clone, pause, ct), ct);
        }

        await ForEachAsync(copies, WaitForReportAsync, ct);

        Task WaitForReportAsync(StackVolume copy) =>
            committed.Current.GetNode(NodeId.Parse(copy.Node.NodeId)) is { } node
                ? volumes.Reports.WaitForNewAsync(node, copy.Name, ct)
                : Task.CompletedTask;
    }

    /// <summary>Makes one call for the volumes of each node. A node of an older version takes one volume at a time, on its own.</summary>
    private static Task InOnePauseAsync(
        IEnumerable<StackVolume> all,
        Func<StackVolume[], SharedPause.Participant?, Task> call,
        CancellationToken ct
    )
    {
        ILookup<bool, StackVolume> byVersion = all.ToLookup(static volume => volume.Node.TakesGroups);
        ILookup<string, StackVolume> byNode = byVersion[true].ToLookup(static volume => volume.Node.NodeId);
        IReadOnlyDictionary<string, SharedPause.Participant> pause = SharedPause.Of(
            byNode.Select(static ofNode => ofNode.Key)
        );
        return Task.WhenAll([
            .. byNode.Select(CallNodeAsync),
            ForEachAsync(byVersion[false], volume => call([volume], null), ct),
        ]);

        async Task CallNodeAsync(IGrouping<string, StackVolume> ofNode)
        {
            using SharedPause.Participant? participant = pause.GetValueOrDefault(ofNode.Key);
            await call([.. ofNode], participant);
        }
    }

    private static string Describe(StackVolume[] group) =>
        group is [var only]
            ? $"{only}"
            : $"the volumes {string.Join(", ", group.Select(static one => one.Name))} on {group[0].Node.NodeName}";

    private Task<byte[]> CopyGroupAsync(
        StackVolume[] group,
        StackRecord clone,
        SharedPause.Participant? pause,
        CancellationToken ct
    )
    {
        CloneNames names = new(clone);
        V1.VolumeRequest request = new()
        {
            Action = V1.VolumeAction.Clone,
            NewVolume = names.Of(group[0].Name),
            Places = { group.Skip(1).Select(static one => one.Name) },
            NewVolumes = { group.Skip(1).Select(one => names.Of(one.Name)) },
            CloneId = clone.Id.ToString(),
            Labels = { names.VolumeLabels.Items },
        };
        return AskAsync(
            group[0],
            request,
            $"{Describe(group)} {(group.Length > 1 ? "were" : "was")} not copied",
            ct,
            pause
        );
    }

    private async Task<byte[]> AskAsync(
        StackVolume volume,
        V1.VolumeRequest request,
        string failure,
        CancellationToken ct,
        SharedPause.Participant? pause = null
    )
    {
        request.Volume = volume.Name;
        request.SharesPause = pause is not null;
        NodeId node = NodeId.Parse(volume.Node.NodeId);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Answer answer = new(endsAtOutput: request.Action == V1.VolumeAction.Close, pause, ending.Token);
        Task call = nodes.RunAsync(VolumeDataService.StartOf(node, request), answer, answer, ending.Token);
        Task lost = committed.WhenAsync(
            view => view.GetNode(node) is not { Status.State: not NodeState.Down },
            ending.Token
        );
        await Task.WhenAny(call, lost, answer.Ended.Task);
        await ending.CancelAsync();
        await Task.WhenAll(call, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ct.ThrowIfCancellationRequested();

        // Only the node's last message shows that the work is done.
        string error = answer.Ended.Task.IsCompleted ? await answer.Ended.Task : "the connection to its node was lost";
        return error.Length == 0 ? [.. answer.Output] : throw Replies.Unmet($"{failure}: {error}");
    }

    /// <summary>Collects a node's answer, and keeps the call open. It sends only the answers of a shared pause.</summary>
    private sealed class Answer(bool endsAtOutput, SharedPause.Participant? pause, CancellationToken ending)
        : IAsyncStreamWriter<V1.ExecOutput>,
            IAsyncStreamReader<V1.ExecInput>
    {
        private const int MaxBytes = 1 << 20;

        /// <summary>Gets the error, which is empty after a success.</summary>
        public TaskCompletionSource<string> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public List<byte> Output { get; } = [];

        public WriteOptions? WriteOptions { get; set; }

        public V1.ExecInput Current { get; private set; } = new();

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (pause is not null)
            {
                Current = await pause.Answers.ReadAsync(cancellationToken);
                return true;
            }

            await Ended.Task.WaitAsync(ending).WaitAsync(cancellationToken);
            return false;
        }

        public Task WriteAsync(V1.ExecOutput message, CancellationToken cancellationToken) => WriteAsync(message);

        public Task WriteAsync(V1.ExecOutput message)
        {
            pause?.Receive(message);
            Output.AddRange(message.Stdout.Span);
            if (Output.Count > MaxBytes)
            {
                Ended.TrySetResult("its node's response is too long");
            }
            else if (message.HasExitCode || message.Error.Length > 0 || (endsAtOutput && Output.Count > 0))
            {
                Ended.TrySetResult(message.Error);
            }

            return Task.CompletedTask;
        }
    }
}
