namespace Cluster.Control.Api;

/// <summary>
/// Describes an operation that accepts a request id, and how to answer its retries. The sequencer stores the operation
/// and object of the first response.
/// </summary>
/// <param name="Operation">The name under which the response is stored. A request id that was used for another
/// operation is rejected.</param>
/// <param name="ObjectOf">Returns the id of the object that the response is about.</param>
/// <param name="Again">Builds the response to a retry from the committed state and the object id.</param>
public sealed record RequestKind<T>(string Operation, Func<T, UInt128> ObjectOf, Func<StoreView, UInt128, Result<T>> Again)
{
    /// <summary>Answers a retry. Its caller must be able to tell a removed object from a request that was refused.</summary>
    public Result<T> Replay(StoreView view, UInt128 id)
    {
        Result<T> result = Again(view, id);
        return result.Error is { Kind: ErrorKind.NotFound } gone ? gone.With(ErrorReasons.RemovedSince) : result;
    }
}
