using Cluster.Volumes.Pool;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Reads live trees as they are at one instant. All are read while their containers run, until little is left; then
/// all those containers pause once, for the last pass. A tree that fails or changes too much drops out, and the others
/// go on. An instance serves one capture. If nodes share the pause, none resumes its containers before all have paused
/// theirs, so no tree has anything that was sent after another tree's picture.
/// </summary>
/// <param name="members">The trees, which get the results.</param>
/// <param name="users">Finds their containers.</param>
/// <param name="reserve">Pauses containers.</param>
/// <param name="shared">The other nodes.</param>
/// <param name="time">Measures the passes.</param>
/// <param name="longestPlainPass">A tree without reflinks whose passes take longer gets no pause, and is not consistent.</param>
internal sealed class GroupCapture(
    IReadOnlyList<GroupMember> members,
    IPlaceUsers users,
    ReserveAccess reserve,
    ISharedPause shared,
    TimeProvider time,
    TimeSpan longestPlainPass
)
{
    /// <summary>The most that a pause may be expected to take. It leaves a margin below <see cref="ContainerFreezer.Limit"/>.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(20);

    private const int MostPasses = 5;

    /// <summary>After a round of passes this short, little is left for the frozen one.</summary>
    private static readonly TimeSpan ShortRound = TimeSpan.FromMilliseconds(400);

    /// <summary>How long containers stay paused for another node, which may have been lost.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(5);

    /// <summary>Whether the last pause ended before all nodes had paused.</summary>
    private bool _resumedEarly;

    /// <summary>The instant that the trees show.</summary>
    public DateTimeOffset At { get; private set; }

    public TimeSpan Paused { get; private set; }

    private GroupMember[] Active => [.. members.Where(static member => member.IsActive)];

    private GroupMember[] Live => [.. Active.Where(static member => member.Users.Count > 0)];

    /// <summary>Repeats the last pass if a container has started during it, since that one was not frozen, or if a node was late.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        // This lets the next node lock its volumes.
        await shared.WaitForAllAsync(ct);
        List<GroupMember> disturbed = await FindNewUsersAsync(ct);
        for (int attempt = 0; attempt < MostPasses; attempt++)
        {
            await CaptureAsync(ct);
            disturbed = await FindNewUsersAsync(ct);
            if (!await shared.RepeatsAsync(disturbed.Count > 0 || _resumedEarly, ct))
            {
                return;
            }
        }

        foreach (GroupMember member in disturbed)
        {
            member.Failure = new IOException("its containers keep starting during the snapshot");
        }

        foreach (GroupMember member in Active.Where(_ => _resumedEarly))
        {
            member.Failure = new IOException(
                $"another node needs more than {LongestWait.TotalSeconds:0} s to pause its containers"
            );
        }
    }

    /// <summary>Updates the users of the trees, and returns the trees that have got new ones.</summary>
    private async Task<List<GroupMember>> FindNewUsersAsync(CancellationToken ct)
    {
        GroupMember[] active = Active;
        IReadOnlyList<IReadOnlyList<string>> found = await users.FindAsync(
            [.. active.Select(static member => member.Place)],
            ct
        );
        List<GroupMember> disturbed = [];
        foreach ((GroupMember member, IReadOnlyList<string> now) in active.Zip(found))
        {
            if (now.Except(member.Users).Any())
            {
                disturbed.Add(member);
            }

            member.Users = now;
        }

        return disturbed;
    }

    private async Task CaptureAsync(CancellationToken ct)
    {
        At = time.GetUtcNow();
        await PassAsync([.. Active.Except(Live)], Writers.None, ct);
        await CatchUpAsync(ct);
        DropBusy();
        await shared.RunAsync(() => BlockingWork.RunAsync(Flush), () => PauseAsync(ct), ct);
    }

    /// <summary>All nodes make the same number of rounds, so that none falls behind while it waits for another.</summary>
    private async Task CatchUpAsync(CancellationToken ct)
    {
        TimeSpan last = TimeSpan.MaxValue;
        for (int round = 0; round < MostPasses; round++)
        {
            TimeSpan before = last;
            long since = time.GetTimestamp();
            await PassAsync(Live, Writers.Running, ct);
            last = time.GetElapsedTime(since);
            bool gainsNothing = last * 1.3 > before;
            if (!await shared.RepeatsAsync(last > ShortRound && !gainsNothing, ct))
            {
                return;
            }
        }
    }

    /// <summary>Without reflinks, the frozen pass takes about as long as the one before. The quickest trees get the pause.</summary>
    private void DropBusy()
    {
        TimeSpan expected = TimeSpan.Zero;
        foreach (
            GroupMember member in Live.Where(static one => !one.Capture.SharesBlocks)
                .OrderBy(static one => one.LastPass)
        )
        {
            expected += member.LastPass;
            member.IsConsistent = member.LastPass <= longestPlainPass && expected <= LongestPause;
        }
    }

    private Task PassAsync(GroupMember[] trees, Writers writers, CancellationToken ct) =>
        trees.Length == 0
            ? Task.CompletedTask
            : BlockingWork.RunAsync(() => Array.ForEach(trees, member => Pass(member, writers, ct)));

    private void Pass(GroupMember member, Writers writers, CancellationToken ct)
    {
        long since = time.GetTimestamp();
        Try(member, () => member.Capture.Pass(writers, ct));
        member.LastPass = time.GetElapsedTime(since);
        KillOnLoss(member);
    }

    private async Task PauseAsync(CancellationToken ct)
    {
        _resumedEarly = false;
        Task? allPaused = null;
        if (Live is { Length: > 0 } live)
        {
            await BlockingWork.RunAsync(() => PassFrozen(live, Read, ct));
        }

        // A node that has paused nothing waits too, before it looks for containers that have started.
        await (allPaused ?? shared.WaitForAllAsync(ct));

        void Read(CancellationToken limit)
        {
            allPaused = shared.WaitForAllAsync(ct);
            At = time.GetUtcNow();
            foreach (GroupMember member in Live)
            {
                Try(member, () => member.Capture.Pass(Writers.Frozen, limit));
            }

#pragma warning disable VSTHRD002 // the pause has a thread of its own, and ends when this method returns
            _resumedEarly = Task.WaitAny([allPaused], (int)LongestWait.TotalMilliseconds, limit) < 0;
#pragma warning restore VSTHRD002
        }
    }

    private void PassFrozen(GroupMember[] live, Action<CancellationToken> read, CancellationToken ct)
    {
        try
        {
            Paused = reserve.WhileFrozen(
                [.. live.SelectMany(static member => member.Users).Distinct()],
                Flush,
                read,
                ct
            );
        }
        catch (IOException e)
        {
            Array.ForEach(live, member => member.Failure ??= e);
        }
        finally
        {
            Array.ForEach(live, KillOnLoss);
        }
    }

    private void Flush()
    {
        foreach (GroupMember member in Live)
        {
            Try(member, member.Capture.Flush);
            KillOnLoss(member);
        }
    }

    private static void Try(GroupMember member, Action work)
    {
        try
        {
            work();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            member.Failure = e;
        }
    }

    /// <summary>The pass has taken the report of lost writes from the containers.</summary>
    private static void KillOnLoss(GroupMember member)
    {
        if (member.Failure is LostWritesException)
        {
            ContainerKiller.Kill(member.Users);
        }
    }
}
