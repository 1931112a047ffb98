using Cluster.Model.Problems;
using Grpc.Core;

namespace Cluster.Cli.Problems;

/// <summary>The lines of <c>explain</c> that repeat the leader's verdict. The details follow from the tasks.</summary>
internal sealed class ExplainedProblems(IReadOnlyList<ProblemRecord> problems)
{
    public static async Task<ExplainedProblems> ReadAsync(DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            StatusReport report = new(
                await daemon.CallAsync(() => daemon.ClusterStatus.GetStatusAsync(new(), daemon.Soon(ct)))
            );
            return new([.. report.Problems.Where(static problem => !problem.IsExpected)]);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            // An older manager has no list, and the rest of the explanation needs none.
            return new([]);
        }
    }

    public IEnumerable<ProblemRecord> OfService(string id) => problems.Where(problem => problem.Subject.Id == id);

    /// <summary>The subject of a route's problem is the host, and only its next command names the service.</summary>
    public IEnumerable<ProblemRecord> OfRoutes(string service) =>
        problems.Where(problem => problem.NextCommand == $"cluster route inspect {service}");

    /// <summary>Returns the problems of the stack itself, and of its volumes and routes.</summary>
    public IEnumerable<ProblemRecord> OfStack(string name) =>
        problems.Where(problem => problem.Stack == name && problem.Subject.Kind != ProblemSubject.Service);

    public IEnumerable<string> Describe(ProblemRecord problem)
    {
        ProblemRecord? cause = problems.FirstOrDefault(other => other.Id == problem.CausedBy);
        yield return $"problem: {problem.Summary}{(cause is null ? "" : $", because {cause.Summary}")}";

        string next = (cause ?? problem).NextCommand;
        if (next != $"cluster explain {problem.Subject.Name}" && cause?.Subject != problem.Subject)
        {
            yield return $"  next: {next}";
        }
    }
}
