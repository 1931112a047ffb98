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

    /// <summary>Each node takes the snapshots of its volumes in one pause.</summary>
    public Task TakeAsync(IEnumerable<StackVolume> all, string snapshot, CancellationToken ct) =>
        ForEachAsync(
            GroupsOf(all),
            group =>
                AskAsync(
                    group[0],
                    new()
                    {
                        Action = V1.VolumeAction.Take,
                        Snapshot = snapshot,
                        Places = { group.Skip(1).Select(static one => one.Name) },
                    },
                    $"the snapshot of {Describe(group)} failed",
                    ct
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

    /// <summary>Each node copies its volumes in one pause. Returns when the managers know the copies.</summary>
    public Task CopyAsync(IEnumerable<StackVolume> all, StackRecord clone, CancellationToken ct) =>
        ForEachAsync(GroupsOf(all), group => CopyGroupAsync(group, clone, ct), ct);

    /// <summary>Returns the volumes of each node. A node of an older version takes one at a time.</summary>
    private static IEnumerable<StackVolume[]> GroupsOf(IEnumerable<StackVolume> all) =>
        all.GroupBy(static volume => (volume.Node.NodeId, volume.Node.TakesGroups ? "" : volume.Name))
            .Select(static group => group.ToArray());

    private static string Describe(StackVolume[] group) =>
        group is [var only]
            ? $"{only}"
            : $"the volumes {string.Join(", ", group.Select(static one => one.Name))} on {group[0].Node.NodeName}";

    /// <summary>The copies that a former leader has made are kept only if they are complete: the rest would be from another instant.</summary>
    private async Task CopyGroupAsync(StackVolume[] group, StackRecord clone, CancellationToken ct)
    {
        CloneNames names = new(clone);
        StackVolume[] copies = [.. group.Select(volume => volume with { Name = names.Of(volume.Name) })];
        StackVolume[] present =
        [
            .. copies.Where(copy => copy.Listed is { } listed && names.IsOwnVolume(listed.Name, listed.Labels)),
        ];
        if (present.Length < copies.Length)
        {
            foreach (StackVolume copy in present)
            {
                await AskAsync(
                    copy,
                    new() { Action = V1.VolumeAction.Remove },
                    $"the unfinished {copy} was not removed",
                    ct
                );
            }

            V1.VolumeRequest request = new()
            {
                Action = V1.VolumeAction.Clone,
                NewVolume = copies[0].Name,
                Places = { group.Skip(1).Select(static one => one.Name) },
                NewVolumes = { copies.Skip(1).Select(static one => one.Name) },
                CloneId = clone.Id.ToString(),
                Labels = { names.VolumeLabels.Items },
            };
            await AskAsync(
                group[0],
                request,
                $"{Describe(group)} {(group.Length > 1 ? "were" : "was")} not copied",
                ct
            );
        }

        if (committed.Current.GetNode(NodeId.Parse(group[0].Node.NodeId)) is { } node)
        {
            await ForEachAsync(copies, copy => volumes.Reports.WaitForNewAsync(node, copy.Name, ct), ct);
        }
    }

    private async Task<byte[]> AskAsync(
        StackVolume volume,
        V1.VolumeRequest request,
        string failure,
        CancellationToken ct
    )
    {
        request.Volume = volume.Name;
        NodeId node = NodeId.Parse(volume.Node.NodeId);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Answer answer = new(endsAtOutput: request.Action == V1.VolumeAction.Close, ending.Token);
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

    /// <summary>Collects a node's answer, and keeps the call open without sending anything.</summary>
    private sealed class Answer(bool endsAtOutput, CancellationToken ending)
        : IAsyncStreamWriter<V1.ExecOutput>,
            IAsyncStreamReader<V1.ExecInput>
    {
        private const int MaxBytes = 1 << 20;

        /// <summary>Gets the error, which is empty after a success.</summary>
        public TaskCompletionSource<string> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public List<byte> Output { get; } = [];

        public WriteOptions? WriteOptions { get; set; }

        public V1.ExecInput Current => throw new InvalidOperationException();

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            await Ended.Task.WaitAsync(ending).WaitAsync(cancellationToken);
            return false;
        }

        public Task WriteAsync(V1.ExecOutput message, CancellationToken cancellationToken) => WriteAsync(message);

        public Task WriteAsync(V1.ExecOutput message)
        {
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
