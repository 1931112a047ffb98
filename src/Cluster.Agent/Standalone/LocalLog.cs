using System.Runtime.CompilerServices;
using Cluster.Agent.Logs;
using Cluster.Agent.Runtime;
using Cluster.Agent.Sessions;

namespace Cluster.Agent.Local;

/// <summary>What one container of this machine printed and prints, through all of its runs.</summary>
internal sealed class LocalLog(ContainerKeeper keeper, IContainerRuntime runtime, TimeProvider timeProvider)
{
    /// <param name="query">Following ends when the container has ended and is not started again by itself.</param>
    /// <param name="ct">Ends it, too.</param>
    public async IAsyncEnumerable<IReadOnlyList<ContainerLogLine>> ReadAsync(LogQuery query, [EnumeratorCancellation] CancellationToken ct)
    {
        using IDisposable reading = keeper.Read();
        TaskId id = keeper.Container.Id;
        if (IsOver(query)) query = query with { Follow = false };
        do
        {
            ManagerMessage.LogRequest request = new("", [id], query.Follow, query.Tail, query.Since) { Until = query.Until };
            await foreach (TaskLogLines next in new TaskLogMerger(runtime, request).ReadAsync(ct))
            {
                if (next.Error is { } error) throw new RuntimeException(error, IsTemporary: true);
                if (next.Lines.Count == 0) continue;
                query = query with { Tail = -1, Since = next.Lines[^1].At + TimeSpan.FromTicks(1) };
                yield return next.Lines;
            }
        }
        while (query.Follow && !IsOver(query) && await RunsAgainAsync(ct));
    }

    /// <summary>The same from this call on, also when it is still to be started, and as it was printed, but for the end of its last line.</summary>
    public IAsyncEnumerable<AttachedPeople.Printed> Attach(CancellationToken ct) =>
        PrintAsync(keeper.Container.Status.State, keeper.Ends, timeProvider.GetUtcNow(), ct);

    private async IAsyncEnumerable<AttachedPeople.Printed> PrintAsync(
        LocalState state, int ends, DateTimeOffset since, [EnumeratorCancellation] CancellationToken ct)
    {
        if (state is LocalState.Created or LocalState.Exited)
            await keeper.UntilAsync(container => container.Status.State == LocalState.Running || keeper.Ends != ends, ct);
        await foreach (IReadOnlyList<ContainerLogLine> lines in ReadAsync(new LogQuery(Follow: true, Tail: -1, since), ct))
            foreach (ContainerLogLine line in lines)
                yield return new AttachedPeople.Printed(line.Stream, line.GoesOn ? line.Data : (byte[])[.. line.Data.Span, (byte)'\n']);
    }

    /// <summary>Nothing more can come that is asked for.</summary>
    private bool IsOver(LogQuery query) => query.Until <= timeProvider.GetUtcNow();

    /// <summary>The reader has come to the end of a run.</summary>
    private async Task<bool> RunsAgainAsync(CancellationToken ct)
    {
        LocalContainer now = await keeper.UntilAsync(
            static container => container.Status.State is not (LocalState.Starting or LocalState.Restarting), ct);
        return now.Status.State == LocalState.Running;
    }
}
