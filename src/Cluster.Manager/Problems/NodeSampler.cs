using System.Collections.Concurrent;
using System.Threading.Channels;
using Cluster.Api.Codec;
using Cluster.Control.Problems;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;

namespace Cluster.Manager.Problems;

/// <summary>
/// Asks the nodes, round after round, for their disk, their CPU, their paths and the requests that their proxies have
/// counted. Nodes of the last release answer too, with their present usage.
/// </summary>
internal sealed class NodeSampler(NodeQuestions questions, Observed<StoreSnapshot> committed, TimeProvider time)
{
    private static readonly TimeSpan ShortestPeriod = TimeSpan.FromSeconds(10);

    /// <summary>A large cluster is asked less often, so that the cost for its leader stays the same.</summary>
    private static readonly TimeSpan PeriodPerNode = TimeSpan.FromMilliseconds(50);

    /// <summary>The pause between two rounds, even if somebody waits.</summary>
    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<Round> _rounds = new();
    private readonly Observed<Round> _latest = new(new([], []));
    private readonly Channel<bool> _hurry = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );

    /// <summary>Completes when another round has ended.</summary>
    public Task Next => _latest.Next;

    /// <summary>Begins the next round at once. Safe on any thread.</summary>
    public void Hurry() => _hurry.Writer.TryWrite(true);

    /// <summary>Hands over the rounds that have ended since the last call.</summary>
    public void PassOn(ProblemSignals signals, StoreView view, ClusterTime now)
    {
        signals.RoundPeriod = Period();
        while (_rounds.TryDequeue(out Round? round))
        {
            signals.TakeRound(view, round.Asked, round.Samples, now);
        }
    }

    public async Task RunAsync(CancellationToken ct)
    {
        _rounds.Clear();
        while (true)
        {
            using (CancellationTokenSource due = new(Period() - ShortestPause, time))
            using (CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(due.Token, ct))
            {
                Task hurried = _hurry.Reader.ReadAsync(either.Token).AsTask();
                await hurried.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            ct.ThrowIfCancellationRequested();
            Round round = await AskAsync(ct);
            _rounds.Enqueue(round);
            _latest.Publish(round);
            await Task.Delay(ShortestPause, time, ct);
        }
    }

    /// <summary>Returns null for a node that has no figures yet, or nonsense.</summary>
    private static NodeSample? Read(NodeId node, V1.FigureSample? sample)
    {
        if (sample is not { Machine: { DiskBytes: > 0, CpuLimit: > 0 } machine, Seconds: > 0 and < float.MaxValue })
        {
            return null;
        }

        double seconds = sample.Seconds;
        IEnumerable<RequestSample> requests =
            from service in sample.Services
            where service.Value.Requests > 0
            select new RequestSample(
                service.Key,
                CountOf(service.Value.Requests, seconds),
                CountOf(service.Value.Errors, seconds)
            );
        return new(
            node,
            ShareOf(machine.DiskUsedBytes, machine.DiskBytes),
            ShareOf(machine.Cpus, machine.CpuLimit),
            [.. requests]
        );
    }

    private static long CountOf(double rate, double seconds) =>
        rate > 0 ? (long)Math.Min(Math.Round(rate * seconds), int.MaxValue) : 0;

    private static double ShareOf(double part, double whole) =>
        part > 0 && part < double.MaxValue ? Math.Min(1, part / whole) : 0;

    private TimeSpan Period()
    {
        TimeSpan period = PeriodPerNode * committed.Current.NodeCount;
        return period > ShortestPeriod ? period : ShortestPeriod;
    }

    private async Task<Round> AskAsync(CancellationToken ct)
    {
        NodeRecord[] nodes = [.. committed.Current.Nodes.Where(static node => node.Status.State != NodeState.Down)];
        List<NodeSample> samples = [];
        IEnumerable<NodeRecord> ready = nodes.Where(static node => node.Status.State == NodeState.Ready);
        foreach (NodeRecord[] part in ready.Chunk(NodeQuestions.MaxNodes))
        {
            await questions.AskAsync(part, static _ => new() { Present = new(), ForProblems = true }, Take, ct);
        }

        return new([.. nodes.Select(static node => node.Id)], samples);

        void Take(NodeRecord node, V1.NodeAnswer answer)
        {
            if (Read(node.Id, answer.Present) is { } sample)
            {
                IEnumerable<string> ejected = answer.EjectedTaskIds.Take(Model.Paths.NodePaths.MaxReportedEjections);
                samples.Add(
                    sample with
                    {
                        Paths = answer.Paths?.ToModel(),
                        EjectedTasks = PathReportCodec.ToTaskIds(ejected),
                    }
                );
            }
        }
    }

    private sealed record Round(IReadOnlyList<NodeId> Asked, IReadOnlyList<NodeSample> Samples);
}
