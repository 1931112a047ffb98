using Cluster.Control.Teams;
using Cluster.Model.Alerts;

namespace Cluster.Control.Alerts;

/// <summary>Decides what the records of one receiver must be now, and when that changes next without another event.</summary>
internal sealed class AlertPlan
{
    /// <summary>The id and kind of the alert that stands in for those beyond the limit.</summary>
    public const string Storm = "alert-storm";

    /// <summary>The alerts that a receiver gets within <see cref="StormWindow"/>.</summary>
    public const int MaxFirings = 30;

    /// <summary>Warnings stop earlier, which leaves room for critical problems.</summary>
    public const int MaxFiringsForWarnings = 20;

    public static readonly TimeSpan StormWindow = TimeSpan.FromMinutes(15);

    private readonly SortedDictionary<string, AlertRecord> _records = new(StringComparer.Ordinal);
    private readonly ReceiverRecord _receiver;
    private readonly ProblemGroups _problems;
    private readonly ClusterTime _now;

    /// <summary>Null unless the receiver is a team's.</summary>
    private readonly Func<string, bool>? _isOfTeam;

    public AlertPlan(StoreView view, ReceiverRecord receiver, ProblemGroups problems, ClusterTime now)
    {
        _receiver = receiver;
        _problems = problems;
        _now = now;
        if (!receiver.Teams.IsEmpty)
        {
            Model.Identities.AccessScope scope = TeamRights.ScopeOf(view, receiver.Teams);
            _isOfTeam = stack => stack.Length > 0 && scope.Reaches(view, stack);
        }

        foreach (AlertRecord record in view.AlertsOf(receiver.Id))
        {
            _records[record.Key.ProblemId] = record;
        }

        ObserveProblems();
        if (view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth })
        {
            Escalate();
        }

