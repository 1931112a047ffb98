using Cluster.Api.V1;
using Cluster.Cli.Revisions;
using Grpc.Core;

namespace Cluster.Cli.Explanations;

/// <summary>The part of <c>explain</c> that is about a stack as a whole.</summary>
internal static class StackExplanation
{
    /// <summary>Returns the stack of that name. Null if there is none, or if a service has the name too.</summary>
    public static async Task<Stack?> FindAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        try
        {
            await daemon.GetServiceAsync(name, ct);
            return null;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            List<StackSummary> stacks = await daemon.ListStacksAsync(ct);
            return stacks.Find(row => row.Stack.Name == name)?.Stack;
        }
    }

    /// <summary>Returns the lines that precede those of the stack's services.</summary>
    public static IEnumerable<string> Describe(Stack stack)
    {
        if (stack.Removing)
        {
            yield return $"stack {stack.Name}: is being removed";
            yield break;
        }

        if (stack.OperationFailure.Length > 0)
        {
            yield return $"stack {stack.Name}: {stack.OperationFailure}";
        }

        if (stack.ToModel() is { IsLocked: true } locked)
        {
            yield return locked.DescribeLock();
            yield break;
        }

        yield return $"stack {stack.Name}: {ReleaseText.Describe(stack.ToModel())}";
        if (stack is { Release.State: ReleaseState.Failed, Revision.Number: > 1 })
        {
            yield return $"  'cluster stack rollback {stack.Name}' returns to the last release that worked";
        }
    }
}
