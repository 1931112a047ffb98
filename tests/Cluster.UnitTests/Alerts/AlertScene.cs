using Cluster.Control;
using Cluster.Control.Alerts;
using Cluster.Model;
using Cluster.Model.Alerts;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.Time;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Alerts;

/// <summary>The alert loop and a sender in virtual time. The test writes the problems, so the problem loop does not run.</summary>
internal sealed class AlertScene
{
    public static readonly DeliveryResult Delivered = new(DeliveryOutcome.Delivered);
    public static readonly DeliveryResult Failed = new(DeliveryOutcome.Failed, "HTTP 503");
    public static readonly DeliveryResult Rejected = new(DeliveryOutcome.Rejected, "HTTP 400");

    private readonly CountingIds _ids = new();
    private readonly WorkQueue _queue = new();
    private AlertLoop _loop = new();
    private ClusterTime? _wake;

    public AlertScene() =>
        Change(transaction =>
            transaction.Put(
                new ClusterRecord
                {
                    Id = new(1),
                    Root = new RootAuthority([], []),
                    JoinSecrets = new JoinSecrets(1, 2),
                    FeatureLevel = FeatureLevels.Third,
                }
            )
        );

    public ControlLoopOptions Options { get; init; } = new();

    public StoreSnapshot State { get; private set; } = StoreSnapshot.Empty;

    public ClusterTime Now { get; private set; } = ControlScene.Start;

    /// <summary>Plays the receivers. Null means that the message arrives, but the leader is lost before it has stored that.</summary>
    public Func<Attempt, DeliveryResult?> Respond { get; set; } = static _ => Delivered;

    public List<Attempt> Attempts { get; } = [];

    /// <summary>The attempts that have reached their receiver.</summary>
    public List<Attempt> Arrived { get; } = [];

    /// <summary>Each as its status and the name of its subject, such as "firing w1".</summary>
    public string[] Messages => [.. Arrived.Select(static one => one.ToString())];

    public static ReceiverSpec Spec(string name = "ops") =>
        new()
        {
            Name = name,
            Type = ReceiverType.Webhook,
            Url = "https://alerts.example.org/hook",
            Wait = ReceiverSpec.DefaultWait,
        };

    public static ProblemRecord NodeDown(string name) =>
        Problem(ProblemKinds.NodeDown, new(ProblemSubject.Node, $"id-{name}", name));

    public static ProblemRecord Missing(string service, ProblemRecord? cause = null) =>
        Problem(ProblemKinds.MissingReplicas, new(ProblemSubject.Service, $"id-{service}", service)) with
        {
            Stack = service.Split('_') is [var stack, _] ? stack : "",
            CausedBy = cause?.Id ?? "",
        };

    public void Add(ReceiverSpec spec) =>
        Do(transaction => ReceiverCommands.Add(transaction, spec, replaces: true, _ids));

    public SilenceRecord Silence(SilenceSpec spec, TimeSpan duration) =>
        Do(transaction => SilenceCommands.Add(transaction, spec, duration, "alice", _ids));

    /// <summary>Begins or changes problems.</summary>
    public void Put(params ProblemRecord[] problems) =>
        Change(transaction => Array.ForEach(problems, problem => transaction.Put(problem)));

    public void End(params ProblemRecord[] problems) =>
        Change(transaction => Array.ForEach(problems, problem => transaction.Delete(problem)));

    public T Do<T>(Func<WorkingTransaction, Result<T>> command)
    {
        Result<T> result = default;
        Change(transaction => result = command(transaction));
        return result.Value;
    }

    public void Change(Action<WorkingTransaction> body)
    {
        WorkingTransaction transaction = new(State, Now);
        body(transaction);
        State = transaction.Seal();
        foreach (Change change in transaction.Changes)
        {
            _loop.OnEvent(change, _queue);
        }
    }

    /// <summary>The next leader has nothing but the store.</summary>
    public void ChangeLeader()
    {
        _loop = new();
        _queue.Clear();
        foreach (Table table in StoreView.Tables)
        {
            foreach (object row in State.RowsOf(table))
            {
                _loop.OnEvent(new Change(table, null, row), _queue);
            }
        }
    }

    public void AdvanceSeconds(int seconds) => Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>Lets time pass. Nothing runs except at the times that the loop and the sender have asked for.</summary>
    public void Advance(TimeSpan span)
    {
        ClusterTime until = Now + span;
        for (Settle(); NextEvent() is { } next && next <= until; Settle())
        {
            Assert.True(next > Now, "a wake-up lies in the future");
            Now = next;
        }

        Now = until;
    }

    /// <summary>Null if nothing will happen by itself.</summary>
    public ClusterTime? NextEvent() =>
        Pending().Select(static one => (ClusterTime?)one.Message.DueAt).Append(_wake).Min();

    private static ProblemRecord Problem(string kind, ProblemSubject subject) =>
        new()
        {
            Id = ProblemRecord.IdOf(kind, subject.Id),
            Kind = kind,
            Severity = ProblemSeverity.Warning,
            Subject = subject,
            Since = ControlScene.Start,
            Summary = $"{subject.Name} has a problem",
            Reason = "it broke",
            NextCommand = $"cluster explain {subject.Name}",
        };

    private void Settle()
    {
        do
        {
            WorkingTransaction transaction = new(State, Now);
            ReconcileContext context = new(transaction, _ids, new Random(1), Options, change =>
                _loop.OnEvent(change, _queue)
            );
            _wake = _loop.Reconcile(transaction, _queue, context).NextWake;
            State = transaction.Seal();
        } while (!_queue.IsEmpty || SendOne());
    }

    private IEnumerable<Attempt> Pending() =>
        from receiver in State.Receivers
        let message = AlertDeliveries.FindNext(State, receiver, Now)
        where message is not null
        select new Attempt(receiver.Name, message, Now);

    private bool SendOne()
    {
        if (Pending().FirstOrDefault(one => one.Message.DueAt <= Now) is not { } attempt)
        {
            return false;
        }

        DeliveryResult? result = Respond(attempt);
        Attempts.Add(attempt);
        if (result is null or { Outcome: DeliveryOutcome.Delivered })
        {
            Arrived.Add(attempt);
        }

        if (result is null)
        {
            ChangeLeader();
        }
        else
        {
            Do(transaction => AlertDeliveries.Record(transaction, attempt.Message, result));
        }

        return true;
    }
}

internal sealed record Attempt(string Receiver, PendingMessage Message, ClusterTime At)
{
    public FiredAlert Alert => Message.Alert;

    public bool IsResolution => Alert.IsSent;

    public override string ToString() =>
        $"{(IsResolution ? "resolved" : "firing")} {(Alert.Content.SubjectName.Length > 0 ? Alert.Content.SubjectName : Alert.Content.Kind)}";
}
