using Cluster.Model.Problems;

namespace Cluster.Control.Clones;

/// <summary>A clone is there to fail, so its failures are not problems of the cluster and raise no alerts.</summary>
internal static class CloneProblems
{
    public static bool IsOfClone(StoreView view, ProblemRecord problem) =>
        problem.Subject.Kind == ProblemSubject.Route
            ? view
                .Stacks.SelectMany(static stack => stack.CloneInfo?.Routes ?? [])
                .Any(own => own.Route.Host == problem.Subject.Id)
            : view.FindStackByName(problem.Stack) is { CloneInfo: not null };
}
