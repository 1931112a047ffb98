using System.Threading.Channels;
using Cluster.Api.V1;
using Google.Protobuf;

namespace Cluster.Api.Calls;

/// <summary>
/// The caller's side of requests with <c>shares_pause</c>: it answers the <see cref="PauseStep"/>s of several nodes, so
/// that they copy their volumes at one instant. It does not know what the steps mean. Thread-safe.
/// </summary>
public sealed class SharedPause
{
    private readonly Lock _lock = new();

    /// <summary>Those that have not left, by node id. All pauses use this order, so two cannot wait for each other.</summary>
    private readonly SortedDictionary<string, Participant> _present = new(StringComparer.Ordinal);

    private SharedPause() { }

    /// <summary>Returns a participant for each node, by its id. A single node needs none.</summary>
    public static IReadOnlyDictionary<string, Participant> Of(IEnumerable<string> nodeIds)
    {
        SharedPause pause = new();
        foreach (string nodeId in nodeIds)
        {
            pause._present[nodeId] = new Participant(pause, nodeId);
        }

        return pause._present.Count > 1 ? new(pause._present) : new Dictionary<string, Participant>();
    }

    /// <summary>Answers the nodes at the earliest step. Every other node has passed that step.</summary>
    private void Release()
    {
        if (_present.Count == 0)
        {
            return;
        }

        int earliest = _present.Values.Min(static one => one.Steps);
        Participant[] waiting = [.. _present.Values.Where(one => one.Steps == earliest)];
        if (waiting[0].Step == PauseStep.Types.Kind.InTurn)
        {
            waiting[0].Answer(PauseStep.Types.Kind.Proceed);
            return;
        }

        bool repeats = waiting.Any(static one => one.Step == PauseStep.Types.Kind.Repeat);
        Array.ForEach(waiting, one => one.Answer(repeats ? PauseStep.Types.Kind.Repeat : PauseStep.Types.Kind.Proceed));
    }

    /// <summary>The call to one node. Dispose it when the call ends, so that the others go on without that node.</summary>
    public sealed class Participant : IDisposable
    {
        private readonly SharedPause _pause;
        private readonly string _nodeId;

        /// <summary>A node waits for each answer before its next step.</summary>
        private readonly Channel<ExecInput> _answers = Channel.CreateBounded<ExecInput>(1);

        private int _answered;

        internal Participant(SharedPause pause, string nodeId)
        {
            _pause = pause;
            _nodeId = nodeId;
        }

        /// <summary>What the call must send to the node.</summary>
        public ChannelReader<ExecInput> Answers => _answers.Reader;

        internal int Steps { get; private set; }

        internal PauseStep.Types.Kind Step { get; private set; }

        /// <summary>Takes any message of the node.</summary>
        public void Receive(ExecOutput message)
        {
            if (message.Stderr.IsEmpty)
            {
                return;
            }

            lock (_pause._lock)
            {
                Step = PauseStep.Parser.ParseFrom(message.Stderr).Kind;
                Steps++;
                _pause.Release();
            }
        }

        public void Dispose()
        {
            lock (_pause._lock)
            {
                _pause._present.Remove(_nodeId);
                _pause.Release();
            }
        }

        internal void Answer(PauseStep.Types.Kind kind)
        {
            if (_answered < Steps)
            {
                _answered = Steps;
                _answers.Writer.TryWrite(new ExecInput { Data = new PauseStep { Kind = kind }.ToByteString() });
            }
        }
    }
}
