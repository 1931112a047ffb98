using Cluster.Api.V1;
using Cluster.Cli.Problems;
using Cluster.Cli.Revisions;
using Cluster.Client.Explanations;

namespace Cluster.Cli.Explanations;

/// <summary>The output of <c>explain --format</c>. It has the same shape for a service and for a stack.</summary>
internal static class ExplanationJson
{
    /// <param name="stack">Null if the user has named a service or task.</param>
    public static JsonObject Of(JsonObject? stack, IEnumerable<ServiceExplanation> services) =>
        new() { ["Stack"] = stack, ["Services"] = new JsonArray([.. services.Select(Of)]) };

    public static JsonObject Of(Stack stack, Explanation explanation)
    {
        Model.Objects.StackRecord record = stack.ToModel();
        return new JsonObject
        {
            ["ID"] = stack.Id,
            ["Name"] = stack.Name,
            ["Revision"] = record.Revision.Number,
            ["Outcome"] = ReleaseText.Outcome(record.Release),
            ["Reason"] = record.Release?.Reason ?? "",
            ["Commit"] = record.Release?.Commit ?? "",
            ["Removing"] = stack.Removing,
            ["Lock"] = record.IsLocked ? record.DescribeLock() : "",
            ["OperationFailure"] = stack.OperationFailure,
            ["Problems"] = new JsonArray([.. explanation.Problems.Select(StatusJson.Of)]),
            ["Findings"] = new JsonArray([.. explanation.Findings.Select(Of)]),
        };
    }

    private static JsonObject Of(ServiceExplanation service) =>
        new()
        {
            ["ID"] = service.Health.Service.Id.ToString(),
            ["Name"] = service.Health.Service.Spec.Name,
            ["TasksWanted"] = service.Wanted,
            ["TasksRunning"] = service.Health.Running,
            ["Problems"] = new JsonArray([.. service.Problems.Select(StatusJson.Of)]),
            ["Findings"] = new JsonArray([.. service.Findings.Select(Of)]),
            ["Tasks"] = new JsonArray([.. service.Troubles.Select(Of)]),
            ["Nodes"] = service.Nodes is null ? null : new JsonArray([.. service.Nodes.Select(Of)]),
            ["Data"] = service.Claims is null ? null : new JsonArray([.. service.Claims.Select(Of)]),
        };

    private static JsonObject Of(Finding finding) =>
        new() { ["Topic"] = finding.Topic, ["Text"] = string.Join('\n', finding.Lines) };

    private static JsonObject Of(TaskTrouble trouble)
    {
        TaskDiagnosis task = trouble.Diagnosis;
        return new JsonObject
        {
            ["ID"] = task.Task.Id.ToString(),
            ["Name"] = task.Name,
            ["State"] = task.Task.Status.State.ToString().ToLowerInvariant(),
            ["Summary"] = trouble.Summary,
            ["Reason"] = task.Reason,
            ["ExitCode"] = task.Ended?.Status.ExitCode,
            ["Exits"] = task.Ends,
            ["Output"] = JsonText.Of(trouble.Output),
            ["Advice"] = task.Advice() ?? "",
        };
    }

    private static JsonObject Of(NodeFit node) =>
        new()
        {
            ["ID"] = node.NodeId,
            ["Name"] = node.Name,
            ["Tasks"] = node.Active,
            ["Fits"] = node.Obstacles.Count == 0,
            ["Volume"] = node.Volume,
            ["Obstacles"] = new JsonArray([.. node.Obstacles.Select(Of)]),
        };

    private static JsonObject Of(PlacementObstacle obstacle) =>
        new()
        {
            ["Missing"] = obstacle.Filter,
            ["Detail"] = obstacle.Detail,
            ["Remedy"] = obstacle.Remedy,
        };

    private static JsonObject Of(VolumeClaim claim) =>
        new()
        {
            ["Slot"] = claim.Slot,
            ["Volume"] = claim.Volume,
            ["Node"] = claim.Node,
            ["FormerNode"] = claim.FormerNode,
            ["Problem"] = claim.Problem,
        };
}
