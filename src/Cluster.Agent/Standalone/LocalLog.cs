using System.Runtime.CompilerServices;
using Cluster.Agent.Logs;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;

namespace Cluster.Agent.Standalone;

/// <summary>What one container of this machine printed and prints, through all of its runs.</summary>
/// <param name="isOneRun">Following ends with the run, as in Docker: Compose opens the log again at each start.</param>
internal sealed class LocalLog(
    ContainerController controller, IContainerRuntime runtime, TimeProvider timeProvider, bool isOneRun = false)
{
    /// <param name="query">The query. Following ends when the container exits without an automatic restart.</param>
    /// <param name="ct">Also ends the stream.</param>
    public async IAsyncEnumerable<IReadOnlyList<ContainerLogLine>> ReadAsync(LogQuery query, [EnumeratorCancellation] CancellationToken ct)
    {
        using IDisposable reading = controller.Read();
        TaskId id = controller.Container.Id;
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
        while (query.Follow && !isOneRun && !IsOver(query) && await RunsAgainAsync(ct));
    }

    /// <summary>
    /// Follows the output from this call on, even if the container has not started yet. The output is verbatim.
    /// </summary>
    public IAsyncEnumerable<AttachedClients.Printed> Attach(CancellationToken ct) =>
        PrintAsync(controller.Container.Status.State, controller.Ends, timeProvider.GetUtcNow(), ct);

    private async IAsyncEnumerable<AttachedClients.Printed> PrintAsync(
        LocalState state, int ends, DateTimeOffset since, [EnumeratorCancellation] CancellationToken ct)
    {
        if (state is LocalState.Created or LocalState.Exited || (isOneRun && state != LocalState.Running))
            await controller.UntilAsync(container => container.Status.State == LocalState.Running || controller.Ends != ends, ct);
        await foreach (IReadOnlyList<ContainerLogLine> lines in ReadAsync(new LogQuery(Follow: true, Tail: -1, since), ct))
        {
            foreach (ContainerLogLine line in lines)
            {
                bool hasLineFeed = !line.GoesOn && !line.IsUnterminated;
                yield return new AttachedClients.Printed(line.Stream, hasLineFeed ? (byte[])[.. line.Data.Span, (byte)'\n'] : line.Data);
            }
        }
    }

    /// <summary>Returns whether the query's end time has passed.</summary>
    private bool IsOver(LogQuery query) => query.Until <= timeProvider.GetUtcNow();

    /// <summary>
    /// Returns whether the container runs again. Called when the reader has reached the end of a run.
    /// </summary>
    private async Task<bool> RunsAgainAsync(CancellationToken ct)
    {
        StandaloneContainer now = await controller.UntilAsync(
            static container => container.Status.State is not (LocalState.Starting or LocalState.Restarting), ct);
        return now.Status.State == LocalState.Running;
    }
}
