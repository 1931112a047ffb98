namespace Cluster.Store.Sequencing;

/// <summary>
/// The answers that requests got, as rows: a retry after an unknown outcome gets the first answer and has no second effect. Their number and
/// age are limited; a retry that comes after its row is gone is a new request. Refusals are not kept: a retry of one runs again.
/// What changed nothing has no row either (<see cref="UnchangedAnswers"/>).
/// </summary>
internal static class RequestLedger
{
    /// <summary>Old answers removed with each new one: more than one, so that a shrunk limit is reached; few, so that entries stay small.</summary>
    private const int MaxRemovals = 8;

    /// <summary>The first answer to this request, or the refusal of an id that was used for something else; null if it is new.</summary>
    public static SubmitOutcome? Known(StoreView head, UnchangedAnswers unchanged, Submission submission)
    {
        if (submission.RequestId.IsNone) return null;
        if ((head.GetRequest(submission.RequestId) ?? unchanged.Find(submission.RequestId)) is not { } first) return null;
        if (first.Operation == submission.Operation)
            return new SubmitOutcome(SubmitStatus.Committed) { Version = head.Version, Request = first, Repeated = true };
        return SubmitOutcome.Refused(Refusal.Invalid(
            $"request id {first.Id} was used for {first.Operation} and cannot be used for {submission.Operation}: take a new one")) with
            {
                Version = head.Version,
            };
    }

    /// <summary>Keeps the answer, and drops what is too old. Null: nobody will ask again.</summary>
    public static RequestRecord? Record(WorkingTransaction transaction, Submission submission, SequencerOptions options)
    {
        if (AnswerTo(submission, transaction.Now) is not { } record) return null;
        transaction.Put(record);
        DropOldest(transaction, record, options);
        return record;
    }

    /// <summary>Null: nobody will ask again.</summary>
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
