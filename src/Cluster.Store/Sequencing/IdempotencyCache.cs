namespace Cluster.Store.Sequencing;

/// <summary>
/// Stores the responses to requests as records, so that a retry after an unknown outcome gets the first response and
/// has no second effect. Their number and age are limited; a retry after its record is gone is a new request. Errors
/// are not stored, so their retries run again. Requests that changed nothing have no record either
/// (<see cref="UnchangedResultCache"/>).
/// </summary>
internal static class IdempotencyCache
{
    /// <summary>
    /// The number of old responses removed with each new one: more than one, so that a lowered limit is reached, but
    /// few, so that entries stay small.
    /// </summary>
    private const int MaxRemovals = 8;

    /// <summary>
    /// Returns the first response to this request, an error if its id was used for another operation, or null if it is
    /// new.
    /// </summary>
    public static SubmitOutcome? Known(StoreView head, UnchangedResultCache unchanged, Submission submission)
    {
        if (submission.RequestId.IsNone) return null;
        if ((head.GetRequest(submission.RequestId) ?? unchanged.Find(submission.RequestId)) is not { } first) return null;
        if (first.Operation == submission.Operation)
            return new SubmitOutcome(SubmitStatus.Committed) { Version = head.Version, Request = first, Repeated = true };
        return SubmitOutcome.Refused(ClusterError.Invalid(
            $"request id {first.Id} was used for {first.Operation} and cannot be used for {submission.Operation}: use a new one")) with
            {
                Version = head.Version,
            };
    }

    /// <summary>
    /// Stores the response and drops those that are too old. Returns null if the submission has no request id.
    /// </summary>
    public static RequestRecord? Record(WorkingTransaction transaction, Submission submission, SequencerOptions options)
    {
        if (AnswerTo(submission, transaction.Now) is not { } record) return null;
        transaction.Put(record);
        DropOldest(transaction, record, options);
        return record;
    }

    /// <summary>Returns null if the submission has no request id, and so will not be retried.</summary>
    public static RequestRecord? AnswerTo(Submission submission, ClusterTime now) => submission.RequestId.IsNone
        ? null
        : new(submission.RequestId, now, submission.Operation, submission.Object?.Invoke() ?? UInt128.Zero);

    private static void DropOldest(WorkingTransaction transaction, RequestRecord kept, SequencerOptions options)
    {
        foreach (RequestRecord oldest in transaction.OldestRequests.Take(MaxRemovals))
        {
            bool tooOld = transaction.Now - oldest.At > options.MaxRequestAge;
            if (!tooOld && transaction.RequestCount <= options.MaxRequests) break;
            if (oldest.Id != kept.Id) transaction.DeleteRequest(oldest.Id);
        }
    }
}

/// <summary>
/// Caches the responses to requests that changed nothing and so need no log entry. They are based on this leadership's
/// state and are dropped when it ends. A later retry is a new request, since the first had no effect.
/// </summary>
internal sealed class UnchangedResultCache
{
    /// <summary>Retries come within seconds.</summary>
    private const int MaxAnswers = 1_024;

    private readonly Dictionary<RequestId, RequestRecord> _answers = [];
    private readonly Queue<RequestId> _order = new();

    public RequestRecord? Find(RequestId id) => _answers.GetValueOrDefault(id);

    /// <param name="answer">Null if the request has no id and will not be retried.</param>
    public void Keep(RequestRecord? answer)
    {
        if (answer is null || !_answers.TryAdd(answer.Id, answer)) return;
        _order.Enqueue(answer.Id);
        if (_order.Count > MaxAnswers) _answers.Remove(_order.Dequeue());
    }

    public void Clear()
    {
        _answers.Clear();
        _order.Clear();
    }
}
