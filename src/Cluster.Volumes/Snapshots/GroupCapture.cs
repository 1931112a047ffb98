using Cluster.Volumes.Pool;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Reads live trees as they are at one instant. All are read while their containers run, until little is left; then
/// all those containers pause once, for the last pass. A tree that fails or changes too much drops out, and the others
/// go on. An instance serves one capture.
/// </summary>
/// <param name="members">The trees, which get the results.</param>
/// <param name="users">Finds their containers.</param>
/// <param name="reserve">Pauses containers.</param>
/// <param name="time">Measures the passes.</param>
/// <param name="longestPlainPass">A tree without reflinks whose passes take longer gets no pause, and is not consistent.</param>
internal sealed class GroupCapture(
    IReadOnlyList<GroupMember> members,
    IPlaceUsers users,
    ReserveAccess reserve,
    TimeProvider time,
    TimeSpan longestPlainPass
)
{
    /// <summary>The most that a pause may be expected to take. It leaves a margin below <see cref="ContainerFreezer.Limit"/>.</summary>
    public static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(20);

    private const int MostPasses = 5;

    /// <summary>After a round of passes this short, little is left for the frozen one.</summary>
    private static readonly TimeSpan ShortRound = TimeSpan.FromMilliseconds(400);

    /// <summary>The instant that the trees show.</summary>
    public DateTimeOffset At { get; private set; }

    public TimeSpan Paused { get; private set; }

    private GroupMember[] Active => [.. members.Where(static member => member.IsActive)];

    private GroupMember[] Live => [.. Active.Where(static member => member.Users.Count > 0)];

    /// <summary>Repeats the last pass if a container has started during it, since that one was not frozen.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        List<GroupMember> disturbed = await FindNewUsersAsync(ct);
        for (int attempt = 0; attempt < MostPasses; attempt++)
        {
            await BlockingWork.RunAsync(() => Capture(ct));
            disturbed = await FindNewUsersAsync(ct);
            if (disturbed.Count == 0)
            {
                return;
            }
        }

        foreach (GroupMember member in disturbed)
        {
            member.Failure = new IOException("its containers keep starting during the snapshot");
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

    private void Capture(CancellationToken ct)
    {
        At = time.GetUtcNow();
        foreach (GroupMember unused in Active.Except(Live))
        {
            Pass(unused, Writers.None, ct);
        }

        CatchUp(ct);
        DropBusy();
        if (Live is { Length: > 0 } live)
        {
            PassFrozen(live, ct);
        }
    }

    private void CatchUp(CancellationToken ct)
    {
        TimeSpan last = TimeSpan.MaxValue;
        for (int round = 0; round < MostPasses && last > ShortRound; round++)
        {
            TimeSpan before = last;
            long since = time.GetTimestamp();
            foreach (GroupMember member in Live)
            {
                Pass(member, Writers.Running, ct);
            }

            last = time.GetElapsedTime(since);
            bool gainsNothing = last * 1.3 > before;
            if (gainsNothing)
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

    private void Pass(GroupMember member, Writers writers, CancellationToken ct)
    {
        long since = time.GetTimestamp();
        Try(member, () => member.Capture.Pass(writers, ct));
        member.LastPass = time.GetElapsedTime(since);
        KillOnLoss(member);
    }

    private void PassFrozen(GroupMember[] live, CancellationToken ct)
    {
        try
        {
            Paused = reserve.WhileFrozen(
                [.. live.SelectMany(static member => member.Users).Distinct()],
                Flush,
                Read,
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

        void Flush() => Array.ForEach(live, member => Try(member, member.Capture.Flush));

        void Read(CancellationToken limit)
        {
            At = time.GetUtcNow();
            foreach (GroupMember member in Live)
            {
                Try(member, () => member.Capture.Pass(Writers.Frozen, limit));
            }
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