        ReportStorm(FireWithinLimit());
        foreach (AlertRecord record in _records.Values)
        {
            WakeAt(AlertTiming.DueAt(record, Wait));
            WakeAt(AlertTiming.GoneAt(record, Wait));
            WakeAt(AlertTiming.ExpiresAt(record));
            WakeAt(AlertTiming.ForgottenAt(record));
        }
    }

    /// <summary>Includes unchanged records, and those that are forgotten by now.</summary>
    public IEnumerable<AlertRecord> Records => _records.Values;

    public ClusterTime? NextWake { get; private set; }

    private TimeSpan Wait => _receiver.Spec.Wait;

    private void ObserveProblems()
    {
        foreach (AlertContent problem in _problems.Roots.Where(IsOfInterest))
        {
            _records.TryAdd(problem.ProblemId, NewRecord(problem.ProblemId));
        }

        foreach (string id in _records.Keys.Where(static id => id != Storm).ToArray())
        {
            // Only the end of its problem resolves an alert: not a new cause, a deployment, or a lower severity.
            bool isPresent = _records[id].Alert is { IsFiring: true }
                ? _problems.Exists(id)
                : _problems.FindRoot(id) is { } problem && IsOfInterest(problem);
            _records[id] = AlertTiming.Observe(_records[id], isPresent, Wait, _now);
        }
    }

    /// <summary>Sends a warning again that has become critical. That happens once for each alert, so it needs no limit.</summary>
    private void Escalate()
    {
        foreach (AlertRecord record in _records.Values.ToArray())
        {
            if (
                record.Alert is { IsFiring: true, Content.IsCritical: false } alert
                && Describe(record.Key.ProblemId) is { IsCritical: true } worse
            )
            {
                _records[record.Key.ProblemId] = record with
                {
                    Alert = alert with { Content = worse, IsSent = false, IsEscalated = true },
                };
            }
        }
    }

    /// <summary>Returns the alerts that are due, but beyond the limit.</summary>
    private List<AlertContent> FireWithinLimit()
    {
        ClusterTime[] recent =
        [
            .. _records
                .Values.Where(static record => record.Key.ProblemId != Storm)
                .SelectMany(static record => record.Firings)
                .Where(at => _now - at < StormWindow),
        ];
        AlertContent[] due =
        [
            .. _records
                .Values.Where(record => AlertTiming.DueAt(record, Wait) <= _now)
                .OrderBy(static record => record.PresentSince)
                .Select(record => Describe(record.Key.ProblemId))
                .OfType<AlertContent>()
                .OrderByDescending(static content => content.IsCritical),
        ];
        int fired = recent.Length;
        List<AlertContent> held = [];
        foreach (AlertContent content in due)
        {
            if (fired >= (content.IsCritical ? MaxFirings : MaxFiringsForWarnings))
            {
                held.Add(content);
                continue;
            }

            _records[content.ProblemId] = AlertTiming.Fire(_records[content.ProblemId], content, _now);
            fired++;
        }

        if (held.Count > 0)
        {
            WakeAt(recent.Append(_now).Min() + StormWindow);
        }

        return held;
    }

    private void ReportStorm(List<AlertContent> held)
    {
        AlertRecord record = _records.GetValueOrDefault(Storm) ?? NewRecord(Storm);
        record = AlertTiming.Observe(record, isPresent: held.Count > 0, Wait, _now);
        if (held.Count > 0 && record.Alert is null)
        {
            AlertContent storm = new()
            {
                ProblemId = Storm,
                Kind = Storm,
                IsCritical = held.Exists(static content => content.IsCritical),
                SubjectKind = "cluster",
                Since = _now,
                Summary = "too many alerts: further ones are held back",
                Reason =
                    "the receiver has reached its rate limit; problems that last are sent when the limit allows it",
                NextCommand = "cluster status",
            };
            record = AlertTiming.Fire(record, ProblemGroups.WithRelated(storm, held), _now);
        }

        _records[Storm] = record;
    }

    /// <summary>Returns the alert about a problem and its consequences, or null if it is silenced.</summary>
    private AlertContent? Describe(string id)
    {
        if (_problems.FindRoot(id) is not { } cause || _problems.IsSilenced(cause))
        {
            return null;
        }

        AlertContent[] consequences =
        [
            .. _problems.ConsequencesOf(id).Where(one => IsInStacks(one) && !_problems.IsSilenced(one)),
        ];
        if (!PassesFilter(cause) && !Array.Exists(consequences, PassesFilter))
        {
            return null;
        }

        // A team sees no problem outside its stacks, so one of its own stands in for the cause.
        if (_isOfTeam?.Invoke(cause.Stack) == false)
        {
            AlertContent first = consequences.OrderByDescending(static one => one.IsCritical).First();
            return ProblemGroups.WithRelated(
                first with
                {
                    ProblemId = cause.ProblemId,
                },
                [.. consequences.Where(one => one != first)]
            );
        }

        bool isCritical = cause.IsCritical || Array.Exists(consequences, static one => one.IsCritical);
        return ProblemGroups.WithRelated(cause with { IsCritical = isCritical }, consequences);
    }

    /// <summary>A receiver for one stack hears of the dead node behind its missing replicas, instead of each service.</summary>
    private bool IsOfInterest(AlertContent problem) =>
        PassesFilter(problem) || _problems.ConsequencesOf(problem.ProblemId).Any(PassesFilter);

    private bool PassesFilter(AlertContent problem) =>
        IsInStacks(problem) && (problem.IsCritical || !_receiver.Spec.IsCriticalOnly);

    private bool IsInStacks(AlertContent problem) =>
        (_receiver.Spec.Stacks.IsEmpty || _receiver.Spec.Stacks.Contains(problem.Stack))
        && _isOfTeam?.Invoke(problem.Stack) != false;

    private AlertRecord NewRecord(string problemId) => new() { Key = new(_receiver.Id, problemId) };

    private void WakeAt(ClusterTime? time)
    {
        if (time > _now)
        {
            NextWake = ReconcileResult.Earlier(NextWake, time);
        }
    }
}
