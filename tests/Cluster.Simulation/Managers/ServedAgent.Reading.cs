using Cluster.Agent.Session;
using Cluster.Control.Dispatcher;
using Cluster.Model;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Simulation.Invariants;
using Cluster.Store;
using Cluster.Store.Sequencing;
using TaskStatusUpdate = Cluster.Control.Dispatcher.ReportedTaskStatus;

namespace Cluster.Simulation.Managers;

/// <summary>What the agent says: the next message is read when this one has had its effect.</summary>
internal sealed partial class ServedAgent
{
    private readonly Queue<AgentMessage> _incoming = new();
    private bool _isReading;

    private void ReadNext(AgentSession session)
    {
        if (_isReading || !_connection.IsOpenAtManager || !_incoming.TryDequeue(out AgentMessage? message)) return;
        _isReading = true;
        Control.Post(() => Read(session, message));
    }

    private void Read(AgentSession session, AgentMessage message)
    {
        // The agent's clock is right, and this machine's perhaps not.
        _process.Sessions.Heard(
            session, message is AgentMessage.Heartbeat ? _world.Queue.Now - ClusterTime.FromUtc(_process.Machine.Clock.Wall) : null,
            Control.Core.Elapsed);
        if (!_connection.IsOpenAtManager) return;
        switch (message)
        {
            case AgentMessage.Statuses statuses:
                ReportedTaskStatus[] updates = [.. statuses.Updates.Select(u => new ReportedTaskStatus(u.TaskId, u.Status))];
                Tell<StatusUpdateResult>(session, (_, tx) => TaskStatusUpdates.Apply(tx, _node, updates), _ =>
                {
                    _connection.SayToAgent(new ManagerMessage.StatusAcknowledgement(statuses.Sequence));
                    HaveRead(session);
                });
                return;
            case AgentMessage.NodeStatusUpdate news:
                SessionReport report = session.Report(Control.Core.Elapsed);
                Tell(
                    session,
                    (leader, tx) => leader.Supervisor.UpdateNode(tx, report, news.Description, _connection.Agent.Address, news.Leave),
                    _ => HaveHeard(session, news));
                return;
            case AgentMessage.VolumeReport volumes:
                ReportVolumes(session, volumes);
                return;
            case AgentMessage.Load load:
                PassOn(load, _world.Queue.Elapsed);
                break;
            case AgentMessage.Heartbeat:
                _connection.SayToAgent(ManagerMessage.HeartbeatAcknowledgement.Instance);
                break;
            case AgentMessage.Inventory inventory:
                _inventory = inventory;
                PlanWrite();
                break;
        }

        HaveRead(session);
    }

    /// <summary>As in the manager role, the session goes on, and a report is given up after three seconds.</summary>
    private void PassOn(AgentMessage.Load load, TimeSpan since) => _process.Leader.Call(
        (leader, reply) =>
        {
            if (_world.Queue.Elapsed - since < TimeSpan.FromSeconds(3))
                leader.Control.Core.TakeLoad(_node, load.Report);
            reply(new(IsDone: true, 0, []));
        },
        static _ => { });

    /// <summary>The answer is that of the attempt which the leader has confirmed.</summary>
    private void ReportVolumes(AgentSession session, AgentMessage.VolumeReport report) => _process.Leader.Call(
        (leader, reply) => leader.Control.Submit(
            $"node:{_node}", tx => leader.Supervisor.Volumes.Take(tx, _node, report.Volumes),
            (outcome, advice) => reply(LeaderAnswer.Of(outcome, 0) is { } answer
                ? answer with { Advice = advice.IsOk ? advice.Value : [] } : null)),
        answer =>
        {
            if (answer is not { IsDone: true })
            {
                Control.Post(() => _process.Sessions.End(session));
                return;
            }

            _connection.SayToAgent(new ManagerMessage.VolumeAnswer(report.Sequence, answer.Advice));
            HaveRead(session);
        });

    private void HaveHeard(AgentSession session, AgentMessage.NodeStatusUpdate news)
    {
        _world.Counts.Add($"news: {news.Leave}");
        if (news.Leave == LeaveState.Left)
        {
            _connection.SayToAgent(new SessionFarewell());
            Control.Post(() => _process.Sessions.End(session));
        }

        HaveRead(session);
    }

    private void HaveRead(AgentSession session)
    {
        _isReading = false;
        ReadNext(session);
    }

    /// <summary>Brings a change to whoever leads. When nobody takes it, the session ends, and the agent says it again in the next.</summary>
    private void Tell<T>(AgentSession session, Func<ManagerProcess, WorkingTransaction, Result<T>> change, Action<ulong> committed) =>
        _process.Leader.Call(
            (leader, reply) => leader.Control.Submit<T>($"node:{_node}", tx => change(leader, tx), (outcome, value) =>
            {
                // A state that was taken back may be from before a task had its node.
                bool isWrong = outcome.Status == SubmitStatus.Committed && value.Value is StatusUpdateResult { Refused: > 0 }
                    && !_world.History.WasRewound;
                BreachException.Require(!isWrong, Breach.Product, $"{_connection.Agent} reported of tasks that are not its own");
                reply(LeaderAnswer.Of(outcome, leader.Control.Published.Version));
            }),
            answer =>
            {
                if (answer is { IsDone: true }) committed(answer.Version);
                else Control.Post(() => _process.Sessions.End(session));
            });
}
