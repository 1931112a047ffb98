namespace Cluster.Control.Api;

/// <summary>Stores how a Docker client wrote a service's spec, in the transaction that stores the spec.</summary>
public static class ServiceNotes
{
    private const int MaxCharacters = 32 << 10;

    /// <summary>
    /// Runs a command that creates or updates a service, and adds the notes to its result. An update that left the spec
    /// as it was is recorded too, but the spec that a rollback restores stays.
    /// </summary>
    /// <param name="transaction">Receives the change.</param>
    /// <param name="notes">Null if the caller has none; the service then keeps its own.</param>
    /// <param name="command">Writes the service.</param>
    public static Result<ServiceRecord> With(
        WorkingTransaction transaction,
        Labels? notes,
        Func<Result<ServiceRecord>> command
    )
    {
        // Notes have no effect on tasks, so a cluster that cannot store them yet does without.
        if (notes is null || transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return command();
        }

        if (notes.Items.Sum(static note => (long)note.Key.Length + note.Value.Length) > MaxCharacters)
        {
            return ClusterError.Invalid(
                $"the names of the service's ports and the targets of its mounts have more than {MaxCharacters} characters: shorten them"
            );
        }

        Result<ServiceRecord> written = command();
        if (!written.IsOk)
        {
            return written;
        }

        bool isRepeated = written.Value.SpecVersion != transaction.NextVersion;
        transaction.Put(
            written.Value with
            {
                ClientNotes = notes,
                RepeatedAt = isRepeated ? transaction.NextVersion : 0,
            }
        );
        return transaction.GetService(written.Value.Id)!;
    }
}
