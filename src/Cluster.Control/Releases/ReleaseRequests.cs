using Cluster.Control.Api;

namespace Cluster.Control.Releases;

/// <summary>Ties a release to its request, so that a client whose response was lost still waits for its own release.</summary>
public static class ReleaseRequests
{
    /// <summary>Call it in the transaction of the deployment.</summary>
    public static Result<StackDeployment> Remember(
        WorkingTransaction transaction,
        RequestId request,
        Result<StackDeployment> result
    )
    {
        if (result is not { IsOk: true, Value: { IsNewRelease: true } deployed })
        {
            return result;
        }

        StackRecord stack = transaction.GetStack(deployed.Stack.Id)!;
        if (stack.Release is not { Origin: not ReleaseOrigin.Unspecified } release)
        {
            return result;
        }

        IEnumerable<ReleaseChange> changes = deployed.Changes.Select(static one => new ReleaseChange(
            one.Action.ToString(),
            one.Member.ToString(),
            one.Name
        ));
        transaction.Put(stack with { Release = release with { Request = request, Changes = [.. changes] } });
        return deployed with { Stack = transaction.GetStack(stack.Id)! };
    }

    /// <summary>Returns what a request has deployed, with the stack at that revision. Null if it made no release.</summary>
    public static StackDeployment? Find(StoreView view, StackRecord? stack, RequestId request)
    {
        Revision? made = stack is null
            ? null
            : RevisionHistory.Of(view, stack).LastOrDefault(one => one.Release?.Request == request);
        if (made?.Release is not { } release)
        {
            return null;
        }

        StackRecord then = stack! with
        {
            Revision = new(made.Key.Number, made.At, made.By) { NodeName = made.NodeName },
            Release = release,
        };
        IEnumerable<StackChange> changes = release.Changes.Select(static one => new StackChange(
            Enum.Parse<StackAction>(one.Action),
            Enum.Parse<StackMember>(one.Member),
            one.Name
        ));
        return new(then, [.. changes]) { IsNewRelease = true };
    }

    /// <summary>Makes the retries of a request return its own release.</summary>
    public static RequestKind<StackDeployment> For(this RequestKind<StackDeployment> kind, RequestId request) =>
        kind with
        {
            Again = (view, id) => Find(view, view.GetStack(new(id)), request) ?? kind.Again(view, id),
        };
}
